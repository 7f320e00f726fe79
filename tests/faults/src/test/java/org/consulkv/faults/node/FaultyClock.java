package org.consulkv.faults.node;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Controls the clocks of a node's processes, through the preloaded library `clock.c`.
///
/// Threading: guarded by its own lock.
public final class FaultyClock {
  private static final int CONTROL_BYTES = 4096;
  private static final int WALL_OFFSET = 0;
  private static final int COUNT = 1;
  private static final int CHANGES = 2;

  /// A rate that began before the process sees it would set the monotonic clock back.
  private static final Duration RATE_DELAY = Duration.ofMillis(100);

  private static final Path LIBRARY = compile();

  private final Path file;
  private final LongBuffer control;
  private int percent = 100;
  private long sinceNanos;
  private long driftNanos;

  /// Creates a clock that is correct.
  public FaultyClock() {
    try {
      file = temporaryFile(".control");
      try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
        control =
            channel
                .map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES)
                .order(ByteOrder.nativeOrder())
                .asLongBuffer();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void addTo(Map<String, String> environment) {
    environment.merge("LD_PRELOAD", LIBRARY.toString(), (others, own) -> others + ":" + own);
    environment.put("FAULTY_CLOCK", file.toString());
  }

  /// Sets the wall clock to the true time plus the offset. The rate must be 100 %.
  public synchronized void setOffset(Duration offset) {
    control.put(WALL_OFFSET, offset.toNanos() - driftNanos);
  }

  /// Sets the rate of the wall clock, the monotonic clock and new timeouts.
  public synchronized void setRate(int newPercent) {
    long startNanos = System.nanoTime() + RATE_DELAY.toNanos();
    int count = (int) control.get(COUNT);
    control.put(CHANGES + 2 * count, new long[] {startNanos, (long) newPercent - percent});
    VarHandle.releaseFence();
    control.put(COUNT, count + 1L);
    driftNanos += (startNanos - sinceNanos) * (percent - 100) / 100;
    sinceNanos = startNanos;
    percent = newPercent;
  }

  private static Path compile() {
    try (InputStream in =
        Objects.requireNonNull(FaultyClock.class.getResourceAsStream("clock.c"))) {
      Path source = temporaryFile(".c");
      Path library = temporaryFile(".so");
      Files.copy(in, source, StandardCopyOption.REPLACE_EXISTING);
      Shell.run(
          List.of("gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString()));
      return library;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path temporaryFile(String suffix) throws IOException {
    Path created = Files.createTempFile("faulty-clock", suffix);
    created.toFile().deleteOnExit();
    return created;
  }
}
