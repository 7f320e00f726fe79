package org.consulkv.state.kv;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Change;
import org.jspecify.annotations.Nullable;

/// The most recent changes of the key-value table, in order, from which streams are served. When a
/// limit is reached, the oldest ones are dropped.
///
/// Threading: guarded by its own lock, which readers hold only to copy references.
public final class ChangeLog {
  /// Retained changes prolong garbage collections, so a log that was never read keeps fewer.
  private static final int UNREAD_LIMIT = 4096;

  private final int limit;
  private final long limitBytes;
  private @Nullable Change[] ring;
  private int oldest;
  private int size;
  private long bytes;

  /// All changes with a greater index are in the log.
  private long completeAfter;

  /// @param limit maximum number of changes
  /// @param limitBytes maximum memory for the previous rows of these changes, approximately
  public ChangeLog(int limit, long limitBytes) {
    this.limit = limit;
    this.limitBytes = limitBytes;
    ring = new Change[Math.min(limit, UNREAD_LIMIT)];
  }

  /// Returns all changes after the index, in order; empty if some of them were dropped already.
  public synchronized Optional<List<Change>> since(long index) {
    if (ring.length < limit) {
      ring = copy(0, limit);
      oldest = 0;
    }
    if (index < completeAfter) {
      return Optional.empty();
    }
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (at(middle).index() <= index) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return Optional.of(Arrays.asList(copy(low, size - low)));
  }

  private Change at(int position) {
    return Objects.requireNonNull(ring[(oldest + position) % ring.length]);
  }

  /// Copies the changes from a position on to the start of a new array.
  private Change[] copy(int position, int length) {
    Change[] copied = new Change[length];
    int start = (oldest + position) % ring.length;
    int beforeWrap = Math.min(size - position, ring.length - start);
    System.arraycopy(ring, start, copied, 0, beforeWrap);
    System.arraycopy(ring, 0, copied, beforeWrap, size - position - beforeWrap);
    return copied;
  }

  public synchronized void append(Change change, long retainedBytes) {
    if (size == ring.length) {
      dropOldest();
    }
    ring[(oldest + size++) % ring.length] = change;
    bytes += retainedBytes;
    while (bytes > limitBytes) {
      dropOldest();
    }
  }

  private void dropOldest() {
    Change dropped = at(0);
    ring[oldest] = null;
    oldest = (oldest + 1) % ring.length;
    size--;
    bytes -= dropped.retainedBytes();
    completeAfter = Math.max(completeAfter, dropped.index());
  }

  /// Drops the changes of a key up to an index, and all earlier changes, because the log has no
  /// gaps.
  public synchronized void purge(Bytes key, long index) {
    int end = size;
    while (end > 0 && (at(end - 1).index() > index || !at(end - 1).key().equals(key))) {
      end--;
    }
    for (int i = 0; i < end; i++) {
      dropOldest();
    }
  }

  /// Drops all changes after the whole state was replaced. The log begins at this index.
  public synchronized void restart(long index) {
    Arrays.fill(ring, null);
    size = 0;
    bytes = 0;
    completeAfter = index;
  }
}
