package org.consulkv.limits.memory;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.consulkv.base.time.Durations;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.consulkv.ports.SystemClock;
import org.jspecify.annotations.Nullable;

/// Limits the memory of responses that have not been sent completely.
///
/// Above the limit, responses whose client has stalled are closed, and long queries wait. At twice
/// the limit, further long responses are refused. Those that cannot be refused, because they were
/// built already or report a write, displace the ones that have waited longest.
///
/// While a caller holds more than an eighth of the limit, those that hold less are bystanders. They
/// are refused and closed only at three times the limit, and after all others.
///
/// A streamed response also keeps rows in memory that are replaced while it is sent. When these
/// exceed their own limit, the oldest streams are closed.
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

  private final LongSupplier replacedLimitBytes;
  private long sharedBytes;

  /// The streamed responses, the oldest first, each with the `replacedBytes` at its start.
  private final SequencedMap<Charge, Long> streams = new LinkedHashMap<>();

  private long replacedBytes;
  private long startedStreams;
  private volatile long newestStream;

  public OutputBudget(long limitBytes, LongSupplier replacedLimitBytes, Clock clock) {
    held = new Account(limitBytes);
    this.replacedLimitBytes = replacedLimitBytes;
    this.limitBytes = limitBytes;
    this.clock = clock;
  }

  /// Memory that several responses may refer to. It counts once.
  ///
  /// @param owner compared by identity; always has the same `bytes`
  public record Shared(Object owner, long bytes) {
    public static final Shared NONE = new Shared(new Object(), 0);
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

  /// Whether the caller is a bystander, and there is still room for those.
  public synchronized boolean spares(CallerId caller) {
    return heldBytes() <= 3 * limitBytes && isLight(caller) && hasHeavyCaller();
  }

  /// [CallerId#SYSTEM] stands for all responses whose caller is unknown, so it is never spared.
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
    streams.put(charge, replacedBytes);
    startedStreams++;
    newestStream = startedStreams;
    return charge;
  }

  /// A number that changes whenever a stream begins; 0 while there is none.
  public long newestStream() {
    return newestStream;
  }

  /// Counts a row that was replaced in the state, and that a stream may still refer to.
  public synchronized void replaced(long bytes) {
    replacedBytes += bytes;
    while (!streams.isEmpty()
        && replacedBytes - streams.firstEntry().getValue() > replacedLimitBytes.getAsLong()) {
      streams.firstEntry().getKey().close();
    }
  }

  /// Like [#replaced], for rows whose size is known only later. The returned consumer takes it, and
  /// counts it for the streams that are open now.
  public synchronized LongConsumer replacedNow() {
    List<Charge> open = List.copyOf(streams.keySet());
    return bytes -> {
      synchronized (this) {
        open.forEach(stream -> streams.computeIfPresent(stream, (_, start) -> start - bytes));
        replaced(0);
      }
    };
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

    /// A response that is not waiting is closed at its next [#beginWait].
    private void close() {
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
          if (streams.remove(this) != null && streams.isEmpty()) {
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
