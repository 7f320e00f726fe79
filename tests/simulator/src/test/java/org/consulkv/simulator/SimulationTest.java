package org.consulkv.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SimulationTest {
  private static final int SEEDS_IN_OTHER_JVM = 3;

  @SeededTest(runs = 10)
  void passesWithFixedSeeds(Gen gen) {
    Simulation.run(gen.below(Integer.MAX_VALUE)).requirePassed();
  }

  @Test
  void passesWithANewSeed() {
    Simulation.run(Simulator.newSeed()).requirePassed();
  }

  @SeededTest(runs = 3)
  void givesTheSameTraceTwice(Gen gen) {
    long seed = gen.below(Integer.MAX_VALUE);
    requireEqual(seed, events(seed), events(seed));
  }

  /// Another JVM has other identity hash codes, and another order in `Set.of` and `Map.of`.
  @IntegrationTier
  @SeededTest(runs = 1)
  void givesTheSameTraceInAnotherJvm(Gen gen, @TempDir Path directory) throws Exception {
    List<Long> seeds =
        Stream.generate(() -> (long) gen.below(Integer.MAX_VALUE))
            .limit(SEEDS_IN_OTHER_JVM)
            .toList();
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--add-opens=java.base/java.lang=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:ActiveProcessorCount=" + Runtime.getRuntime().availableProcessors(),
                "-cp",
                System.getProperty("java.class.path"),
                OtherJvm.class.getName()));
    seeds.reversed().forEach(seed -> command.add(seed.toString()));
    Path output = directory.resolve("output");
    Process other =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      List<List<String>> own = seeds.stream().map(SimulationTest::events).toList();
      assertThat(other.waitFor()).as(Files.readString(output)).isZero();
      for (int i = 0; i < seeds.size(); i++) {
        requireEqual(
            seeds.get(i),
            own.get(i),
            Files.readAllLines(directory.resolve(seeds.get(i).toString())));
      }
    } finally {
      other.destroyForcibly();
    }
  }

  /// Writes the events of each seed to a file with its name.
  static final class OtherJvm {
    private OtherJvm() {}

    public static void main(String[] seeds) throws IOException {
      for (String seed : seeds) {
        Files.write(Path.of(seed), events(Long.parseLong(seed)));
      }
    }
  }

  private static List<String> events(long seed) {
    return Simulation.run(seed).trace().events();
  }

  /// Shows only the lines up to the first difference.
  private static void requireEqual(long seed, List<String> one, List<String> other) {
    int at = Arrays.mismatch(one.toArray(), other.toArray());
    if (at >= 0) {
      assertThat(upTo(at, other)).as("the trace of seed %d", seed).isEqualTo(upTo(at, one));
    }
  }

  private static String upTo(int line, List<String> trace) {
    return String.join(
        "\n", trace.subList(Math.max(0, line - 5), Math.min(trace.size(), line + 1)));
  }
}
