package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.state.Outcome;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvApply;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// The leader's queues of the sessions that wait for locks (ADR 0980). Apply decides who holds a
/// key. A queue only decides who asks, and when, so a mistake here cannot admit two holders.
///
/// A session has one [Place] in the queue of a key, in the order of its first request. A place is
///
/// - _waiting_ while a request is parked in it;
/// - _vacant_ for [#VACANCY] after that request has ended, so that a waiter can renew its session
///   and ask again without being overtaken;
/// - gone after that time, after its grant, or with its session.
///
/// A vacant place keeps a free key from the places behind it, but only until the wait of one of
/// those [ends][#expire]. Otherwise callers with short waits could keep it from each other for
/// ever.
///
/// Apart from that, only the first place gets a turn, and a queue has one acquisition in the log at
/// a time. A holder's release takes that acquisition along ([#behind]), so a turn costs one log
/// entry. After any other end of a lock, a watch on the key starts the turn.
///
/// Consul's clients never queue: they try when they have seen a free key. Their blocking queries
/// may wait on any agent, so the leader cannot see them. It therefore leaves every key free for
/// [#GAP] once it has passed from holder to holder for [#STREAK].
///
/// Threading: guarded by its own lock, which is not held while commands are proposed or requests
/// are answered. The apply thread only starts timers, because it must not propose.
public final class LockQueues {
  static final Duration VACANCY = Duration.ofMillis(1500);
  static final Duration STREAK = Duration.ofSeconds(1);
  static final Duration GAP = Duration.ofMillis(50);

  private static final Outcome NOT_GRANTED = new KvOutcome.Refused(KvOutcome.Reason.LOCK_HELD);
  private static final Timers.Scheduled NOTHING = () -> {};

  private final Supplier<Snapshot> state;
  private final LockDelays delays;
  private final Consumer<Runnable> inOneEntry;
  private final Clock clock;
  private final Timers timers;
  private final SequencedMap<Key, Queue> queues = new LinkedHashMap<>();
  private final Map<SessionId, Set<Place>> bySession = new HashMap<>();

  /// One request for a lock.
  static final class Waiter {
    final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private final Key key;
    private final SessionId session;
    private final Supplier<CompletableFuture<Outcome>> acquisition;
    private boolean isProposed;

    /// @param acquisition authorizes and proposes; it is called again after a refusal
    Waiter(Key key, SessionId session, Supplier<CompletableFuture<Outcome>> acquisition) {
      this.key = key;
      this.session = session;
      this.acquisition = acquisition;
    }
  }

  private static final class Place {
    final Queue queue;
    final SessionId session;

    /// Null while it is vacant.
    @Nullable Waiter waiter;

    Timers.Scheduled removal = NOTHING;

    Place(Queue queue, SessionId session) {
      this.queue = queue;
      this.session = session;
    }
  }

  private static final class Queue {
    final Key key;
    final SequencedMap<SessionId, Place> places = new LinkedHashMap<>();

    /// Whether an acquisition is in the log.
    boolean isGranting;

    /// When the key was first passed on since it was last left free; null if it has not been.
    @Nullable Long streakNanos;

    /// When the present gap ends; null if there is none.
    @Nullable Long gapEndNanos;

    /// Whether the first place has had to wait for a holder.
    boolean isContended;

    /// The watch or the timer that examines the queue again.
    Timers.Scheduled wakeUp = NOTHING;

    Queue(Key key) {
      this.key = key;
    }

    @Nullable Waiter first() {
      return places.isEmpty() ? null : places.firstEntry().getValue().waiter;
    }
  }

  /// @param inOneEntry runs proposals so that they share a log entry if possible
  public LockQueues(
      Supplier<Snapshot> state,
      LockDelays delays,
      Consumer<Runnable> inOneEntry,
      Clock clock,
      Timers timers) {
    this.state = state;
    this.delays = delays;
    this.inOneEntry = inOneEntry;
    this.clock = clock;
    this.timers = timers;
  }

  /// Parks a request until its outcome is known, or until it [leaves][#leave]. It replaces an
  /// earlier request of its session.
  void join(Waiter waiter) {
    Queue queue;
    Waiter replaced;
    synchronized (this) {
      queue = queues.computeIfAbsent(waiter.key, Queue::new);
      Place place = queue.places.computeIfAbsent(waiter.session, id -> new Place(queue, id));
      bySession.computeIfAbsent(waiter.session, _ -> new LinkedHashSet<>()).add(place);
      replaced = unproposed(place.waiter);
      place.removal.cancel();
      place.waiter = waiter;
    }
    if (replaced != null) {
      replaced.outcome.complete(NOT_GRANTED);
    }
    advance(queue);
  }

