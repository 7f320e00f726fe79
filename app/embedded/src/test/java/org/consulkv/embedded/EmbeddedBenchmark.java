package org.consulkv.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.consulkv.testkit.tier.Benchmark;
import org.junit.jupiter.api.Test;

/// Prints the times of an embedded agent. Run it alone, so that the first start is a cold one.
@Benchmark
class EmbeddedBenchmark {
  /// Prints the time of the first start, in a JVM that has loaded nothing else.
  public static void main(String[] args) {
    long start = System.nanoTime();
    try (var _ = EmbeddedAgent.start()) {
      System.out.println(System.nanoTime() - start);
    }
  }

  @Test
  void printTimeInANewJvm() throws IOException {
    ProcessBuilder java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                EmbeddedBenchmark.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    long[] nanos = new long[5];
    for (int i = 0; i < nanos.length; i++) {
      try (BufferedReader output = java.start().inputReader(UTF_8)) {
        nanos[i] =
            Long.parseLong(output.lines().filter(line -> line.matches("\\d+")).toList().getFirst());
      }
    }
    printMedian("first start in a new JVM with default options", nanos);
  }

  @Test
  void printTimes() {
    List<EmbeddedAgent> started = new ArrayList<>();
    print(
        "first start",
        1,
        () -> started.add(EmbeddedAgent.start()),
        () -> started.removeLast().close());
    print(
        "later starts",
        21,
        () -> started.add(EmbeddedAgent.start()),
        () -> started.removeLast().close());
    try (EmbeddedCluster cluster = EmbeddedCluster.start(1, "")) {
      print(
          "checkpoint and reset",
          51,
          () -> {
            cluster.checkpoint();
            cluster.reset();
          },
          () -> {});
      print("advance by 30 s", 5, () -> cluster.advance(Duration.ofSeconds(30)), () -> {});
    }
  }

  private static void print(String name, int runs, Runnable measured, Runnable cleanup) {
    long[] nanos = new long[runs];
    for (int i = 0; i < runs; i++) {
      long start = System.nanoTime();
      measured.run();
      nanos[i] = System.nanoTime() - start;
      cleanup.run();
    }
    printMedian(name, nanos);
  }

  private static void printMedian(String name, long[] nanos) {
    Arrays.sort(nanos);
    System.out.printf(Locale.ROOT, "%s: median %.1f ms%n", name, nanos[nanos.length / 2] / 1e6);
  }
}
