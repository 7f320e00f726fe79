package org.consulkv.limits.memory;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.SystemClock;
import org.jspecify.annotations.Nullable;

/// Limits the memory of responses that have not been sent completely (ADR 0320). Slow clients can
/// hold any amount together, and the size of a response is often known only after it was built. So
/// the budget reacts in stages to the total:
///
/// - Above the limit, responses that have waited a second for their client are closed. Long queries
///   wait in [#awaitRoom] if the shared results and bodies alone exceed the limit.
/// - At twice the limit, further long responses are refused.
/// - Above three times the limit, waiting responses are closed without that second, the longest
///   waiting first. This makes room for those that cannot be refused, because they were built
///   already or report a write.
///
/// While a caller holds more than an eighth of the limit, the other known callers that do not are
/// _bystanders_. They are refused and closed only at three times the limit, and after all others.
///
/// A [Charge] is active, waiting for its client (from [Charge#beginWait] to [Charge#endWait]), or
/// ended. The budget closes a response by ending its charge. If it is waiting, its close action
/// runs. Otherwise the writer finds out at its next wait, so it is never interrupted while it uses
/// its buffers.
///
/// Invariants:
///
/// - The total is the own bytes of all charges that have not ended, plus each of their [Shared]
///   once. Shared memory counts for its first caller until its last user ends.
/// - After each new charge, the total is at most three times the limit, or no response is waiting.
/// - `waiting` is ordered by age. Neither it nor `streams` holds a charge that has ended.
///
/// There is no timer. Only a new charge raises the total, and it closes responses under the same
/// monitor, so a stalled client keeps its memory only until another response needs it.
///
/// A streamed response also keeps the rows that the state has replaced since it was read. Those
/// have a limit of their own, and [ReplacedRows] says which stream to close for it.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class OutputBudget {
  /// Output of all agents in this process, which share one heap.
  public static final OutputBudget PROCESS =
      new OutputBudget(
          HeapShare.OUTPUT.bytes(), MemoryPlan.PROCESS::replacedRowsBytes, new SystemClock());

  /// The longest encoded response that clients share. Longer ones are encoded for each client.
  public static final long MAX_SHARED_BYTES = Math.min(HeapShare.OUTPUT.bytes() / 8, 8L << 20);

  /// A client that has read nothing for this long counts as stalled.
  static final Duration STALLED = Duration.ofSeconds(1);

  private static final int BYSTANDER_PART = 8;
  private static final long POLL_MILLIS = 100;
  private static final Duration MAX_WAIT = Durations.multiply(STALLED, 2);

  private final long limitBytes;
  private final Clock clock;

  /// The responses that wait for their client, the one that has waited longest first.
  private final SequencedSet<Charge> waiting = new LinkedHashSet<>();

  private final IdentityHashMap<Object, Sharers> sharers = new IdentityHashMap<>();

  /// Shared memory counts for the caller whose response has referred to it first.
  private final Account held;

  private long sharedBytes;

  private final ReplacedRows<Charge> streams;

  /// Read without the lock, and raised without it while there is no stream.
  private final AtomicLong stateMark = new AtomicLong();

  private long startedStreams;
  private volatile long newestStream;

  /// @param replacedLimitBytes as [MemoryPlan#replacedRowsBytes]
  public OutputBudget(long limitBytes, LongUnaryOperator replacedLimitBytes, Clock clock) {
    held = new Account(limitBytes);
    streams = new ReplacedRows<>(replacedLimitBytes);
    this.limitBytes = limitBytes;
    this.clock = clock;
  }

  /// Memory that several responses may refer to. It counts once.
  ///
  /// @param owner compared by identity; always has the same `bytes`
  /// @param stateMark the [OutputBudget#stateMark] before the state was read, if `owner` refers to
  ///   its rows
  public record Shared(Object owner, long bytes, long stateMark) {
    /// The mark of memory that refers to no rows of a server's state.
    public static final long NO_STATE = Long.MAX_VALUE;

    public static final Shared NONE = new Shared(new Object(), 0);

    public Shared(Object owner, long bytes) {
      this(owner, bytes, NO_STATE);
    }

    /// A version of the state, without any other memory.
    public static Shared ofState(long stateMark) {
      return new Shared(NONE.owner, 0, stateMark);
    }
  }

  private static final class Sharers {
    final CallerId payer;
    int count;

    Sharers(CallerId payer) {
      this.payer = payer;
    }
  }

  public long heldBytes() {
    return held.usedBytes();
  }

  /// Whether another long response to this caller may begin.
  public synchronized boolean hasRoom(CallerId caller) {
    closeStalled();
    return heldBytes() < 2 * limitBytes || spares(caller);
  }

  /// Whether the caller is a bystander, and the total is at most three times the limit.
  public synchronized boolean spares(CallerId caller) {
    return heldBytes() <= 3 * limitBytes && isLight(caller) && hasHeavyCaller();
  }

  /// Whether the caller holds little enough to be a bystander. [CallerId#SYSTEM] never is one,
  /// because it stands for all responses whose caller is unknown.
  private boolean isLight(CallerId caller) {
    return caller.kind() != CallerId.Kind.SYSTEM && !isHeavy(caller);
  }

  private boolean isHeavy(CallerId caller) {
    return held.usedBytes(caller) > limitBytes / BYSTANDER_PART;
  }

  private boolean hasHeavyCaller() {
    return isHeavy(CallerId.SYSTEM) || held.heaviest().filter(this::isHeavy).isPresent();
  }

  /// Whether the limit is exceeded, so that responses should avoid copies.
  public boolean isExceeded() {
    return held.isExceeded();
  }

  /// Blocks while the results and bodies of responses alone exceed the limit, for at most two
  /// seconds.
  ///
  /// @param givesUp ends the wait early; must not block
  public synchronized void awaitRoom(BooleanSupplier givesUp) {
    closeStalled();
    long deadlineNanos = clock.nanos() + MAX_WAIT.toNanos();
    while (sharedBytes > limitBytes
        && clock.nanos() - deadlineNanos < 0
        && !givesUp.getAsBoolean()) {
      try {
        wait(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
      closeStalled();
    }
  }

  /// As [#charge(CallerId, long, Shared)], for a response whose caller is unknown.
  public Charge charge(long ownBytes, Shared shared) {
    return charge(CallerId.SYSTEM, ownBytes, shared);
  }

  /// Counts a response until [Charge#end].
  public synchronized Charge charge(CallerId caller, long ownBytes, Shared shared) {
    Sharers users = sharers.computeIfAbsent(shared.owner(), _ -> new Sharers(caller));
    users.count++;
    long added = users.count == 1 ? shared.bytes() : 0;
    sharedBytes += added;
    held.add(caller, ownBytes + added);
    closeStalled();
    return new Charge(caller, ownBytes, shared);
  }

  /// Counts memory that a response needs while it is built, unless it would exceed what long
  /// responses to this caller may use.
  public synchronized Optional<Charge> tryCharge(CallerId caller, long bytes) {
    closeStalled();
    return heldBytes() + bytes <= (spares(caller) ? 3 : 2) * limitBytes
        ? Optional.of(charge(caller, bytes, Shared.NONE))
        : Optional.empty();
  }

  /// Counts a response that is written from a snapshot of the state.
  public synchronized Charge chargeStream(CallerId caller, long ownBytes, Shared shared) {
    Charge charge = charge(caller, ownBytes, shared);
    streams.begin(charge, shared.stateMark(), stateMark());
    startedStreams++;
    newestStream = startedStreams;
    closeForReplacedRows();
    return charge;
  }

  /// The bytes of all rows that were replaced so far. Take it before reading the state for a
  /// response that may be streamed, because rows can be replaced before its stream begins.
  public long stateMark() {
    return stateMark.get();
  }

  /// A number that changes whenever a stream begins; 0 while there is none.
  public long newestStream() {
    return newestStream;
  }

  /// Counts a change of the state. Also call it for one that only adds rows, because that takes
  /// memory which the streams have borrowed.
  ///
  /// @param bytes of the rows that it has replaced
  /// @param isPinned whether an open stream may refer to them
  public void replaced(long bytes, boolean isPinned) {
    stateMark.addAndGet(bytes);
    if (newestStream != 0) {
      synchronized (this) {
        streams.pin(isPinned ? bytes : 0);
        closeForReplacedRows();
      }
    }
  }

  /// Like [#replaced], for pinned rows whose size is known only later. The returned consumer takes
  /// it, and counts it for the streams of the states before this call.
  public LongConsumer replacedNow() {
    long mark = stateMark.incrementAndGet(); // separates the states before and after
    return bytes -> {
      synchronized (this) {
        long measuredMark = stateMark.addAndGet(bytes);
        streams.pinForStreamsBefore(mark, bytes);
        closeForReplacedRows();
        // The state still counts these rows as its own, so the next change checks the limit.
        streams.extendGapsAround(mark, measuredMark);
      }
    };
  }

  private void closeForReplacedRows() {
    while (streams.isExceeded()) {
      streams.oldest().close();
    }
  }

  private void closeStalled() {
    while (isExceeded() && !waiting.isEmpty()) {
      Charge oldest = oldestExceptBystanders();
      if (heldBytes() > 3 * limitBytes) {
        (oldest == null ? waiting.getFirst() : oldest).close();
      } else if (oldest != null && clock.nanos() - oldest.sinceNanos >= STALLED.toNanos()) {
        oldest.close();
      } else {
        return;
      }
    }
  }

  private @Nullable Charge oldestExceptBystanders() {
    if (!isLight(waiting.getFirst().caller) || !hasHeavyCaller()) {
      return waiting.getFirst();
    }
    for (Charge charge : waiting) {
      if (!isLight(charge.caller)) {
        return charge;
      }
    }
    return null;
  }

  /// The memory of one response.
  ///
  /// Threading: guarded by the budget.
  public final class Charge {
    private final CallerId caller;
    private final long ownBytes;
    private Shared shared;
    private Runnable closer = () -> {};
    private long sinceNanos;
    private boolean ended;

    private Charge(CallerId caller, long ownBytes, Shared shared) {
      this.caller = caller;
      this.ownBytes = ownBytes;
      this.shared = shared;
    }

    /// Reports that the response waits for its client, so that it may be closed.
    ///
    /// @param action frees the memory soon. It runs on any thread while the budget is locked, and
    ///   never after [#endWait].
    /// @return false if the response was closed
    public boolean beginWait(Runnable action) {
      synchronized (OutputBudget.this) {
        if (!ended && waiting.add(this)) {
          closer = action;
          sinceNanos = clock.nanos();
        }
        return !ended;
      }
    }

    /// Returns false if the response was closed.
    public boolean endWait() {
      synchronized (OutputBudget.this) {
        waiting.remove(this);
        return !ended;
      }
    }

    /// Ends the charge, and runs the close action if the response is waiting. Otherwise its next
    /// [#beginWait] returns false.
    private void close() {
      Invariant.check(!ended, "a charge that has ended is still listed");
      boolean waits = waiting.contains(this);
      end();
      if (waits) {
        closer.run();
      }
    }

    /// Removes the response from the budget. Further calls have no effect.
    public void end() {
      synchronized (OutputBudget.this) {
        if (!ended) {
          ended = true;
          waiting.remove(this);
          if (streams.end(this) && streams.isEmpty()) {
            newestStream = 0;
          }
          long freed = leave(shared);
          sharedBytes -= freed;
          held.release(caller, ownBytes);
          shared = Shared.NONE;
          if (freed > 0) {
            OutputBudget.this.notifyAll();
          }
        }
      }
    }

    /// Returns the bytes that have become free.
    private long leave(Shared memory) {
      Sharers users = Objects.requireNonNull(sharers.get(memory.owner()));
      users.count--;
      if (users.count > 0) {
        return 0;
      }
      sharers.remove(memory.owner());
      held.release(users.payer, memory.bytes());
      return memory.bytes();
    }
  }
}
