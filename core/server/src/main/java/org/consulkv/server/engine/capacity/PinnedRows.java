package org.consulkv.server.engine.capacity;

import java.util.function.LongConsumer;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.state.Change;
import org.consulkv.state.RemovedTree;

/// Reports replaced rows to the [OutputBudget]. Those that are older than a response that is being
/// streamed are pinned: its snapshot keeps them in memory, although the state no longer has them.
///
/// Threading: confined to the apply thread.
public final class PinnedRows {
  private final OutputBudget budget;
  private long knownStream;

  /// The index of the first change after the newest stream began.
  private long firstUnseenIndex;

  public PinnedRows(OutputBudget budget) {
    this.budget = budget;
  }

  /// Counts all rows of a large tree, whatever their age.
  public void removed(RemovedTree<?> tree) {
    LongConsumer replaced = budget.replacedNow();
    tree.onMeasured(totals -> replaced.accept(totals.bytes()));
  }

  /// Counts all rows of a state that a restore has replaced.
  public void replaced(long stateBytes) {
    budget.replaced(stateBytes, true);
  }

  public void changed(Change change) {
    long stream = budget.newestStream();
    if (stream != knownStream) {
      knownStream = stream;
      firstUnseenIndex = change.index();
    }
    budget.replaced(change.retainedBytes(), change.previousIndex() < firstUnseenIndex);
  }
}
