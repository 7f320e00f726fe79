package org.consulkv.http.route;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.server.engine.error.OverloadException;
import org.consulkv.server.engine.operation.OvertakenWrites;
import org.consulkv.server.engine.operation.WriteSubject;
import org.jspecify.annotations.Nullable;

/// Keeps the order of the writes that this agent's clients send with one token (ADR 0900).
///
/// **The problem.** A write that gives something up skips the queues in which an earlier one may
/// wait, and retries and event loops change the order too. A deregistration would then be undone by
/// the registration before it.
///
/// **The rule.** A write starts only when the earlier ones are answered that have a [WriteSubject]
/// in common with it, if one of the two gives that up. So they are never on their way together,
/// whatever lies between this agent and the log. All other writes start at once, and so do those to
/// different datacenters, whose subjects differ.
///
/// **Late writes.** A write can get here after a later one, as when its event loop did not run. It
/// then [is overtaken][Turn#isOvertaken], and [OvertakenWrites] refuses it where it would run.
///
/// **The cost.** Subjects may need parsing, so they are found only while a token has several open
/// writes of which one may give something up. A write that gives a subject up replaces the earlier
/// ones in its [Lane] and below: it ends after them, so waiting for it is enough.
///
/// A write waits only for earlier ones, and each of those is answered, so no wait is endless.
///
/// Threading: thread-safe; guarded by its own monitor, which is not held while futures complete.
public final class WriteOrder {
  /// A waiting write takes one slot, and another for each part of its body with this size.
  private static final int BYTES_PER_SLOT = 4096;

  private static final int MAX_SLOTS = 8192;

  private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

  private final Account waiting = Account.ofSlots(MAX_SLOTS);

  /// By the secret of the token. Addresses would differ between the instances of a proxy.
  private final Map<String, Writer> writers = new HashMap<>();

  /// The open writes of one token.
  private static final class Writer {
    /// The ends of the list of those that are not in `lanes` yet. None of them waits.
    @Nullable Turn oldest;

    @Nullable Turn newest;

    final NavigableMap<String, Lane> lanes = new TreeMap<>();
    int open;
    int mayGiveUp;

    void append(Turn turn) {
      link(newest, turn);
      link(turn, null);
    }

    /// Makes two turns neighbours; null is the end of the list.
    void link(@Nullable Turn older, @Nullable Turn newer) {
      if (older == null) {
        oldest = newer;
      } else {
        older.newer = newer;
      }
      if (newer == null) {
        newest = older;
      } else {
        newer.older = older;
      }
    }
  }

  /// The open writes of one subject: the last that gives it up, and the others since.
  private static final class Lane {
    @Nullable Turn givingUp;
    final Set<Turn> others = new LinkedHashSet<>();
  }

  /// The place of one write. [End][#end] it when it is answered.
  final class Turn {
    private final String token;
    private final Writer writer;
    private final boolean mayGiveUp;
    private final long arrivalNanos;
    private final Supplier<List<WriteSubject>> source;
    private List<WriteSubject> subjects = List.of();
    private CompletableFuture<Void> start = NOW;
    private boolean isOpen = true;
    private boolean isExamined;
    private boolean isOvertaken;

    /// Its neighbours in the list of its [Writer], until it is examined.
    private @Nullable Turn older;

    private @Nullable Turn newer;

    /// Created by the first write that waits for this one.
    private @Nullable CompletableFuture<Void> ended;

    private Turn(
        String token,
        Writer writer,
        boolean mayGiveUp,
        long arrivalNanos,
        Supplier<List<WriteSubject>> source) {
      this.arrivalNanos = arrivalNanos;
      this.token = token;
      this.writer = writer;
      this.mayGiveUp = mayGiveUp;
      this.source = source;
    }

    /// Completes when the write may start, or fails if its caller has too many that wait.
    CompletableFuture<Void> start() {
      return start;
    }

    /// Whether it waits for a write that has clearly arrived at this agent after it.
    boolean isOvertaken() {
      return isOvertaken;
    }

    /// May parse the request.
    List<WriteSubject> subjects() {
      return source.get();
    }

    void end() {
      CompletableFuture<Void> awaited;
      synchronized (WriteOrder.this) {
        if (!isOpen) {
          return;
        }
        isOpen = false;
        awaited = ended;
        if (isExamined) {
          subjects.forEach(this::leaveLane);
        } else {
          leaveList();
        }
        writer.mayGiveUp -= mayGiveUp ? 1 : 0;
        if (--writer.open == 0) {
          writers.remove(token);
        }
      }
      if (awaited != null) {
        awaited.complete(null);
      }
    }

