package org.consulkv.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.log.LogSettings;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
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

  @SeededTest(runs = 1)
  void givesTheSameTraceTwice(Gen gen) {
    long seed = gen.below(Integer.MAX_VALUE);
    requireEqual(seed, events(seed), events(seed));
  }

  @Test
  void reportsAViolationWithTheCommandThatRepeatsIt() {
    Result result = runAlone(operator -> operator.world().check(false, "a wrong answer"));

    assertThatThrownBy(result::requirePassed)
        .hasMessageContainingAll(
            "seed 7 fails", "a wrong answer", "tests/run simulator --seed 7", "PHASE judgement");
  }

  @Test
  void failsIfARequestDoesNotEnd() {
    Result result =
        runAlone(operator ->
            operator
                .open(operator.agent(), Request.get("/v1/kv/a?index=99999&wait=10m"))
                .read(Duration.ofSeconds(1)));

    assertThat(result.failure().orElseThrow()).hasMessageContaining("has not ended [GET /v1/kv/a");
  }

  @Test
  void failsIfABudgetIsNotReturned() {
    Result result =
        runAlone(operator ->
            operator
                .agent()
                .process()
                .orElseThrow()
                .resources()
                .openRequests()
                .add(CallerId.SYSTEM, 5));

    assertThat(result.failure().orElseThrow()).hasMessageContaining("counts 5 bytes");
  }

  @Test
  void failsIfTheReplicasDiffer() {
    Bytes command = CommandCodec.encode(new KvCommand.Set(Key.of("a"), Bytes.EMPTY, 0));
    Result result =
        runAlone(operator ->
            operator
                .cluster()
                .servers()
                .getFirst()
                .server()
                .orElseThrow()
                .store()
                .apply(List.of(command)));

    assertThat(result.failure().orElseThrow()).hasMessageContaining("different states");
  }

  /// Runs two servers without faults and callers, and this step in place of a judge.
  private static Result runAlone(Consumer<Caller> step) {
    var workload =
        new Workload() {
          @Override
          public String rules() {
            return "";
          }

          @Override
          public void start(Callers callers, Caller operator) {}

          @Override
          public void judge(Caller operator) {
            step.accept(operator);
          }
        };
    var cluster = new ClusterSettings(2, 1, false, 1, LogSettings.DEFAULT, List.of());
    return Simulation.run(
        7, "", _ -> new Swarm(cluster, List.of(workload), List.of(), Duration.ZERO));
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
