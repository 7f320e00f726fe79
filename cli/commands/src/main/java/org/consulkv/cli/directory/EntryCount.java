package org.consulkv.cli.directory;

import org.consulkv.directory.ValueBudget;

/// Counts the entries of one file while it is parsed. Those that do not fit into the heap are only
/// counted, so that a file above the limit gets the same error with any heap.
///
/// Threading: confined to one thread.
final class EntryCount {
  private final long fitting = ValueBudget.maxEntries();
  private int entries;
  private int lastFittingLine = 1;

  /// Counts an entry, and returns whether the parser may keep it.
  boolean add(int line) {
    if (++entries > Node.MAX_PER_FILE) {
      throw MalformedFile.tooLong(line);
    }
    if (allFit()) {
      lastFittingLine = line;
    }
    return allFit();
  }

  private boolean allFit() {
    return entries <= fitting;
  }

  void requireAllFit() {
    if (!allFit()) {
      throw new MalformedFile(lastFittingLine, ValueBudget.refusal());
    }
  }
}
