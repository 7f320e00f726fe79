package org.consulkv.state;

import java.util.ArrayList;
import java.util.Comparator;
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

  private long generation;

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
      generation++;
    } finally {
      lock.unlock();
    }
  }

  /// Counts how often the state was replaced. A new state may have another checksum at the same
  /// index.
  public long generation() {
    lock.lock();
    try {
      return generation;
    } finally {
      lock.unlock();
    }
  }

  /// Returns the checksum at this index; empty if no log entry ended there, or if it was
  /// overwritten.
  public OptionalLong at(long index) {
    lock.lock();
    try {
      int slot = latestUpTo(index);
      return slot >= 0 && indexes[slot] == index
          ? OptionalLong.of(values[slot])
          : OptionalLong.empty();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the slot of the latest checksum at or before the index; -1 if there is none.
  private int latestUpTo(long index) {
    long oldest = Math.max(0, added - SIZE);
    long low = oldest;
    long high = added - 1;
    while (low <= high) {
      long middle = (low + high) >>> 1;
      if (indexes[(int) (middle % SIZE)] <= index) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return high < oldest ? -1 : (int) (high % SIZE);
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

  /// Returns [#sample] and the latest checksum up to the last multiple of each power of two, the
  /// newest first. Servers that have applied different numbers of entries choose the same
  /// multiples, so the samples of several servers usually have an index in common.
  public List<Checksum> alignedSample() {
    lock.lock();
    try {
      List<Checksum> sample = new ArrayList<>(sample());
      long newest = sample.isEmpty() ? 0 : sample.getFirst().index();
      for (long multiple = newest; multiple > 0; multiple -= Long.lowestOneBit(multiple)) {
        int slot = latestUpTo(multiple);
        if (slot >= 0) {
          sample.add(new Checksum(indexes[slot], values[slot]));
        }
      }
      return sample.stream()
          .distinct()
          .sorted(Comparator.comparingLong(Checksum::index).reversed())
          .toList();
    } finally {
      lock.unlock();
    }
  }
}