  /// Takes a request that does not wait. It keeps the place that its session has, but gets none.
  void tryOnce(Waiter waiter) {
    boolean hadPlace;
    synchronized (this) {
      Queue queue = queues.get(waiter.key);
      hadPlace = queue != null && queue.places.containsKey(waiter.session);
    }
    join(waiter);
    grantIfUnclaimed(waiter);
    leave(waiter, hadPlace ? VACANCY : Duration.ZERO);
  }

  /// Ends a wait whose time is up.
  void expire(Waiter waiter) {
    grantIfUnclaimed(waiter);
    leave(waiter);
  }

  /// Gives a request its turn if the key is free, and all places before it are vacant.
  private void grantIfUnclaimed(Waiter waiter) {
    Runnable turn;
    synchronized (this) {
      Place place = placeOf(waiter);
      if (place == null || place.queue.isGranting || !isFree(place.queue)) {
        return;
      }
      for (Place earlier : place.queue.places.values()) {
        if (earlier.equals(place)) {
          break;
        } else if (earlier.waiter != null) {
          return;
        }
      }
      turn = beginTurn(place.queue, waiter);
    }
    turn.run();
  }

  /// Ends the wait of a request. If its acquisition is in the log, it still gets that outcome.
  void leave(Waiter waiter) {
    leave(waiter, VACANCY);
  }

  private void leave(Waiter waiter, Duration vacancy) {
    synchronized (this) {
      Place place = placeOf(waiter);
      if (place == null) {
        return;
      }
      place.waiter = null;
      place.removal = timers.after(vacancy, () -> removeIfVacant(place));
      if (waiter.isProposed) {
        return;
      }
    }
    waiter.outcome.complete(NOT_GRANTED);
  }

  /// Proposes a release of these keys, and behind it the acquisitions of their first waiters.
  public <T> CompletableFuture<T> behind(List<Key> keys, Supplier<CompletableFuture<T>> release) {
    List<Runnable> turns = new ArrayList<>(0);
    synchronized (this) {
      for (Key key : keys) {
        Queue queue = queues.get(key);
        Waiter first = queue == null || queue.isGranting ? null : queue.first();
        if (queue != null && first != null && !isGapDue(queue) && !isDelayed(key)) {
          turns.add(beginTurn(queue, first));
        }
      }
    }
    if (turns.isEmpty()) {
      return release.get();
    }
    var released = new AtomicReference<>(new CompletableFuture<T>());
    inOneEntry.accept(() -> {
      released.set(AsyncErrors.attempt(release));
      turns.forEach(Runnable::run);
    });
    return released.get();
  }

  /// The number of sessions that wait for a key.
  public synchronized int waiting(Key key) {
    Queue queue = queues.get(key);
    return queue == null ? 0 : queue.places.size();
  }

  /// Removes the places of a session that has ended. Its requests fail as they would in apply.
  public synchronized void sessionEnded(SessionId session) {
    for (Place place : List.copyOf(bySession.getOrDefault(session, Set.of()))) {
      Waiter waiter = unproposed(place.waiter);
      remove(place);
      timers.after(
          Duration.ZERO,
          () -> {
            if (waiter != null) {
              waiter.outcome.complete(KvApply.invalidSession(session.text()));
            }
            advance(place.queue);
          });
    }
  }

  /// Ends all waits when another server leads. The waiters then ask that one.
  public void stop() {
    List<Waiter> parked = new ArrayList<>();
    synchronized (this) {
      for (Queue queue : queues.values()) {
        queue.wakeUp.cancel();
        for (Place place : List.copyOf(queue.places.values())) {
          if (place.waiter != null && !place.waiter.isProposed) {
            parked.add(place.waiter);
          }
          remove(place);
        }
      }
      queues.clear();
    }
    parked.forEach(waiter -> waiter.outcome.complete(NOT_GRANTED));
  }

  private void advance(Queue queue) {
    Runnable turn;
    synchronized (this) {
      Waiter next = queue.isGranting || queues.get(queue.key) != queue ? null : examine(queue);
      if (next == null) {
        return;
      }
      turn = beginTurn(queue, next);
    }
    turn.run();
  }

