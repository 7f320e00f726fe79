package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The CPU time and the context switches of a process up to one moment, according to Linux.
///
/// @param switches by thread
record ProcessUsage(long atNanos, long cpuNanos, Map<Path, Long> switches) {

  static ProcessUsage of(long pid) throws IOException {
    var switches = new HashMap<Path, Long>();
    try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
      for (Path thread : threads.toList()) {
        try {
          switches.put(
              thread,
              Files.readAllLines(thread.resolve("status")).stream()
                  .filter(line -> line.contains("ctxt_switches:"))
                  .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                  .sum());
        } catch (IOException e) {
          if (Files.exists(thread)) {
            throw e;
          }
        }
      }
    }
    return new ProcessUsage(System.nanoTime(), cpuNanos(pid), Map.copyOf(switches));
  }

  /// Includes the threads that have ended. The resolution is 10 ms.
  static long cpuNanos(long pid) throws IOException {
    return ProcessHandle.of(pid)
        .flatMap(process -> process.info().totalCpuDuration())
        .orElseThrow(() -> new IOException("process " + pid + " has ended"))
        .toNanos();
  }

  /// Returns a size in the status of a process, such as `VmRSS:`; empty if the process has ended.
  static OptionalLong statusBytes(long pid, String field) throws IOException {
    return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
        .filter(line -> line.startsWith(field))
        .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024)
        .findFirst();
  }

  double percentOfCoreSince(ProcessUsage earlier) {
    return 100.0 * (cpuNanos - earlier.cpuNanos) / (atNanos - earlier.atNanos);
  }

  /// Omits the threads that have ended, for which Linux reports no count.
  double switchesPerSecondSince(ProcessUsage earlier) {
    long count =
        switches.entrySet().stream()
            .mapToLong(
                thread -> thread.getValue() - earlier.switches.getOrDefault(thread.getKey(), 0L))
            .sum();
    return count * 1e9 / (atNanos - earlier.atNanos);
  }
}
