package org.consulkv.limits.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.limits.caller.CallerId;

/// Counts the memory of one response in the [OutputBudget] while it is built. Otherwise each thread
/// could build one of the greatest length, and the number of threads does not depend on the heap.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class GrowingOutput {
  /// A response that needs no more is neither counted nor refused. Longer ones are counted in steps
  /// of this size, so that they take the budget's lock only a few times.
  public static final int SHORT_BYTES = 256 << 10;

  private final CallerId caller;
  private final List<OutputBudget.Charge> charges = new ArrayList<>(0);
  private long chargedBytes;
  private boolean ended;

  public GrowingOutput(CallerId caller) {
    this.caller = caller;
  }

  /// Counts the memory that the response is about to use in total.
  ///
  /// @return false if there is no room for it, or the response is no longer needed
  public synchronized boolean growTo(long bytes) {
    if (bytes <= Math.max(SHORT_BYTES, chargedBytes)) {
      return true;
    }
    long step = Math.max(bytes - chargedBytes, SHORT_BYTES);
    Optional<OutputBudget.Charge> charge =
        ended ? Optional.empty() : OutputBudget.PROCESS.tryCharge(caller, step);
    if (charge.isPresent()) {
      charges.add(charge.get());
      chargedBytes += step;
    }
    return charge.isPresent();
  }

  /// Releases the memory. Further calls have no effect.
  public synchronized void end() {
    ended = true;
    charges.forEach(OutputBudget.Charge::end);
    charges.clear();
  }
}
