package org.consulkv.limits.overload;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.overload.CallerShares.Share;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Admits requests of one kind, so that an overload ends when its cause ends (ADR 0900).
///
/// **The problem.** Callers time out and retry. A server that works through its backlog in order
/// then answers only abandoned requests, and each of these has caused another one. That state lasts
/// when the load is normal again (Bronson et al., "Metastable Failures in Distributed Systems").
///
/// **The remedy.** A request needs a [Permit] before any work is spent on it. The
/// [ConcurrencyLimit] keeps their number so low that an admitted request is answered soon. So the
/// backlog is here, where it costs only memory, and the [OverloadDetector] selects how it is served
/// (Maurer, "Fail at Scale"):
///
/// | | normally | under overload |
/// | --- | --- | --- |
/// | next request of a caller | its oldest | its newest |
/// | longest wait | [#MAX_WAIT] | [OverloadDetector#TARGET] |
/// | length | as memory permits | the limit; the caller that is last in turn is refused |
///
/// A request whose caller has gone does not start in either state.
///
/// **Fairness.** [CallerShares] selects the caller of the next permit, so that each gets the same
/// amount of work. A quarter of the permits is only for callers that hold few, so that one with
/// slow requests cannot take all. That reserve remains if the limit falls below the permits that
/// others still hold.
///
/// **Invariants.**
///
/// - A waiting request leaves the queue once, under the monitor: admitted or refused, never both.
/// - `turns` and `backlogs` have the same callers, each with at least one of the `waiters`.
/// - The timer is set while a request waits here or before this queue, or it is overloaded.
///
/// Threading: thread-safe; guarded by its own monitor, which is not held while futures complete.
/// They complete on the thread that has released a permit, or on that of the timers, so their
/// callbacks must not block.
public final class AdmissionQueue {
  /// Ends a wait that is no overload, as behind a stalled disk.
  static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private static final Duration TICK = Duration.ofMillis(50);

  /// A caller holds few permits up to this fraction of the limit.
  private static final int FEW = 32;

  private final Clock clock;
  private final Timers timers;
  private final Account memory;
  private final FairQueue.Refusal refusal;
  private final ConcurrencyLimit limit;
  private final OverloadDetector detector = new OverloadDetector();
  private final CallerShares shares = new CallerShares();

  /// The oldest first.
  private final SequencedSet<Waiter> waiters = new LinkedHashSet<>();

  private final Map<CallerId, Backlog> backlogs = new HashMap<>();
  private final NavigableSet<Backlog> turns =
      new TreeSet<>(
          Comparator.<Backlog>comparingLong(it -> it.place).thenComparingLong(it -> it.number));

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  private int running;
  private int runningOnReserve;
  private long backlogsMade;
  private long refused;
  private long dropped;
  private boolean isStarting;
  private boolean isTimerSet;

  /// The state of a queue at one time.
  ///
  /// @param refused since the start of the agent, without those that were dropped
  /// @param dropped requests that did not start because their caller had gone
  public record Status(
      boolean isOverloaded, int limit, int running, int waiting, long refused, long dropped) {}

  /// The bounds of the concurrency.
  ///
  /// @param target how long an admitted request should take
  /// @param minLimit the requests that may run however long they take
  public record Tuning(Duration target, int minLimit) {}

  /// @param memory counts the requests that wait
  public AdmissionQueue(
      Tuning tuning, Account memory, FairQueue.Refusal refusal, Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
    this.memory = memory;
    this.refusal = refusal;
    limit = new ConcurrencyLimit(tuning.target(), tuning.minLimit(), clock.nanos());
  }

  public synchronized Status status() {
    return new Status(
        detector.isOverloaded(), limit.get(), running, waiters.size(), refused, dropped);
  }

  /// Adds a listener that runs every 50 ms during an overload, and once after its end, on the
  /// thread of the timers.
  public void duringOverload(Runnable listener) {
    listeners.add(listener);
  }

