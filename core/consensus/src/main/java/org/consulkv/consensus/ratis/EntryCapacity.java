package org.consulkv.consensus.ratis;

import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.consensus.config.LogLimits;

/// The length of the longest entry that the next Ratis server can read, write and send.
///
/// Ratis has one limit for all three, which is fixed while it runs, and allocates a buffer of that
/// size. The configuration of this server cannot be that limit: the files may be from a time when
/// it was higher, and the leader may have a higher one. A buffer for the highest possible limit
/// would waste memory on almost all servers. So the capacity starts with what this server may
/// propose, and grows in two cases:
///
/// - Before Ratis starts, to the longest entry in the files.
/// - When the leader sends a longer entry. The follower refuses the request and restarts Ratis, and
///   the leader sends the entry again.
///
/// Threading: thread-safe.
public final class EntryCapacity {
  private static final int MIB = 1 << 20;

  /// Covers the length and the checksum with which an entry is stored.
  private static final int FRAME_BYTES = 16;

  private final AtomicInteger bytes;

  public EntryCapacity(LogLimits limits) {
    bytes = new AtomicInteger(RatisSettings.entryBytes(limits));
  }

  public int bytes() {
    return bytes.get();
  }

  /// Makes room for an entry. Rounds up, so that a slightly longer one needs no further restart.
  public void include(int entryBytes) {
    var _ =
        bytes.updateAndGet(capacity ->
            fits(entryBytes, capacity)
                ? capacity
                : Math.ceilDiv(entryBytes + FRAME_BYTES, MIB) * MIB);
  }

  static boolean fits(int entryBytes, int capacity) {
    return entryBytes <= capacity - FRAME_BYTES;
  }
}
