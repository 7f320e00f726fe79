package org.consulkv.limits.queuing;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Fair queuing for slots that callers share, such as threads, connections or room in the log (ADR
/// 0640). With a single FIFO queue, every request would wait behind the whole backlog of a noisy
/// client.
///
/// Work starts at once if nothing waits and its caller may have a slot. Otherwise it waits in the
/// queue of its caller, and the queues are served round robin. The transitions of a piece of work:
///
/// - New to running, to waiting, or to refused if the [QueueLimits] have no memory for it.
/// - Waiting to running in its caller's turn, or to refused after the maximum wait. Tasks of an
///   [#executor] are never refused. Cancelling the result does not remove work from the queue.
/// - Running to done when its future completes, which releases its slots.
///
/// Invariants:
///
/// - `used` is the total weight of the running work. Work starts only while `used` is below
///   `slots`, so only the weight of the last piece can exceed the limit.
/// - `queues` holds no empty queue, and `waiting` is the sum of their lengths.
/// - Waiting work leaves its queue once, under the monitor: it is started or refused, never both.
/// - The work of one caller leaves the queue in order, except with [#runSoon].
/// - At most one thread starts waiting work. Others leave that to it, and it checks the queues
///   again after each start, so no slot stays free while work that may take it waits.
///
/// A caller moves to the end of the order when its waiting work starts and when its running work
/// ends. New callers join at the end, and new work never bypasses the queues. So no caller moves
/// ahead of one that waits with nothing running. That caller's oldest work starts after at most one
/// piece of each other caller, however much they have queued.
///
/// Fairness counts pieces of work, not time, and running work is never preempted. Where a holder
/// can keep its slot indefinitely, [#forHolding] also limits the slots of each caller.
///
/// Threading: thread-safe; guarded by its own monitor, which is not held while work is started.
/// Work that has waited starts on a thread that has ended other work, so starting must not block.
public final class FairQueue {
  /// The memory of a waiting request, apart from what its caller states.
  public static final int WAITER_BYTES = 1024;

  private static final int MIN_BACKLOG = 4;

  private final long slots;
  private final QueueLimits limits;

  /// The callers that wait, in the order of their turns.
  private final SequencedMap<CallerId, CallerQueue> queues = new LinkedHashMap<>();

  /// The slots of each caller; null if one caller may have all.
  private final @Nullable Map<CallerId, Long> held;

  private long used;
  private int waiting;
  private boolean starting;

  /// Creates the error for work that is refused because the queue is full or the wait timed out.
  public interface Refusal {
    /// @param heavy whether the caller's own backlog is the cause
    RuntimeException of(boolean heavy);

    /// As [#of], if the work was refused at once because the queue has no room for it.
    default RuntimeException whenFull(boolean heavy) {
      return of(heavy);
    }
  }

  /// The bounds of the queue.
  ///
  /// @param memory counts the waiting work, and refuses the callers with the most first
  public record QueueLimits(Account memory, Duration maxWait, Timers timers, Refusal refusal) {
    /// Needs no thread of its own, and is never closed.
    public static final Timers REAL_TIME = QueueLimits::after;

    /// For slots that are only used through [FairQueue#executor].
    public static final QueueLimits NONE =
        of(0, Duration.ZERO, _ -> new IllegalStateException("these slots have no queue"));

    /// Limits a queue by its approximate length, and measures the wait in real time.
    public static QueueLimits of(int length, Duration maxWait, Refusal refusal) {
      return of(new Account((long) length * WAITER_BYTES), maxWait, refusal);
    }

    /// Limits a queue by its approximate length.
    public static QueueLimits of(int length, Duration maxWait, Timers timers, Refusal refusal) {
      return new QueueLimits(new Account((long) length * WAITER_BYTES), maxWait, timers, refusal);
    }

    /// Measures the wait in real time.
    public static QueueLimits of(Account memory, Duration maxWait, Refusal refusal) {
      return new QueueLimits(memory, maxWait, REAL_TIME, refusal);
    }

    private static Timers.Scheduled after(Duration delay, Runnable task) {
      var due = new CompletableFuture<Boolean>();
      var _ = due.thenRun(AsyncErrors.reporting(task));
      var _ = due.completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> due.cancel(false);
    }
  }

  /// A slot that is held until it is closed. Closing it again has no effect.
  public interface Slot extends AutoCloseable {
    @Override
    void close();
  }

  private FairQueue(long slots, QueueLimits limits, @Nullable Map<CallerId, Long> held) {
    this.slots = slots;
    this.limits = limits;
    this.held = held;
  }

  /// Returns slots for work that ends by itself. A caller without competitors gets all of them.
  public static FairQueue forWork(long slots, QueueLimits limits) {
    return new FairQueue(slots, limits, null);
  }

  /// Returns slots whose holders decide how long they keep them. A caller gets one only while it
  /// holds fewer than are free: the first caller half of them, the second a quarter, and so on.
  public static FairQueue forHolding(int slots, QueueLimits limits) {
    return new FairQueue(slots, limits, new HashMap<>());
  }

  /// Whether delaying the running work of this caller would also delay a caller that is not the
  /// cause of the backlog. That is so if one caller has most of the waiting work, and another one
  /// is waiting or is the given caller.
  public synchronized boolean wouldDelayBystander(CallerId running) {
    for (Map.Entry<CallerId, CallerQueue> queue : queues.entrySet()) {
      int length = queue.getValue().waiters.size();
      if (length >= MIN_BACKLOG && length > waiting / 2) {
        return queues.size() > 1 || !queue.getKey().equals(running);
      }
    }
    return false;
  }

  /// Starts work in the caller's turn. It has one slot until its future completes.
  public <T extends @Nullable Object> CompletableFuture<T> run(
      CallerId caller, Supplier<CompletableFuture<T>> work) {
    return run(caller, 1, 0, work);
  }

  /// As [#run(CallerId, Supplier)], for work of any size. The result fails with the [Refusal] if
  /// the queue has no room or the wait is too long; the work has not been started then.
  ///
  /// @param weight the slots that it takes; one free slot is enough to start it
  /// @param bytes its memory while it waits
  public <T extends @Nullable Object> CompletableFuture<T> run(
      CallerId caller, long weight, long bytes, Supplier<CompletableFuture<T>> work) {
    return submit(caller, weight, WAITER_BYTES + bytes, false, work);
  }

  /// As [#run(CallerId, long, long, Supplier)] with one slot, for work that other callers wait for.
  /// It overtakes the backlog of its caller, except for the oldest work, so that this advances too.
  public <T extends @Nullable Object> CompletableFuture<T> runSoon(
      CallerId caller, long bytes, Supplier<CompletableFuture<T>> work) {
    return submit(caller, 1, WAITER_BYTES + bytes, true, work);
  }

  /// Completes with a slot in the caller's turn, or fails with the [Refusal].
  public CompletableFuture<Slot> acquire(CallerId caller) {
    var granted = new CompletableFuture<Slot>();
    var closed = new CompletableFuture<Boolean>();
    Supplier<CompletableFuture<Boolean>> hold =
        () -> {
          if (!granted.complete(() -> closed.complete(true))) {
            closed.complete(true); // cancelled while it waited
          }
          return closed;
        };
    var _ = run(caller, hold).exceptionally(granted::completeExceptionally);
    return granted;
  }

  /// As [#acquire], for a thread that may block.
  ///
  /// @throws RuntimeException the [Refusal]
  public Slot await(CallerId caller) {
    try {
      return acquire(caller).join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException refusal ? refusal : e;
    }
  }

  /// Returns an executor for the later steps of requests that another limit has admitted. Its tasks
  /// are queued fairly, but never refused, because an executor cannot report that later.
  public Executor executor(CallerId caller, Executor threads) {
    return new CallerExecutor(this, caller, threads);
  }

  /// Equal for the same caller, so that work can be grouped by its executor.
  private record CallerExecutor(FairQueue fairQueue, CallerId caller, Executor threads)
      implements Executor {
    @Override
    public void execute(Runnable task) {
      AsyncErrors.report(
          fairQueue.submit(caller, 1, 0, false, () -> CompletableFuture.runAsync(task, threads)));
    }
  }

  /// @param bytes 0 for work that is never refused
  private <T extends @Nullable Object> CompletableFuture<T> submit(
      CallerId caller, long weight, long bytes, boolean soon, Supplier<CompletableFuture<T>> work) {
    Waiter<T> waiter = null;
    synchronized (this) {
      if (waiting == 0 && !starting && hasSlotFor(caller)) {
        count(caller, weight);
      } else if (bytes == 0 || limits.memory().tryReserve(caller, bytes)) {
        waiter = new Waiter<>(caller, weight, bytes, work);
        enqueue(waiter, soon);
      } else {
        return CompletableFuture.failedFuture(limits.refusal().whenFull(isHeavy(caller)));
      }
    }
    if (waiter == null) {
      return start(caller, weight, work);
    }
    startWaiters();
    return waiter.result;
  }

  private <T extends @Nullable Object> CompletableFuture<T> start(
      CallerId caller, long weight, Supplier<CompletableFuture<T>> work) {
    // A stage whose future was cancelled is skipped, so the one that releases is not returned.
    CompletableFuture<T> running = AsyncErrors.attempt(work);
    AsyncErrors.whenDone(running, (_, _) -> release(caller, weight));
    return running;
  }

  private void release(CallerId caller, long weight) {
    synchronized (this) {
      count(caller, -weight);
      if (waiting == 0) {
        return;
      }
      moveToEnd(caller); // behind the callers that have arrived during its turn
    }
    startWaiters();
  }

  /// Starts waiting work while there are slots for it. Only one thread does so at a time, which
  /// keeps the order, and avoids recursion when work completes immediately.
  private void startWaiters() {
    for (Waiter<?> next = next(false); next != null; next = next(true)) {
      next.begin();
    }
  }

  private synchronized @Nullable Waiter<?> next(boolean isStartingThread) {
    if (starting && !isStartingThread) {
      return null;
    }
    starting = false;
    if (used < slots) {
      for (CallerQueue queue : queues.values()) {
        Waiter<?> first = queue.waiters.getFirst();
        if (hasSlotFor(first.caller)) {
          dequeue(first, queue);
          moveToEnd(first.caller);
          count(first.caller, first.weight);
          starting = true;
          return first;
        }
      }
    }
    return null;
  }

  private boolean hasSlotFor(CallerId caller) {
    return (held == null ? 0 : held.getOrDefault(caller, 0L)) < slots - used;
  }

  private void count(CallerId caller, long weight) {
    used += weight;
    if (held != null) {
      held.merge(caller, weight, (before, more) -> before + more == 0 ? null : before + more);
    }
  }

  private void enqueue(Waiter<?> waiter, boolean soon) {
    CallerQueue queue = queues.computeIfAbsent(waiter.caller, _ -> new CallerQueue());
    queue.hadBacklog |= !queue.waiters.isEmpty();
    queue.waiters.add(waiter);
    if (soon) {
      Waiter<?> oldest = queue.waiters.getFirst();
      queue.waiters.addFirst(waiter);
      queue.waiters.addFirst(oldest);
    }
    waiting++;
    if (waiter.bytes > 0) {
      waiter.timeout = limits.timers().after(limits.maxWait(), () -> expire(waiter));
    }
  }

  private void dequeue(Waiter<?> waiter, CallerQueue queue) {
    Invariant.check(queue.waiters.remove(waiter), "work leaves its queue twice");
    waiting--;
    if (queue.waiters.isEmpty()) {
      queues.remove(waiter.caller);
    }
    Invariant.check(queues.isEmpty() == (waiting == 0), "miscounted the waiting work");
    limits.memory().release(waiter.caller, waiter.bytes);
    waiter.timeout.cancel();
  }

  private void moveToEnd(CallerId caller) {
    CallerQueue queue = queues.get(caller);
    if (queue != null) {
      queues.putLast(caller, queue);
    }
  }

  private void expire(Waiter<?> waiter) {
    boolean heavy;
    synchronized (this) {
      CallerQueue queue = queues.get(waiter.caller);
      if (queue == null || !queue.waiters.contains(waiter)) {
        return; // it has just been started
      }
      heavy = queue.hadBacklog && isHeavy(waiter.caller);
      dequeue(waiter, queue);
    }
    waiter.result.completeExceptionally(limits.refusal().of(heavy));
  }

  /// Whether the caller's queue is at least as long as the average one.
  private boolean isHeavy(CallerId caller) {
    CallerQueue queue = queues.get(caller);
    return queue != null && (long) queue.waiters.size() * queues.size() >= waiting;
  }

  private static final class CallerQueue {
    final SequencedSet<Waiter<?>> waiters = new LinkedHashSet<>();
    boolean hadBacklog;
  }

  private final class Waiter<T extends @Nullable Object> {
    final CallerId caller;
    final long weight;
    final long bytes;
    final Supplier<CompletableFuture<T>> work;
    final CompletableFuture<T> result = new CompletableFuture<>();
    Timers.Scheduled timeout = () -> {};

    Waiter(CallerId caller, long weight, long bytes, Supplier<CompletableFuture<T>> work) {
      this.caller = caller;
      this.weight = weight;
      this.bytes = bytes;
      this.work = work;
    }

    void begin() {
      var _ =
          start(caller, weight, work)
              .whenComplete((value, failure) -> {
                if (failure == null) {
                  result.complete(value);
                } else {
                  result.completeExceptionally(failure);
                }
              });
    }
  }
}
