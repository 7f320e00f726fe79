package org.consulkv.telemetry.metrics;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.consulkv.telemetry.unix.Inodes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Measures the machine's memory, processors and disk, from the files of proc(5). Reading a gauge
/// never waits for the machine: it returns the last measurement.
///
/// Threading: one measurement runs at a time, and schedules the next.
public final class HostGauges {
  private static final Logger LOG = LoggerFactory.getLogger(HostGauges.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  // Columns of /proc/stat after the name. The later ones, for guests, are part of USER and NICE.
  private static final int USER = 0;
  private static final int SYSTEM = 2;
  private static final int IDLE = 3;
  private static final int IOWAIT = 4;
  private static final int COLUMNS = 8;

  private final AgentMetrics metrics;
  private final Path proc;
  private final Path directory;
  private final Executor mayBlock;
  private final Map<String, long[]> earlierTicks = new HashMap<>();
  private boolean failing;

  /// @param proc where proc(5) is mounted
  /// @param directory selects the file system to measure
  public HostGauges(AgentMetrics metrics, Path proc, Path directory, Executor mayBlock) {
    this.metrics = metrics;
    this.proc = proc;
    this.directory = directory;
    this.mayBlock = mayBlock;
  }

  /// Measures until the metrics are closed.
  public void start() {
    mayBlock.execute(this::measure);
  }

  private void measure() {
    try {
      memory();
      processors();
      set(GaugeMetric.HOST_UPTIME, uptimeSeconds());
      disk();
      failing = false;
    } catch (IOException | RuntimeException e) {
      if (!failing) {
        LOG.atWarn().addKeyValue("error", e.toString()).log("failed to measure the host");
      }
      failing = true;
    }
    metrics.after(INTERVAL, this::start);
  }

  private void memory() throws IOException {
    Map<String, Double> bytes = new HashMap<>();
    for (String line : Files.readAllLines(proc.resolve("meminfo"))) {
      String[] words = line.split(":? +", -1);
      if (words[0].startsWith("Mem")) {
        bytes.put(words[0], 1024 * Double.parseDouble(words[1]));
      }
    }
    double total = bytes.getOrDefault("MemTotal", Double.NaN);
    double available = bytes.getOrDefault("MemAvailable", Double.NaN);
    set(GaugeMetric.HOST_MEMORY_TOTAL, total);
    set(GaugeMetric.HOST_MEMORY_AVAILABLE, available);
    set(GaugeMetric.HOST_MEMORY_FREE, bytes.getOrDefault("MemFree", Double.NaN));
    set(GaugeMetric.HOST_MEMORY_USED, total - available);
    set(GaugeMetric.HOST_MEMORY_USED_PERCENT, percent(total - available, total));
  }

  private void processors() throws IOException {
    for (String line : Files.readAllLines(proc.resolve("stat"))) {
      String[] words = line.split(" +", -1);
      if (words[0].matches("cpu\\d+") && words.length > COLUMNS) {
        processor(
            words[0], Arrays.stream(words, 1, 1 + COLUMNS).mapToLong(Long::parseLong).toArray());
      }
    }
  }

  /// The first measurement covers the time since the machine started.
  private void processor(String name, long[] ticks) {
    long[] earlier = earlierTicks.getOrDefault(name, new long[COLUMNS]);
    earlierTicks.put(name, ticks);
    double[] spent = new double[COLUMNS];
    Arrays.setAll(spent, column -> (double) Math.max(0, ticks[column] - earlier[column]));
    double all = Arrays.stream(spent).sum();
    set(GaugeMetric.HOST_CPU_TOTAL, percent(all - spent[IDLE] - spent[IOWAIT], all), name);
    set(GaugeMetric.HOST_CPU_USER, percent(spent[USER], all), name);
    set(GaugeMetric.HOST_CPU_SYSTEM, percent(spent[SYSTEM], all), name);
    set(GaugeMetric.HOST_CPU_IDLE, percent(spent[IDLE], all), name);
    set(GaugeMetric.HOST_CPU_IOWAIT, percent(spent[IOWAIT], all), name);
  }

  private double uptimeSeconds() throws IOException {
    return Math.floor(
        Double.parseDouble(Files.readString(proc.resolve("uptime")).split(" ", 2)[0]));
  }

  private void disk() throws IOException {
    FileStore store = Files.getFileStore(directory);
    String path = directory.toString();
    double size = (double) store.getTotalSpace();
    double used = size - (double) store.getUnallocatedSpace();
    double available = (double) store.getUsableSpace();
    set(GaugeMetric.HOST_DISK_SIZE, size, path);
    set(GaugeMetric.HOST_DISK_USED, used, path);
    set(GaugeMetric.HOST_DISK_AVAILABLE, available, path);
    set(GaugeMetric.HOST_DISK_USED_PERCENT, percent(used, used + available), path);
    Inodes inodes = Inodes.of(directory);
    double total = (double) inodes.total();
    set(GaugeMetric.HOST_DISK_INODES_PERCENT, percent(total - (double) inodes.free(), total), path);
  }

  private static double percent(double part, double whole) {
    return whole == 0 ? 0 : 100 * part / whole;
  }

  private void set(GaugeMetric metric, double value, String... labels) {
    metrics.gauge(metric, () -> value, labels);
  }
}
