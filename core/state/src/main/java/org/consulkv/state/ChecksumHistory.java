package org.consulkv.state;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.locks.ReentrantLock;

/// The most recent checksums of the state, one for each log entry. Servers that have applied
/// different numbers of entries use it to compare their states at an index that both have reached.
///
/// Threading: thread-safe; guarded by its own lock.
public final class ChecksumHistory {
  private static final int SIZE = 4096;

  private final long[] indexes = new long[SIZE];
  private final long[] values = new long[SIZE];
  private final ReentrantLock lock = new ReentrantLock();

  /// Number of checksums that were ever added; the newest one is at `(added - 1) % SIZE`.
  private long added;

  ChecksumHistory() {}

  void add(long index, long value) {
    lock.lock();
    try {
      int slot = (int) (added % SIZE);
      indexes[slot] = index;
      values[slot] = value;
      added++;
    } finally {
      lock.unlock();
    }
  }

  /// Removes all checksums after the state was replaced: its index may have decreased.
  void clear() {
    lock.lock();
    try {
      added = 0;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the checksum at this index; empty if no log entry ended there, or if it was
  /// overwritten.
  public OptionalLong at(long index) {
    lock.lock();
    try {
      long low = Math.max(0, added - SIZE);
      long high = added - 1;
      while (low <= high) {
        long middle = (low + high) >>> 1;
        int slot = (int) (middle % SIZE);
        if (indexes[slot] == index) {
          return OptionalLong.of(values[slot]);
        }
        if (indexes[slot] < index) {
          low = middle + 1;
        } else {
          high = middle - 1;
        }
      }
      return OptionalLong.empty();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the newest checksum and older ones at doubling distances, so that another server that
  /// is slightly ahead or behind finds one of them in its own history.
  public List<Checksum> sample() {
    lock.lock();
    try {
      List<Checksum> sample = new ArrayList<>();
      for (long back = 1; back <= Math.min(added, SIZE); back *= 2) {
        int slot = (int) ((added - back) % SIZE);
        sample.add(new Checksum(indexes[slot], values[slot]));
      }
      return sample;
    } finally {
      lock.unlock();
    }
  }
}
