package org.consulkv.embedded;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/// Prints the times of docs/jvm.md. Run it alone, so that the first start is a cold one.
@EnabledIfSystemProperty(named = "measure", matches = "true")
class EmbeddedBenchmark {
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
    Arrays.sort(nanos);
    System.out.printf(Locale.ROOT, "%s: median %.1f ms%n", name, nanos[runs / 2] / 1e6);
  }
}