  /// Takes no lock, so it may be asked for every request.
  public boolean isOverloaded() {
    return detector.isOverloaded();
  }

  /// The permits that a caller holds.
  public synchronized int permitsOf(CallerId caller) {
    return shares.of(caller).permits;
  }

  /// Returns a permit if the request need not wait; otherwise null. Under overload, it is always
  /// null, because the caller may have gone before its request was even read.
  public synchronized @Nullable Permit tryAcquire(CallerId caller) {
    Share share = shares.of(caller);
    if (!waiters.isEmpty() || detector.isOverloaded() || !hasRoomFor(share)) {
      return null;
    }
    shares.countStart(share);
    return start(share);
  }

  /// Completes with a permit in the caller's turn, or fails with the refusal. Do not cancel it.
  ///
  /// @param bodyBytes the length of the request, which stands for its cost
  /// @param isAbandoned whether its caller has given up; called on any thread with the monitor
  ///   held, and must not throw
  public CompletableFuture<Permit> acquire(
      CallerId caller, long bodyBytes, BooleanSupplier isAbandoned) {
    var waiter = new Waiter(caller, bodyBytes, isAbandoned, clock.nanos());
    Runnable displaced = null;
    synchronized (this) {
      if (!hasRoomFor(shares.of(caller))) {
        limit.reached(waiter.sinceNanos);
      }
      if (isLastInTurn(caller, bodyBytes)) {
        countRefusal(waiter.sinceNanos);
        return CompletableFuture.failedFuture(refusal.of(isHeavy(caller)));
      }
      if (!memory.tryReserve(caller, waiter.memoryBytes())) {
        countRefusal(waiter.sinceNanos);
        detector.lost();
        return CompletableFuture.failedFuture(refusal.whenFull(isHeavy(caller)));
      }
      if (isFullFor(caller)) {
        countRefusal(waiter.sinceNanos);
        displaced = refuse(turns.last().waiters.getFirst());
      }
      enqueue(waiter);
    }
    if (displaced != null) {
      displaced.run();
    }
    startWaiters();
    return waiter.result;
  }

  /// Returns the error with which [#acquire] would fail at once because of an overload, and counts
  /// the request as refused. Returns null, and changes nothing, if it may wait.
  public synchronized @Nullable RuntimeException refuseOnArrival(CallerId caller, long bodyBytes) {
    if (!isLastInTurn(caller, bodyBytes)) {
      return null;
    }
    countRefusal(clock.nanos());
    return refusal.of(isHeavy(caller));
  }

  /// Counts a request whose caller has given up before it was read, and returns its error. It has
  /// waited in a queue of the kernel or of an event loop, which can be overloaded while this one is
  /// empty.
  public synchronized RuntimeException dropOnArrival() {
    long now = clock.nanos();
    setTimer(now);
    countDrop();
    detector.lostBeforeQueue(now);
    return refusal.of(false);
  }

  /// Whether the queue is full of callers whose turn comes earlier.
  private boolean isLastInTurn(CallerId caller, long bodyBytes) {
    if (!isFullFor(caller)) {
      return false;
    }
    Backlog own = backlogs.get(caller);
    long place = own != null ? own.place : shares.placeOf(shares.of(caller), bodyBytes);
    return place >= turns.last().place;
  }

  /// As many requests as may run are started in about the target time. A request that starts at
  /// once needs no place: those that wait may all be of callers that cannot have another permit.
  private boolean isFullFor(CallerId caller) {
    return detector.isOverloaded()
        && waiters.size() >= limit.get()
        && !(hasRoomFor(shares.of(caller)) && nextInTurn() == null);
  }

  /// The right of one request to run. Release it exactly once.
  public final class Permit {
    private final Share share;
    private final boolean isOfReserve;
    private final long startNanos;

    private Permit(Share share, boolean isOfReserve, long startNanos) {
      this.share = share;
      this.isOfReserve = isOfReserve;
      this.startNanos = startNanos;
    }

