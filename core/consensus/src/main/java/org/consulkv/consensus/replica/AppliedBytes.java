package org.consulkv.consensus.replica;

import java.util.ArrayDeque;

/// Sizes of the entries in the log, recorded once per megabyte, to find how far back a given number
/// of bytes reaches.
///
/// Threading: guarded by its own lock.
public final class AppliedBytes {
  private static final long MARK_INTERVAL_BYTES = 1 << 20;

  /// @param index of an entry
  /// @param total bytes of all entries up to and including it
  private record Mark(long index, long total) {}

  private final ArrayDeque<Mark> marks = new ArrayDeque<>();
  private long total;

  synchronized void add(long index, long bytes) {
    total += bytes;
    Mark last = marks.peekLast();
    if (last == null || total - last.total() >= MARK_INTERVAL_BYTES) {
      marks.add(new Mark(index, total));
    }
  }

  /// Forgets the entries that the log has dropped.
  synchronized void truncate(long firstIndex) {
    marks.removeIf(mark -> mark.index() < firstIndex);
  }

  /// Bytes of all entries applied since this process started.
  synchronized long total() {
    return total;
  }

  /// Returns the index of the last entry that is followed by about `bytes` bytes of entries; -1 if
  /// the entries in the log that this process has applied do not reach that far back.
  synchronized long indexBefore(long bytes) {
    long index = -1;
    for (Mark mark : marks) {
      if (total - mark.total() < bytes) {
        break;
      }
      index = mark.index();
    }
    return index;
  }
}
