package org.consulkv.faults.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.FencedWrite;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.kv.Sessions;
import org.consulkv.faults.node.Client;
import org.consulkv.testkit.linearizability.Linearizability;
import org.consulkv.testkit.linearizability.Operation;
import org.consulkv.testkit.linearizability.Operation.Action;
import org.consulkv.testkit.linearizability.Operation.Free;
import org.consulkv.testkit.linearizability.Operation.RefusedSwap;
import org.consulkv.testkit.linearizability.Operation.Swap;

/// Locks that all clients compete for. A client creates a session, tries to acquire a lock with or
/// without its queue, writes under it, and releases it or destroys the session. The holder of a
/// lock is a register that must be linearizable; a session with a TTL may free the lock after the
/// TTL and never before.
final class Locks implements Workload {
  private static final int ROUNDS_PER_LOCK = 100;
  private static final Duration TTL = Duration.ofSeconds(10);

  private final AtomicInteger[] counts;
  private final AtomicInteger holders = new AtomicInteger();
  private final ConcurrentMap<String, Lock> locks = new ConcurrentHashMap<>();

  private record Lock(Queue<Operation> history, Queue<Fencing.Write> writes) {
    Lock() {
      this(new ConcurrentLinkedQueue<>(), new ConcurrentLinkedQueue<>());
    }

    void add(WorkloadClient caller, Action action, long start, Outcome<?> outcome) {
      if (!(outcome instanceof Outcome.Never)) {
        boolean known = outcome.done().isPresent();
        long end = known ? System.nanoTime() + 1 : Operation.NEVER;
        history.add(new Operation(caller.name(), action, start, end));
      }
    }
  }

  /// @param count number of locks in use at a time
  Locks(int count) {
    counts = new AtomicInteger[count];
    for (int i = 0; i < count; i++) {
      counts[i] = new AtomicInteger();
    }
  }

  @Override
  public void step(WorkloadClient caller) {
    int slot = caller.random().nextInt(counts.length);
    String key = "lock/" + slot + "-" + counts[slot].getAndIncrement() / ROUNDS_PER_LOCK;
    Duration ttl = caller.random().nextBoolean() ? TTL : Duration.ZERO;
    var sessions = new Sessions(caller.client());
    long start = System.nanoTime();
    caller
        .record(sessions.create(ttl))
        .done()
        .ifPresent(session -> {
          Lock lock = locks.computeIfAbsent(key, _ -> new Lock());
          new Round(caller, lock, key, session, ttl.isZero() ? Long.MAX_VALUE : start).run();
        });
  }

  @Override
  public void check(Client client, Observations observations) {
    locks.forEach((key, lock) -> {
      Fencing.check(key, List.copyOf(lock.writes()), observations);
      Linearizability.firstUnexplained(new ArrayList<>(lock.history()))
          .ifPresent(
              unexplained -> observations.violation("%s is not a lock at %s", key, unexplained));
    });
  }

  /// One attempt of a client with a session of its own.
  private final class Round {
    private final WorkloadClient caller;
    private final Kv kv;
    private final Lock lock;
    private final String key;
    private final String session;
    private final long createdNanos;
    private final int holder = holders.incrementAndGet();

    /// @param createdNanos a time before the session was created; [Long#MAX_VALUE] for a session
    ///   without TTL
    Round(WorkloadClient caller, Lock lock, String key, String session, long createdNanos) {
      this.caller = caller;
      this.kv = new Kv(caller.client());
      this.lock = lock;
      this.key = key;
      this.session = session;
      this.createdNanos = createdNanos;
      if (hasTtl()) {
        long endsNanos = createdNanos + TTL.toNanos();
        lock.history()
            .add(new Operation(caller.name(), new Free(holder), endsNanos, Operation.NEVER));
      }
    }

    void run() {
      long start = System.nanoTime();
      boolean queues = caller.random().nextBoolean();
      String value = "holder " + holder;
      Outcome<Boolean> taken =
          caller.record(queues ? kv.queue(key, session, value) : kv.acquire(key, session, value));
      checkSessionIsKnown(taken);
      boolean took = taken.done().orElse(true);
      Action action = took ? new Swap(Operation.ABSENT, holder) : new RefusedSwap(Operation.ABSENT);
      if (took || !queues) { // a wait also ends with an election, while the lock may be free
        lock.add(caller, action, start, taken);
      }
      if (taken.done().orElse(false)) {
        write();
        if (caller.random().nextBoolean()) {
          release();
        }
      }
      long ending = System.nanoTime();
      Outcome<Boolean> ended = caller.record(new Sessions(caller.client()).destroy(session));
      lock.add(caller, new Free(holder), ending, ended);
    }

    private void write() {
      Outcome<Optional<FencedWrite>> outcome =
          caller.record(kv.setFenced(key, session, "fenced/" + key, "by " + holder));
      outcome
          .done()
          .ifPresent(written -> {
            written.ifPresent(fenced -> lock.writes().add(new Fencing.Write(holder, fenced)));
            if (written.isEmpty() && !isExpired()) {
              caller.observations().violation("%s lost %s while it held it", session, key);
            }
          });
    }

    private void release() {
      long start = System.nanoTime();
      Outcome<Boolean> released = caller.record(kv.release(key, session, "free " + holder));
      boolean held = released.done().orElse(true);
      lock.add(
          caller,
          held ? new Swap(holder, Operation.ABSENT) : new RefusedSwap(holder),
          start,
          released);
    }

    /// Reports a violation if the server does not know a session before its TTL has passed.
    private void checkSessionIsKnown(Outcome<?> outcome) {
      if (outcome instanceof Outcome.Unknown<?>(String why)
          && why.contains("invalid session")
          && !isExpired()) {
        caller.observations().violation("session %s has ended too soon: %s", session, why);
      }
    }

    private boolean hasTtl() {
      return createdNanos != Long.MAX_VALUE;
    }

    private boolean isExpired() {
      return hasTtl() && System.nanoTime() - createdNanos > TTL.toNanos();
    }
  }
}