    /// After [Ending#REFUSED], the permit is free only after a pause. Quick refusals would
    /// otherwise let any number of requests through.
    public void release(Ending ending) {
      if (ending == Ending.REFUSED) {
        timers.after(OverloadDetector.TARGET, () -> free(ending));
      } else {
        free(ending);
      }
    }

    private void free(Ending ending) {
      long now = clock.nanos();
      synchronized (AdmissionQueue.this) {
        running--;
        runningOnReserve -= isOfReserve ? 1 : 0;
        Invariant.check(--share.permits >= 0, "a permit is released twice");
        detector.ended(now);
        if (ending == Ending.REFUSED) {
          limit.refused();
          detector.lost();
          detector.refused(now);
        } else if (ending != Ending.UNMEASURED) {
          limit.served(now - startNanos);
        }
        if (ending == Ending.TOO_LATE) {
          detector.lost();
        }
        if (ending != Ending.UNMEASURED) {
          limit.adjust(!waiters.isEmpty(), detector.isOverloaded(), now);
        }
        if (waiters.isEmpty()) {
          return;
        }
      }
      startWaiters();
    }
  }

  /// What the end of a request says about the load.
  public enum Ending {
    /// Its time shows how busy the servers are.
    SERVED,
    /// As [#SERVED], but its caller had given up, so the work was wasted.
    TOO_LATE,
    /// Its time shows nothing: it has failed, or continues without its permit.
    UNMEASURED,
    /// The server to which it was forwarded is overloaded.
    REFUSED
  }

  private boolean hasRoomFor(Share share) {
    return share.permits <= limit.get() / FEW ? hasRoomWithReserve() : hasRoomWithoutReserve();
  }

  private boolean hasRoomWithoutReserve() {
    return running < limit.get() * 3 / 4;
  }

  private boolean hasRoomWithReserve() {
    return running < limit.get() || runningOnReserve < limit.get() / 4;
  }

  private Permit start(Share share) {
    boolean isOfReserve = !hasRoomWithoutReserve();
    runningOnReserve += isOfReserve ? 1 : 0;
    share.permits++;
    limit.started(++running);
    return new Permit(share, isOfReserve, clock.nanos());
  }

  /// Only one thread starts requests at a time, which avoids recursion when they end at once.
  private void startWaiters() {
    for (Runnable next = next(false); next != null; next = next(true)) {
      next.run();
    }
  }

  /// Takes the next request from the queue, and returns the completion of its future.
  private synchronized @Nullable Runnable next(boolean isStartingThread) {
    if (isStarting && !isStartingThread) {
      return null;
    }
    Backlog backlog = nextInTurn();
    isStarting = backlog != null;
    if (backlog == null) {
      return null;
    }
    Waiter waiter =
        detector.isOverloaded() ? backlog.waiters.getLast() : backlog.waiters.getFirst();
    if (waiter.isAbandoned.getAsBoolean()) {
      return drop(waiter);
    }
    Permit permit = start(backlog.share);
    turns.remove(backlog);
    backlog.place = shares.charge(backlog.share, backlog.place, waiter.bodyBytes);
    turns.add(backlog);
    dequeue(waiter);
    return () -> waiter.result.complete(permit);
  }

  private void countDrop() {
    dropped++;
    detector.refused(clock.nanos());
    detector.lost();
  }

  private Runnable drop(Waiter waiter) {
    countDrop();
    return refuse(waiter);
  }

  /// Passes over at most the callers that hold a permit.
  private @Nullable Backlog nextInTurn() {
    if (hasRoomWithReserve()) {
      for (Backlog backlog : turns) {
        if (hasRoomFor(backlog.share)) {
          return backlog;
        }
      }
    }
    return null;
  }

