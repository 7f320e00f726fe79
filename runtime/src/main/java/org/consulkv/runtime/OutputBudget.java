package org.consulkv.runtime;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// Limits the memory of responses that have not been sent completely.
///
/// Above the limit, responses whose client has stalled are closed, and long queries wait. At twice
/// the limit, further long responses are refused. Those that cannot be refused, because they were
/// built already or report a write, displace the ones that have waited longest.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class OutputBudget {
  /// Output of all agents in this process, which share one heap.
  public static final OutputBudget PROCESS =
      new OutputBudget(HeapShare.OUTPUT.bytes(), new SystemClock());

  /// A client that has taken nothing for this long counts as stalled.
  static final Duration STALLED = Duration.ofSeconds(1);

  private static final long POLL_MILLIS = 100;
  private static final Duration MAX_WAIT = STALLED.multipliedBy(2);

  private final long limitBytes;
  private final Clock clock;

  /// The responses that wait for their client, the one that has waited longest first.
  private final SequencedSet<Charge> waiting = new LinkedHashSet<>();

  private final IdentityHashMap<Object, Integer> sharers = new IdentityHashMap<>();
  private long heldBytes;

  public OutputBudget(long limitBytes, Clock clock) {
    this.limitBytes = limitBytes;
    this.clock = clock;
  }

  /// Memory that several responses may refer to. It counts once.
  ///
  /// @param owner compared by identity; always has the same `bytes`
  public record Shared(Object owner, long bytes) {
    public static final Shared NONE = new Shared(new Object(), 0);
  }

  public synchronized long heldBytes() {
    return heldBytes;
  }

  /// Whether another long response may begin.
  public synchronized boolean hasRoom() {
    closeStalled();
    return heldBytes < 2 * limitBytes;
  }

  /// Blocks while the limit is exceeded, for at most two seconds.
  public synchronized void awaitRoom() throws InterruptedException {
    closeStalled();
    long deadlineNanos = clock.nanos() + MAX_WAIT.toNanos();
    while (heldBytes > limitBytes && clock.nanos() - deadlineNanos < 0) {
      wait(POLL_MILLIS);
      closeStalled();
    }
  }

  /// Counts a response until [Charge#end].
  public synchronized Charge charge(long ownBytes, Shared shared) {
    heldBytes +=
        ownBytes + (sharers.merge(shared.owner(), 1, Integer::sum) == 1 ? shared.bytes() : 0);
    closeStalled();
    return new Charge(ownBytes, shared);
  }

  private void closeStalled() {
    while (heldBytes > limitBytes && !waiting.isEmpty()) {
      Charge oldest = waiting.getFirst();
      if (heldBytes <= 3 * limitBytes && clock.nanos() - oldest.sinceNanos < STALLED.toNanos()) {
        return;
      }
      oldest.end();
      oldest.close.run();
    }
  }

  /// The memory of one response.
  ///
  /// Threading: guarded by the budget.
  public final class Charge {
    private final long ownBytes;
    private Shared shared;
    private Runnable close = () -> {};
    private long sinceNanos;
    private boolean ended;

    private Charge(long ownBytes, Shared shared) {
      this.ownBytes = ownBytes;
      this.shared = shared;
    }

    /// Reports that the response waits for its client, so that it may be closed.
    ///
    /// @param closer frees the memory soon. It runs on any thread while the budget is locked, and
    ///   never after [#endWait].
    public void beginWait(Runnable closer) {
      synchronized (OutputBudget.this) {
        if (!ended && waiting.add(this)) {
          close = closer;
          sinceNanos = clock.nanos();
        }
      }
    }

    /// Returns false if the response was closed.
    public boolean endWait() {
      synchronized (OutputBudget.this) {
        waiting.remove(this);
        return !ended;
      }
    }

    /// Removes the response from the budget. Further calls have no effect.
    public void end() {
      synchronized (OutputBudget.this) {
        if (!ended) {
          ended = true;
          waiting.remove(this);
          boolean last = sharers.compute(shared.owner(), (_, count) -> oneLess(count)) == null;
          heldBytes -= ownBytes + (last ? shared.bytes() : 0);
          shared = Shared.NONE;
          if (heldBytes <= limitBytes) {
            OutputBudget.this.notifyAll();
          }
        }
      }
    }

    private static @Nullable Integer oneLess(@Nullable Integer count) {
      return count == null || count == 1 ? null : count - 1;
    }
  }
}
