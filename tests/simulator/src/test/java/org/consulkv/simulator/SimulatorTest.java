package org.consulkv.simulator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimulatorTest {
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @Test
  void runsOneSeedUnlessItHasABudget() {
    assertThat(Simulator.Options.parse(List.of("--seed", "7")).maxSeeds()).isOne();
    assertThat(Simulator.Options.parse(List.of("--minutes", "2")).maxSeeds())
        .isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void namesAnOptionThatItCannotUse() {
    assertThat(run("--seeds", "many")).isEqualTo(2);
    assertThat(run("--workload", "Nothing")).isEqualTo(2);

    assertThat(output.toString(UTF_8))
        .contains("--seeds needs a whole number", "--workload needs one of [Registers");
  }

  private int run(String... arguments) {
    return Simulator.run(List.of(arguments), new PrintStream(output, true, UTF_8));
  }
}
