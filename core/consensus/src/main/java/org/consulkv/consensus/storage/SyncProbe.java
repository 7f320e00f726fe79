package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.net.Ascii;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.jspecify.annotations.Nullable;

/// Tests the disk by writing and syncing [LogProgress]. All servers do the same work, so their
/// times are comparable, and they are known even if the log is idle or closed.
///
/// Threading: thread-safe. One probe at a time runs, on a thread of its own.
public final class SyncProbe implements AutoCloseable {
  private static final long CLOSE_TIMEOUT_SECONDS = 1;

  private final Path group;
  private final DiskSpaceGuard disk;
  private final long commandBytes;
  private final ExecutorService thread = ThreadPool.of("raft-disk-probe", 1);
  private final AtomicBoolean running = new AtomicBoolean();
  private volatile Result last = new Result(0, 0, ServerCondition.HEALTHY);

  /// @param count number of completed probes
  /// @param failure a full or failing disk; otherwise healthy
  public record Result(long count, long millis, ServerCondition failure) {}

  public SyncProbe(RatisLogConfig config, DiskSpaceGuard disk) {
    this.group = GroupLayout.groupDirectory(config.directory());
    this.disk = disk;
    this.commandBytes = config.limits().commandBytes();
  }

  /// Starts a probe unless one is running.
  ///
  /// @param progress null to check only the free space
  public void start(@Nullable LogProgress progress) {
    if (running.compareAndSet(false, true)) {
      thread.execute(() -> {
        try {
          long startNanos = System.nanoTime();
          ServerCondition failure = run(progress);
          last =
              new Result(
                  last.count() + 1,
                  TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
                  failure);
        } finally {
          running.set(false);
        }
      });
    }
  }

  public boolean isRunning() {
    return running.get();
  }

  public Result last() {
    return last;
  }

  /// Describes the error of a write. Java reports the system's error only as text.
  public static ServerCondition describe(Path directory, Throwable failure) {
    Throwable root = failure;
    while (root.getCause() != null) {
      root = root.getCause();
    }
    String text =
        switch (root) {
          case AccessDeniedException _ -> "Permission denied";
          case NoSuchFileException _ -> "No such file or directory";
          case FileSystemException e -> e.getReason();
          default -> root.getMessage();
        };
    String error = Objects.requireNonNullElse(text, "unknown error");
    boolean full = Ascii.lower(error).contains("no space left") || error.contains("quota exceeded");
    return new ServerCondition(
        full ? Cause.FULL_DISK : Cause.DISK_ERRORS, "cannot write to " + directory + ": " + error);
  }

  /// The free space at the last probe or write.
  public long freeBytes() {
    return disk.lastFreeBytes();
  }

  /// Probes on this thread.
  public ServerCondition run(@Nullable LogProgress progress) {
    try {
      disk.require(commandBytes);
      if (progress != null) {
        progress.write(group, last.count());
      }
      return ServerCondition.HEALTHY;
    } catch (LogException e) {
      return e.getCause() == null
          ? new ServerCondition(Cause.FULL_DISK, String.valueOf(e.getMessage()))
          : describe(group, e);
    } catch (IOException e) {
      return describe(group, e);
    }
  }

  /// Waits briefly for a running probe, so that the caller may remove the directory.
  @Override
  public void close() {
    thread.shutdown();
    try {
      boolean _ = thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
