package org.consulkv.telemetry.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/// The metrics that every client library of Prometheus reports about its process.
public final class PrometheusProcess {
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

  private PrometheusProcess() {}

  /// Returns them in the text format, or nothing without proc(5). Blocks while it counts files.
  public static String text() {
    String status;
    try {
      status = Files.readString(Path.of("/proc/self/status"));
    } catch (IOException _) {
      return "";
    }
    long residentKib =
        RESIDENT.matcher(status).results().mapToLong(it -> Long.parseLong(it.group(1))).sum();
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    long startMillis = ManagementFactory.getRuntimeMXBean().getStartTime();
    return lines("cpu_seconds_total", "counter", BigDecimal.valueOf(system.getProcessCpuTime(), 9))
        + gauge("resident_memory_bytes", 1024 * residentKib)
        + gauge("virtual_memory_bytes", system.getCommittedVirtualMemorySize())
        + gauge("open_fds", system.getOpenFileDescriptorCount())
        + gauge("max_fds", system.getMaxFileDescriptorCount())
        + gauge("start_time_seconds", startMillis / 1000);
  }

  private static String gauge(String name, long value) {
    return lines(name, "gauge", BigDecimal.valueOf(value));
  }

  private static String lines(String name, String type, BigDecimal value) {
    String full = "process_" + name;
    return "# TYPE " + full + " " + type + "\n" + full + " " + value.toPlainString() + "\n";
  }
}
