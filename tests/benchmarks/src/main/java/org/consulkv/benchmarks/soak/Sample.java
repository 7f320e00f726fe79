package org.consulkv.benchmarks.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.benchmarks.load.Programs;

/// The resources of one agent at one time.
///
/// @param codeMib the memory of compiled code, which is not counted as native, because the JVM
///   compiles for hours under a light load
/// @param cpu the CPU time of the process so far
/// @param report the live objects by class, and the native memory of the JVM by purpose
record Sample(Map<Resource, Double> values, double codeMib, Duration cpu, String report) {
  private static final double MIB = 1 << 20;

  /// The histogram collects the whole heap first. Trimming returns freed memory to the system.
  private static final String COMMANDS =
      "GC.class_histogram\nSystem.trim_native_heap\nVM.native_memory summary scale=b\n";

  private static final Pattern CLASS =
      Pattern.compile("^ *\\d+: +(\\d+) +(\\d+) +(\\S+)", Pattern.MULTILINE);

  private record Objects(long count, long bytes) {
    Objects plus(Objects other) {
      return new Objects(count + other.count, bytes + other.bytes);
    }
  }

  Sample {
    values = Map.copyOf(values);
  }

  static Sample of(Agent agent) throws IOException {
    long pid = agent.pid();
    Files.writeString(agent.folder().resolve("jcmd.txt"), COMMANDS);
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Path process = Path.of("/proc/" + pid);
    // Before the collection, which stops the agent, so that connections pile up.
    long descriptors = descriptors(process);
    String report =
        Programs.run(
            agent.folder(),
            List.of(
                jcmd,
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "" + pid,
                "-f",
                "jcmd.txt"));
    String status = Files.readString(process.resolve("status"), UTF_8);
    long code = number(report, "Code \\(reserved=\\d+, committed=(\\d+)");
    long resident = number(status, "RssAnon:\\s+(\\d+)") * 1024;
    return new Sample(
        Map.of(
            Resource.HEAP,
            number(report, "Total +\\d+ +(\\d+)") / MIB,
            Resource.NATIVE,
            (resident - Agent.HEAP_BYTES - code) / MIB,
            Resource.THREADS,
            (double) number(status, "Threads:\\s+(\\d+)"),
            Resource.DESCRIPTORS,
            (double) descriptors,
            Resource.DISK,
            size(agent.folder().resolve("data").toFile()) / MIB),
        code / MIB,
        ProcessHandle.of(pid).flatMap(it -> it.info().totalCpuDuration()).orElse(Duration.ZERO),
        report);
  }

  private static long descriptors(Path process) throws IOException {
    try (Stream<Path> open = Files.list(process.resolve("fd"))) {
      return open.count();
    }
  }

  /// Unlike a walk of the tree, this tolerates files that are deleted meanwhile.
  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null ? file.length() : Stream.of(children).mapToLong(Sample::size).sum();
  }

  private static long number(String text, String pattern) throws IOException {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    if (!matcher.find()) {
      throw new IOException("no match for " + pattern + " in: " + text);
    }
    return Long.parseLong(matcher.group(1));
  }

  double value(Resource resource) {
    return values.getOrDefault(resource, Double.NaN);
  }

  /// Describes the classes whose objects have grown most since an earlier sample, a line for each.
  List<String> classesGrownSince(Sample earlier, int limit) {
    Map<String, Objects> growth = new HashMap<>();
    addClasses(growth, 1);
    earlier.addClasses(growth, -1);
    return growth.entrySet().stream()
        .filter(entry -> entry.getValue().bytes() > 0)
        .sorted((a, b) -> Long.compare(b.getValue().bytes(), a.getValue().bytes()))
        .limit(limit)
        .map(entry ->
            String.format(
                Locale.ROOT,
                "%+10d bytes %+7d objects  %s",
                entry.getValue().bytes(),
                entry.getValue().count(),
                entry.getKey()))
        .toList();
  }

  private void addClasses(Map<String, Objects> sums, int sign) {
    for (Matcher line = CLASS.matcher(report); line.find(); ) {
      var objects =
          new Objects(sign * Long.parseLong(line.group(1)), sign * Long.parseLong(line.group(2)));
      sums.merge(line.group(3), objects, Objects::plus);
    }
  }
}
