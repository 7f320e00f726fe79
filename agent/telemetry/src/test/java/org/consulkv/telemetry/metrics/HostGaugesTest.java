package org.consulkv.telemetry.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.telemetry.StatsdConfig;
import org.consulkv.config.telemetry.TelemetryConfig;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class HostGaugesTest {
  private final VirtualTime time = new VirtualTime();
  private final AgentMetrics metrics =
      new AgentMetrics(
          new TelemetryConfig(
              "consul",
              true,
              Duration.ofMinutes(1),
              List.of(),
              true,
              true,
              StatsdConfig.NONE,
              TelemetryConfig.DEFAULT.otlp(),
              TelemetryConfig.DEFAULT.certificates()),
          "",
          time,
          time);

  @TempDir Path folder;

  @Test
  void reportsMemoryAndTheUseOfEachProcessorSinceTheLastMeasurement() throws IOException {
    Files.writeString(
        folder.resolve("meminfo"), "MemTotal:   8 kB\nMemFree:  1 kB\nMemAvailable: 2 kB\n");
    Files.writeString(folder.resolve("uptime"), "77.51 3.00\n");
    Files.writeString(folder.resolve("stat"), "cpu  1 1 1 1 1 1 1 1\ncpu0 500 0 0 0 0 0 0 0 0 0\n");
    new HostGauges(metrics, folder, folder, Runnable::run).start();
    Files.writeString(folder.resolve("stat"), "cpu0 520 0 10 65 5 0 0 0 0 0\n");
    time.advance(Duration.ofSeconds(10));

    assertThat(values())
        .containsEntry("memory_total", 8192.0)
        .containsEntry("memory_used_percent", 75.0)
        .containsEntry("uptime", 77.0)
        .containsEntry("cpu_user{cpu=\"cpu0\"}", 20.0)
        .containsEntry("cpu_iowait{cpu=\"cpu0\"}", 5.0)
        .containsEntry("cpu_total{cpu=\"cpu0\"}", 30.0);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void measuresThisMachine() throws IOException {
    new HostGauges(metrics, Path.of("/proc"), folder, Runnable::run).start();

    String disk = "{path=\"" + folder + "\"}";
    assertThat(values().get("memory_available")).isPositive();
    assertThat(values().get("disk_size" + disk))
        .isEqualTo((double) Files.getFileStore(folder).getTotalSpace());
    assertThat(values().get("disk_inodes_percent" + disk)).isBetween(0.0, 100.0);
  }

  private Map<String, Double> values() {
    Map<String, Double> values = new HashMap<>();
    for (String line : metrics.prometheus().orElseThrow().lines().toList()) {
      if (line.startsWith("consul_host_")) {
        int space = line.lastIndexOf(' ');
        values.put(
            line.substring("consul_host_".length(), space), Double.valueOf(line.substring(space)));
      }
    }
    return values;
  }
}
