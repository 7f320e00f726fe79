package org.consulkv.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Only options that Consul has may lose a value when they are repeated.
class RepeatedOptionsTest {
  @ParameterizedTest
  @CsvSource({
    "services run -name=a -config=common/:a -config=web/:b, config",
    "services run -name a --name b, name",
    "kv get -filter=a -filter=b, filter",
    "kv put -ttl=1s -ttl=2s, ttl",
    "maint -node=a -node=b, node",
    "agent -secure-join=a -secure-join=b, secure-join"
  })
  void refusesASecondValueBeforeTheCommandRuns(String line, String option) {
    try (FakeAgent agent = new FakeAgent()) {
      CliRunner shell = CliRunner.of(agent);
      assertThat(shell.run(line.split(" "))).isEqualTo(1);
      assertThat(shell.err()).startsWith("-" + option + " takes one value");
      assertThat(agent.requests()).isEmpty();
    }
  }

  @Test
  void takesTheLastValueOfOptionsThatConsulHas() {
    try (FakeAgent agent = new FakeAgent().on("PUT /v1/kv/a?flags=2", 200, "true")) {
      String line = "kv put -token=a -token=b -flags=1 -flags=2 a 1";
      assertThat(CliRunner.of(agent).run(line.split(" "))).isZero();
    }
  }

  @Test
  void anAgentTakesTheLastOutputLimit() throws FlagError {
    FlagSet flags = flags("agent");
    var _ = flags.parse(List.of("-check_output_max_size=1", "-check_output_max_size=2"));
    flags.refuseRepeated(() -> "consul agent");
    assertThat(requireNonNull(flags.find("check_output_max_size")).text()).isEqualTo("2");
  }

  @Test
  void everyOptionOfEveryCommandIsCollectedOrRefusedUnlessConsulHasIt() {
    int refused = 0;
    for (String command : AllCommands.TABLE.names()) {
      for (List<Flag> section : flags(command).sections().values()) {
        for (Flag flag : section) {
          if (!flag.label().contains("=") || flag.label().endsWith("=BOOL")) {
            continue;
          }
          String option = "-" + flag.name() + (flag.label().endsWith("=DURATION") ? "=7s" : "=7");
          FlagSet flags = flags(command);
          try {
            var _ = flags.parse(List.of(option, option));
            flags.refuseRepeated(() -> "consul " + command);
            assertThat(flag.isRepeatable() || mayBeOfConsul(command, flag))
                .as(command + " " + option)
                .isTrue();
          } catch (FlagError e) {
            assertThat(e.text()).startsWith("-" + flag.name() + " takes one value");
            assertThat(flag.isRepeatable()).isFalse();
            assertThat(flag.section().equals(FlagSet.COMMON) && mayBeOfConsul(command, flag))
                .isFalse();
            refused++;
          }
        }
      }
    }
    assertThat(refused).isGreaterThan(100);
  }

  private static boolean mayBeOfConsul(String command, Flag flag) {
    String ourCommands =
        "(activity|alert|context|demo|doctor|health|migrate|restart|secure|services run|catalog"
            + " service|operator (limit|top|upgrade|raft recover)|kv"
            + " (?!get|put|delete|import)\\S+)( .*)?";
    return flag.section().equals(FlagSet.COMMON)
        ? flag.name().matches("(ca|client|http|tls|token).*|datacenter|namespace|partition")
        : !command.matches(ourCommands) && !flag.name().matches("ttl|message|bake|at|limit|url");
  }

  private static FlagSet flags(String command) {
    return requireNonNull(AllCommands.TABLE.find(command)).flags();
  }
}
