package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;

/// Refuses commands shortly before the disk is full, and so reserves space for the other writes of
/// Ratis: a failed write would close the log.
///
/// Threading: thread-safe.
public final class DiskSpaceGuard {
  /// Reserved for Ratis: preallocated segments, and the files with its term and its configuration.
  static final long RESERVED_BYTES = 2L * LogSegment.PREALLOCATED_BYTES;

  /// With so much space, and for so long after a measurement, entries need none of their own.
  private static final long AMPLE_BYTES = 1L << 30;

  private static final long TRUSTED_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Path directory;
  private final FreeSpace freeSpace;
  private volatile long lastFreeBytes = Long.MAX_VALUE;

  private final long trustedNanos;
  private volatile long measuredNanos;
  private final AtomicLong bytesSinceMeasured = new AtomicLong();

  /// Number of free bytes on a disk.
  public interface FreeSpace {
    long bytes() throws IOException;
  }

  /// Creates a guard that measures for each entry.
  public DiskSpaceGuard(Path directory, FreeSpace freeSpace) {
    this(directory, freeSpace, 0);
  }

  DiskSpaceGuard(Path directory, FreeSpace freeSpace, long trustedNanos) {
    this.trustedNanos = trustedNanos;
    measuredNanos = System.nanoTime() - trustedNanos;
    this.directory = directory;
    this.freeSpace = freeSpace;
  }

  /// @param directory an existing directory on the disk
  public static DiskSpaceGuard of(Path directory) throws IOException {
    FileStore store = Files.getFileStore(directory);
    return new DiskSpaceGuard(directory, store::getUsableSpace, TRUSTED_NANOS);
  }

  /// @throws LogException with [Reason#STORAGE] if it cannot be determined
  public long freeBytes() {
    try {
      long free = freeSpace.bytes();
      lastFreeBytes = free;
      bytesSinceMeasured.set(0);
      measuredNanos = System.nanoTime();
      return free;
    } catch (IOException e) {
      throw new LogException(
          Reason.STORAGE, "cannot determine the free disk space of " + directory, e);
    }
  }

  /// The last result of [#freeBytes]. Does not use the disk.
  public long lastFreeBytes() {
    return lastFreeBytes;
  }

  /// As [#require], but trusts a recent measurement of ample space.
  public void reserveEntry(long bytes) {
    if (System.nanoTime() - measuredNanos >= trustedNanos
        || lastFreeBytes - bytesSinceMeasured.addAndGet(bytes) < AMPLE_BYTES) {
      require(bytes);
    }
  }

  /// @throws LogException with [Reason#STORAGE] if writing `bytes` would leave less than
  ///   [#RESERVED_BYTES]
  public void require(long bytes) {
    long free = freeBytes();
    long needed = bytes + RESERVED_BYTES;
    if (free < needed) {
      throw new LogException(
          Reason.STORAGE,
          String.format(
              Locale.ROOT,
              "no space left in %s: %d bytes are free and %d are needed",
              directory,
              free,
              needed));
    }
  }
}