    private CompletableFuture<Void> ended() {
      if (ended == null) {
        ended = new CompletableFuture<>();
      }
      return ended;
    }

    /// Its request may stay in memory, and must not keep others there.
    private void leaveList() {
      writer.link(older, newer);
      older = null;
      newer = null;
    }

    private void examine() {
      isExamined = true;
      subjects = source.get();
    }

    private void leaveLane(WriteSubject subject) {
      Lane lane = writer.lanes.get(subject.path());
      if (lane != null) {
        lane.others.remove(this);
        lane.givingUp = equals(lane.givingUp) ? null : lane.givingUp;
        if (lane.givingUp == null && lane.others.isEmpty()) {
          writer.lanes.remove(subject.path());
        }
      }
    }

    /// A write that is refused enters no lane, because it ends before those that it would replace.
    private void queue(Supplier<CallerId> sender, long bodyBytes) {
      examine();
      Set<Turn> earlier = earlier();
      isOvertaken =
          earlier.stream()
              .anyMatch(it -> it.arrivalNanos - arrivalNanos >= OvertakenWrites.MIN_AGE_NANOS);
      var ends = earlier.stream().map(Turn::ended).toArray(CompletableFuture[]::new);
      if (ends.length > 0) {
        CallerId caller = sender.get();
        long slots = 1 + bodyBytes / BYTES_PER_SLOT;
        if (!waiting.tryReserve(caller, slots)) {
          start = CompletableFuture.failedFuture(OverloadException.REFUSAL.of(true));
          return;
        }
        start = CompletableFuture.allOf(ends).thenRun(() -> waiting.release(caller, slots));
      }
      enterLanes();
    }

    private Set<Turn> earlier() {
      Set<Turn> before = new LinkedHashSet<>();
      for (WriteSubject subject : subjects) {
        List<@Nullable Lane> related = new ArrayList<>(included(subject).values());
        subject.lineage().forEach(it -> related.add(writer.lanes.get(it)));
        for (Lane lane : related) {
          if (lane != null && lane.givingUp != null) {
            before.add(lane.givingUp);
          }
          if (lane != null && givesUp(subject)) {
            before.addAll(lane.others);
          }
        }
      }
      return before;
    }

    private void enterLanes() {
      for (WriteSubject subject : subjects) {
        if (givesUp(subject)) {
          included(subject).clear();
          writer.lanes.computeIfAbsent(subject.path(), _ -> new Lane()).givingUp = this;
        } else {
          writer.lanes.computeIfAbsent(subject.path(), _ -> new Lane()).others.add(this);
        }
      }
    }

    private boolean givesUp(WriteSubject subject) {
      return mayGiveUp && subject.isGivenUp();
    }

    private SortedMap<String, Lane> included(WriteSubject subject) {
      return writer.lanes.subMap(subject.path(), subject.path() + Character.MAX_VALUE);
    }
  }

  /// Returns null unless it is a write of this agent's own client, whose order is kept.
  ///
  /// @param arrivalNanos when it has reached this agent's machine
  @Nullable Turn enter(ApiRequest request, long arrivalNanos) {
    WriteSubjects subjects = request.route().subjects();
    if (subjects == null || request.origin().isPresent()) {
      return null;
    }
    return enter(
        request.effectiveToken(),
        subjects.mayGiveUp().test(request),
        arrivalNanos,
        subjects.of(request),
        () -> RequestBudget.knownCallerId(request),
        request.exchange().bodyLength());
  }

  /// @param mayGiveUp false only if no subject is given up
  /// @param subjects called on any thread; must not throw
  /// @param caller called at once if the write must wait
  synchronized Turn enter(
      String token,
      boolean mayGiveUp,
      long arrivalNanos,
      Supplier<List<WriteSubject>> subjects,
      Supplier<CallerId> caller,
      long bodyBytes) {
    Writer writer = writers.computeIfAbsent(token, _ -> new Writer());
    var turn = new Turn(token, writer, mayGiveUp, arrivalNanos, subjects);
    writer.mayGiveUp += mayGiveUp ? 1 : 0;
    if (++writer.open == 1 || writer.mayGiveUp == 0) {
      writer.append(turn);
    } else {
      for (Turn started = writer.oldest; started != null; started = writer.oldest) {
        started.leaveList();
        started.examine();
        started.enterLanes();
      }
      turn.queue(caller, bodyBytes);
    }
    return turn;
  }
}