  /// Returns the request whose turn it is, or else arranges the next examination.
  private @Nullable Waiter examine(Queue queue) {
    queue.wakeUp.cancel();
    if (queue.places.isEmpty() && queue.streakNanos == null) {
      queues.remove(queue.key);
      return null;
    }
    var watches = new WatchSet();
    Snapshot now = state.get();
    SessionId holder = now.first(KvTable.ID, queue.key, watches).map(KvEntry::holder).orElse(null);
    Place own = holder == null ? null : queue.places.get(holder);
    boolean isRevoked = now.first(RevokedLock.ID, queue.key, watches).isPresent();
    if (own != null && own.waiter != null && !isRevoked) {
      return own.waiter; // the response to its grant was lost
    }
    if (holder != null || isRevoked) {
      queue.isContended = true;
      queue.gapEndNanos = null;
      queue.wakeUp =
          watches.onChange(() -> timers.after(Duration.ZERO, () -> advance(queue)))::cancel;
      return null;
    }
    if (queue.places.isEmpty()) {
      queues.remove(queue.key);
      return null;
    }
    Duration pause = pause(queue);
    if (pause.isPositive()) {
      queue.wakeUp = timers.after(pause, () -> advance(queue));
      return null;
    }
    return queue.first();
  }

  private boolean isFree(Queue queue) {
    Snapshot now = state.get();
    return KvApply.entry(now, queue.key).flatMap(KvEntry::session).isEmpty()
        && now.first(RevokedLock.ID, queue.key, WatchSet.NONE).isEmpty()
        && !isDelayed(queue.key)
        && (queue.gapEndNanos == null || queue.gapEndNanos - clock.nanos() <= 0);
  }

  /// The time for which a free key stays free. A lock delay is polled, because it has no event.
  private Duration pause(Queue queue) {
    if (isGapDue(queue)) {
      queue.streakNanos = null;
      queue.isContended = false;
      queue.gapEndNanos = clock.nanos() + GAP.toNanos();
    }
    Long endNanos = queue.gapEndNanos;
    return isDelayed(queue.key)
        ? GAP
        : Duration.ofNanos(endNanos == null ? 0 : endNanos - clock.nanos());
  }

  /// A large sync or rollback counts too, because a lock delay may start while a command waits for
  /// it.
  private boolean isDelayed(Key key) {
    Reservation reserved = state.get().reservation();
    return delays.isActive(key) || (reserved != null && reserved.overlaps(key.encoded()));
  }

  private boolean isGapDue(Queue queue) {
    return queue.streakNanos != null && clock.nanos() - queue.streakNanos >= STREAK.toNanos();
  }

  private Runnable beginTurn(Queue queue, Waiter waiter) {
    queue.wakeUp.cancel();
    queue.isGranting = true;
    waiter.isProposed = true;
    return () ->
        AsyncErrors.whenDone(
            AsyncErrors.attempt(waiter.acquisition),
            (outcome, failure) -> {
              if (endTurn(queue, waiter, outcome)) {
                var _ =
                    failure == null
                        ? waiter.outcome.complete(outcome)
                        : waiter.outcome.completeExceptionally(failure);
              }
              advance(queue);
            });
  }

  /// Returns false if the request keeps waiting, because another session was faster.
  ///
  /// @param outcome null after a failure
  private synchronized boolean endTurn(Queue queue, Waiter waiter, @Nullable Outcome outcome) {
    queue.isGranting = false;
    waiter.isProposed = false;
    Place place = placeOf(waiter);
    if (outcome instanceof KvOutcome.Refused) {
      return place == null;
    }
    if (outcome instanceof KvOutcome.Acquired && queue.isContended && queue.streakNanos == null) {
      queue.streakNanos = clock.nanos();
    }
    Place own = queue.places.get(waiter.session);
    if (own != null && (place != null || own.waiter == null)) {
      remove(own);
    }
    return true;
  }

  private void removeIfVacant(Place place) {
    synchronized (this) {
      if (place.waiter != null || place.queue.places.get(place.session) != place) {
        return;
      }
      remove(place);
    }
    advance(place.queue);
  }

  private void remove(Place place) {
    place.removal.cancel();
    place.queue.places.remove(place.session);
    bySession.computeIfPresent(
        place.session, (_, places) -> places.remove(place) && places.isEmpty() ? null : places);
  }

  /// Null unless the request is parked.
  private @Nullable Place placeOf(Waiter waiter) {
    Queue queue = queues.get(waiter.key);
    Place place = queue == null ? null : queue.places.get(waiter.session);
    return place != null && place.waiter == waiter ? place : null;
  }

  private static @Nullable Waiter unproposed(@Nullable Waiter waiter) {
    return waiter == null || waiter.isProposed ? null : waiter;
  }
}
