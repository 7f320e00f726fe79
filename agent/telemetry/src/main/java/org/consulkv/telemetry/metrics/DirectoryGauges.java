package org.consulkv.telemetry.metrics;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The size of a directory and the space on its file system. Reading never waits for the disk: it
/// returns the previous measurement, and starts the next.
///
/// Threading: thread-safe.
public final class DirectoryGauges {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryGauges.class);

  private final Path directory;
  private final Executor mayBlock;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile double usedBytes;
  private volatile double availableBytes = Double.NaN;

  public DirectoryGauges(Path directory, Executor mayBlock) {
    this.directory = directory;
    this.mayBlock = mayBlock;
  }

  /// Returns the total size of the files; 0 before the first measurement.
  public double usedBytes() {
    return measureAfter(usedBytes);
  }

  /// Returns the space that the agent can still use. It is NaN before the first measurement,
  /// because 0 would trigger alerts.
  public double availableBytes() {
    return measureAfter(availableBytes);
  }

  private double measureAfter(double previous) {
    if (measuring.compareAndSet(false, true)) {
      mayBlock.execute(this::measure);
    }
    return previous;
  }

  private void measure() {
    try (Stream<Path> files = Files.walk(directory)) {
      availableBytes = (double) directory.toFile().getUsableSpace();
      usedBytes =
          files.filter(Files::isRegularFile).mapToDouble(file -> file.toFile().length()).sum();
    } catch (IOException | UncheckedIOException e) {
      // Expected when a file is deleted during the walk. The previous value stays.
      LOG.atDebug().addKeyValue("error", e.toString()).log("failed to measure directory size");
    } finally {
      measuring.set(false);
    }
  }
}
