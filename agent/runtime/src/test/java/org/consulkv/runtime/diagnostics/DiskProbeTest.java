package org.consulkv.runtime.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.ports.Clock;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Disk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskProbeTest {
  @TempDir Path folder;
  private long nanos;

  /// Advances by 70 ms at each reading.
  private final Clock clock =
      new Clock() {
        @Override
        public long nanos() {
          nanos += Duration.ofMillis(70).toNanos();
          return nanos;
        }

        @Override
        public Instant now() {
          return Instant.EPOCH;
        }
      };

  @Test
  void measuresASyncAndLeavesNoFile() {
    Disk disk = new DiskProbe(folder, true, clock, Runnable::run).measure().join();
    assertThat(disk.syncMicros()).isEqualTo(70_000);
    assertThat(disk.freeBytes()).isBetween(1L, disk.totalBytes());
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void reportsADirectoryThatIsGone() {
    var probe = new DiskProbe(folder.resolve("gone"), true, clock, Runnable::run);
    assertThat(probe.measure().join().error()).contains("gone");
  }

  @Test
  void startsNoSecondMeasurementWhileOneHangsOrIsRecent() {
    List<Runnable> started = new ArrayList<>();
    var probe = new DiskProbe(folder, true, clock, started::add);
    var _ = probe.measure().cancel(false);
    nanos += Duration.ofMinutes(1).toNanos();
    var waiting = probe.measure();
    assertThat(started).hasSize(1);
    started.getFirst().run();
    assertThat(waiting).isCompleted();
    var _ = probe.measure();
    started.getLast().run();
    assertThat(probe.measure()).isCompleted();
    assertThat(started).hasSize(2);
  }
}
