package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.agent.AgentCommand;
import org.consulkv.cli.flag.Flag;
import org.consulkv.config.ConfigFlags;
import org.consulkv.config.ConfigInput.FlagValue;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.junit.jupiter.api.Test;

/// Compares the help of `consul agent` with the configuration that the agent builds.
class AgentHelpTest {
  private final List<Flag> flags =
      new AgentCommand(new AgentCommands())
          .flags().sections().values().stream().flatMap(List::stream).toList();

  @Test
  void showsTheDefaultsOfTheConfiguration() {
    var defaults = load().config();
    assertThat(flags)
        .filteredOn(flag -> !flag.defaultValue().isEmpty())
        .isNotEmpty()
        .allSatisfy(flag ->
            assertThat(load(new FlagValue(flag.name(), flag.defaultValue())).config())
                .as(flag.name())
                .isEqualTo(defaults));
  }

  @Test
  void showsTheDefaultOfEverySwitchThatIsOn() {
    var defaults = load().config();
    assertThat(flags)
        .filteredOn(flag -> !flag.label().contains("=") && !flag.name().equals("secure"))
        .isNotEmpty()
        .allSatisfy(flag ->
            assertThat(load(new FlagValue(flag.name(), "false")).config())
                .as(flag.name())
                .isEqualTo(defaults));
  }

  private static LoadedConfig load(FlagValue... given) {
    List<FlagValue> all = new ArrayList<>(List.of(given));
    all.add(new FlagValue("data-dir", "unused"));
    return ConfigLoader.check(ConfigFlags.input(all));
  }
}
