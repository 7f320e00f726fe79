package org.consulkv.server.memory;

import org.consulkv.ports.OutputBudget;
import org.consulkv.state.Change;

/// Reports replaced rows to the [OutputBudget] if they are older than a response that is being
/// streamed: its snapshot keeps them in memory, although the state no longer contains them.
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

  public void changed(Change change) {
    long stream = budget.newestStream();
    if (stream == 0) {
      return;
    }
    if (stream != knownStream) {
      knownStream = stream;
      firstUnseenIndex = change.index();
    }
    if (change.previousIndex() < firstUnseenIndex) {
      budget.replaced(change.retainedBytes());
    }
  }
}