  private void tick() {
    List<Runnable> actions = new ArrayList<>();
    synchronized (this) {
      long now = clock.nanos();
      while (!waiters.isEmpty() && waiters.getFirst().isAbandoned.getAsBoolean()) {
        actions.add(drop(waiters.getFirst()));
      }
      boolean wasOverloaded = detector.isOverloaded();
      detector.observe(delayNanos(now), waiters.size() + running, now);
      if (detector.isOverloaded() || wasOverloaded) {
        actions.addAll(0, listeners);
      }
      long maxNanos = (detector.isOverloaded() ? OverloadDetector.TARGET : MAX_WAIT).toNanos();
      while (delayNanos(now) >= maxNanos) {
        countRefusal(now);
        actions.add(refuse(waiters.getFirst()));
      }
      isTimerSet = !waiters.isEmpty() || detector.isOverloaded() || detector.hasHiddenDelay(now);
      if (isTimerSet) {
        timers.after(TICK, this::tick);
      }
    }
    actions.forEach(Runnable::run);
  }

  private long delayNanos(long nowNanos) {
    return waiters.isEmpty() ? 0 : nowNanos - waiters.getFirst().sinceNanos;
  }

  private void countRefusal(long nowNanos) {
    refused++;
    detector.refused(nowNanos);
  }

  private Runnable refuse(Waiter waiter) {
    boolean isHeavy = isHeavy(waiter.caller);
    dequeue(waiter);
    return () -> waiter.result.completeExceptionally(refusal.of(isHeavy));
  }

  /// Whether the caller has a backlog of its own that is at least as long as the average one.
  private boolean isHeavy(CallerId caller) {
    Backlog backlog = backlogs.get(caller);
    return backlog != null
        && backlog.waiters.size() > 1
        && (long) backlog.waiters.size() * backlogs.size() >= waiters.size();
  }

  private void enqueue(Waiter waiter) {
    Backlog backlog = backlogs.get(waiter.caller);
    if (backlog == null) {
      Share share = shares.of(waiter.caller);
      backlog = new Backlog(++backlogsMade, share, shares.placeOf(share, waiter.bodyBytes));
      backlogs.put(waiter.caller, backlog);
      turns.add(backlog);
    }
    backlog.waiters.add(waiter);
    waiters.add(waiter);
    setTimer(waiter.sinceNanos);
  }

  private void setTimer(long nowNanos) {
    if (!isTimerSet) {
      isTimerSet = true;
      detector.beginInterval(running, nowNanos);
      timers.after(TICK, this::tick);
    }
  }

  /// @param waiter the oldest or the newest of its caller
  private void dequeue(Waiter waiter) {
    Invariant.check(waiters.remove(waiter), "a request leaves the queue twice");
    Backlog backlog = Objects.requireNonNull(backlogs.get(waiter.caller));
    if (waiter.equals(backlog.waiters.getFirst())) {
      backlog.waiters.removeFirst();
    } else {
      backlog.waiters.removeLast();
    }
    if (backlog.waiters.isEmpty()) {
      backlogs.remove(waiter.caller);
      turns.remove(backlog);
    }
    memory.release(waiter.caller, waiter.memoryBytes());
  }

  /// The waiting requests of one caller, the oldest first.
  private static final class Backlog {
    final Deque<Waiter> waiters = new ArrayDeque<>(2);
    final long number;
    final Share share;

    /// Changes only while the backlog is not in `turns`.
    long place;

    Backlog(long number, Share share, long place) {
      this.place = place;
      this.number = number;
      this.share = share;
    }
  }

  private static final class Waiter {
    final CompletableFuture<Permit> result = new CompletableFuture<>();
    final CallerId caller;
    final long bodyBytes;
    final BooleanSupplier isAbandoned;
    final long sinceNanos;

    Waiter(CallerId caller, long bodyBytes, BooleanSupplier isAbandoned, long sinceNanos) {
      this.caller = caller;
      this.bodyBytes = bodyBytes;
      this.isAbandoned = isAbandoned;
      this.sinceNanos = sinceNanos;
    }

    /// A long body is counted as input already.
    long memoryBytes() {
      return FairQueue.WAITER_BYTES + Math.min(bodyBytes, MemoryBudget.SMALL_BYTES);
    }
  }
}
