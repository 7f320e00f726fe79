package org.consulkv.runtime.snapshot;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.ports.Timers;
import org.consulkv.state.restore.UploadSpool;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the parts of a large restore in a file without a name. It needs no fsync and no cleanup
/// after a crash, because the log has the same parts.
///
/// A log snapshot that began during the upload still reads the parts after its end. So a released
/// file is closed only after it was not read for [#LINGER].
///
/// Threading: as [UploadSpool]. It uses no channel, which the interrupt of one reader would close
/// for all.
public final class UploadFile implements UploadSpool {
  private static final Logger LOG = LoggerFactory.getLogger(UploadFile.class);

  private static final Duration LINGER = Duration.ofMinutes(2);

  private final Path path;
  private final long maxHeapBytes;
  private final Timers timers;
  private final Executor blockingExecutor;
  private long keptBytes;
  private boolean hasWarned;
  private @Nullable OpenFile current;

  /// @param path exists only while the file is being opened
  /// @param maxHeapBytes so much of each upload stays in the heap
  public UploadFile(Path path, long maxHeapBytes, Timers timers, Executor blockingExecutor) {
    this.path = path;
    this.maxHeapBytes = maxHeapBytes;
    this.timers = timers;
    this.blockingExecutor = blockingExecutor;
  }

  @Override
  public Content keep(Bytes part) {
    keptBytes += part.length();
    if (keptBytes <= maxHeapBytes) {
      return new InHeap(part);
    }
    try {
      if (current == null) {
        current = open();
      }
      return current.append(part);
    } catch (IOException e) {
      if (!hasWarned) {
        hasWarned = true;
        LOG.atWarn()
            .addKeyValue("error", ScheduledSnapshots.describe(e))
            .log("failed to write a snapshot that is being restored, keeping it in memory");
      }
      return new InHeap(part);
    }
  }

  private OpenFile open() throws IOException {
    Files.deleteIfExists(path);
    DurableFiles.createSecret(path).close();
    try {
      return new OpenFile(new RandomAccessFile(path.toFile(), "rw"));
    } finally {
      Files.delete(path);
    }
  }

  @Override
  public void release() {
    keptBytes = 0;
    hasWarned = false;
    if (current != null) {
      closeWhenIdle(current);
      current = null;
    }
  }

  private void closeWhenIdle(OpenFile file) {
    Runnable attempt =
        () -> {
          if (!file.closeUnlessRead()) {
            closeWhenIdle(file);
          }
        };
    var _ = timers.after(LINGER, () -> blockingExecutor.execute(attempt));
  }

  @Override
  public long heapBytes(long uploadBytes) {
    return Math.min(uploadBytes, maxHeapBytes);
  }

  private record Slice(OpenFile file, long offset, int length) implements Content {
    @Override
    public Bytes read() {
      return file.read(offset, length);
    }
  }

  /// Threading: guarded by its own lock.
  private static final class OpenFile {
    private final RandomAccessFile file;
    private long end;
    private boolean wasRead;

    OpenFile(RandomAccessFile file) {
      this.file = file;
    }

    synchronized Slice append(Bytes part) throws IOException {
      file.seek(end);
      file.write(part.shared());
      var slice = new Slice(this, end, part.length());
      end += part.length();
      return slice;
    }

    synchronized Bytes read(long offset, int length) {
      wasRead = true;
      byte[] bytes = new byte[length];
      try {
        file.seek(offset);
        file.readFully(bytes);
      } catch (IOException e) {
        throw new UncheckedIOException("failed to read a snapshot that is being restored", e);
      }
      return Bytes.owning(bytes);
    }

    /// Returns false, and stays open, if it was read since the last call.
    synchronized boolean closeUnlessRead() {
      if (wasRead) {
        wasRead = false;
        return false;
      }
      try {
        file.close();
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("error", ScheduledSnapshots.describe(e))
            .log("failed to close the file of a restored snapshot");
      }
      return true;
    }
  }
}
