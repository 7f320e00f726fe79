package org.consulkv.runtime.diagnostics;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.ports.Clock;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Disk;
import org.jspecify.annotations.Nullable;

/// Measures the free space of a directory, and the time that a sync takes there. Callers share a
/// measurement, so that they cannot keep the disk busy, or pile up threads while it hangs.
///
/// Threading: guarded by its own lock; files are accessed on the executor.
final class DiskProbe {
  private static final String FILE = "sync-probe" + DurableFiles.TEMPORARY_SUFFIX;
  private static final Duration REUSE = Duration.ofSeconds(10);
  private static final Duration ENOUGH = Duration.ofSeconds(1);
  private static final int SYNCS = 5;
  private static final int BLOCK_BYTES = 4096;

  private final Path directory;
  private final boolean syncs;
  private final Clock clock;
  private final Executor mayBlock;
  private @Nullable CompletableFuture<Disk> latest;
  private long startedNanos;

  /// @param syncs whether to measure syncs
  DiskProbe(Path directory, boolean syncs, Clock clock, Executor mayBlock) {
    this.directory = directory;
    this.syncs = syncs;
    this.clock = clock;
    this.mayBlock = mayBlock;
  }

  /// Does not complete while the disk hangs.
  synchronized CompletableFuture<Disk> measure() {
    if (latest == null || (latest.isDone() && clock.nanos() - startedNanos > REUSE.toNanos())) {
      startedNanos = clock.nanos();
      latest = CompletableFuture.supplyAsync(this::read, mayBlock);
    }
    return latest.copy();
  }

  /// @param fault the kind of the error
  Disk failed(String fault, String error) {
    return new Disk(directory.toString(), 0, 0, 0, error, 0, fault);
  }

  private Disk read() {
    try {
      FileStore store = Files.getFileStore(directory);
      long syncMicros = syncs ? medianSyncNanos() / 1000 : 0;
      return new Disk(
          directory.toString(),
          store.getTotalSpace(),
          store.getUsableSpace(),
          syncMicros,
          "",
          repairedMillis(),
          "");
    } catch (IOException e) {
      return failed("io", FileErrors.describe(e));
    }
  }

  private long repairedMillis() throws IOException {
    Path damaged = directory.resolve("raft").resolve("damaged");
    if (!Files.isDirectory(damaged)) {
      return 0;
    }
    try (Stream<Path> repairs = Files.list(damaged)) {
      // The name is the time of the repair. That of the last change may be the time of a purge.
      return repairs
          .map(repair -> String.valueOf(repair.getFileName()))
          .filter(name -> name.matches("\\d{1,18}"))
          .mapToLong(Long::parseLong)
          .max()
          .orElse(0);
    }
  }

  private long medianSyncNanos() throws IOException {
    Path file = directory.resolve(FILE);
    long[] nanos = new long[SYNCS];
    int count = 0;
    try {
      for (long total = 0; count < SYNCS && total < ENOUGH.toNanos(); total += nanos[count++]) {
        long start = clock.nanos();
        Files.write(file, new byte[BLOCK_BYTES]);
        DurableFiles.sync(file);
        nanos[count] = clock.nanos() - start;
      }
      byte[] _ = Files.readAllBytes(file); // reads can fail while writes work

    } finally {
      Files.deleteIfExists(file);
    }
    Arrays.sort(nanos, 0, count);
    return nanos[(count - 1) / 2];
  }
}
