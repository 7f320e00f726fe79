package org.consulkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryGaugesTest {
  @TempDir Path folder;

  @Test
  void returnsThePreviousMeasurement() throws IOException {
    Files.write(Files.createDirectory(folder.resolve("deep")).resolve("log"), new byte[100]);
    var gauges = new DirectoryGauges(folder, Runnable::run);

    assertThat(gauges.usedBytes()).isZero();
    assertThat(gauges.usedBytes()).isEqualTo(100);
    assertThat(gauges.availableBytes())
        .isBetween(1.0, (double) Files.getFileStore(folder).getTotalSpace());
  }

  @Test
  void doesNotReportAFullDiskWithoutAMeasurement() {
    var gauges = new DirectoryGauges(folder.resolve("missing"), Runnable::run);

    assertThat(gauges.availableBytes()).isNaN();
    assertThat(gauges.availableBytes()).isNaN();
  }
}
