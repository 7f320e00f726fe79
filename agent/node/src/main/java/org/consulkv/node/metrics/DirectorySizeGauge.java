package org.consulkv.node.metrics;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The total size of the files in a directory, in bytes. Reading never waits for the disk: it
/// returns the previous measurement, 0 at first, and starts the next.
///
/// Threading: thread-safe.
public final class DirectorySizeGauge implements DoubleSupplier {
  private static final Logger LOG = LoggerFactory.getLogger(DirectorySizeGauge.class);

  private final Path directory;
  private final Executor mayBlock;
  private final AtomicBoolean measuring = new AtomicBoolean();
  private volatile long bytes;

  public DirectorySizeGauge(Path directory, Executor mayBlock) {
    this.directory = directory;
    this.mayBlock = mayBlock;
  }

  @Override
  public double getAsDouble() {
    if (measuring.compareAndSet(false, true)) {
      mayBlock.execute(this::measure);
    }
    return (double) bytes;
  }

  private void measure() {
    try (Stream<Path> files = Files.walk(directory)) {
      bytes = files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    } catch (IOException | UncheckedIOException e) {
      // Expected when a file is deleted during the walk. The previous value stays.
      LOG.atDebug().addKeyValue("error", e.toString()).log("failed to measure directory size");
    } finally {
      measuring.set(false);
    }
  }
}
