package org.consulkv.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.flag.FlagSet;
import org.junit.jupiter.api.Test;

@SuppressWarnings("CheckReturnValue") // only the help is tested
class HelpTextTest {
  private final FlagSet flags = new FlagSet();
  private final CommandHelp help =
      new CommandHelp("consul x [options]", "Does x", "", "consul x -a");

  @Test
  void listsOwnOptionsBeforeCommonOnesWithDefaultAndVariable() {
    flags.section(FlagSet.COMMON);
    flags.string("agent", "HOST", "Agent").byDefault("here").orVariable("AGENT");
    flags.section(FlagSet.OWN);
    flags.toggle("wan", "Off");
    flags.declare("shell", FlagKind.SWITCH, "true", "On");
    flags.list("tag", "TAG", "Many");
    assertThat(HelpText.of(help, Map.of(), flags))
        .isEqualTo(
            """
            Usage: consul x [options]

            Does x.

            Examples:
              consul x -a

            Options:
              -shell=BOOL  On (default: true)
              -tag=TAG     Many (repeatable)
              -wan         Off

            Common options:
              -agent=HOST  Agent (default: here, env: AGENT)\
            """);
  }

  @Test
  void keepsTheColumnNarrowBesideAVeryLongOption() {
    flags.toggle("a", "Short");
    flags.toggle("b".repeat(40), "Long");
    assertThat(HelpText.of(help, Map.of(), flags))
        .endsWith("  -a  Short\n  -" + "b".repeat(40) + "  Long");
  }
}
