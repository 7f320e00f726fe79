package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.base.config.AgentFlag;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagError;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.process.CommandError;

/// `consul agent`: parses the flags that `keys.txt` declares, and starts the agent.
public final class AgentCommand extends Command {
  private final AgentRuntime agent;

  public AgentCommand(AgentRuntime agent) {
    this.agent = agent;
    for (AgentFlag.Section section : AgentFlag.Section.values()) {
      flags.section(section.heading());
      for (AgentFlag flag : KeySchema.CONSUL.flags().values()) {
        if (flag.section() == section) {
          Flag _ = declare(flag);
        }
      }
    }
  }

  /// Only given flags reach the agent, so the default is only for the help.
  private Flag declare(AgentFlag flag) {
    KeySpec key = flag.spec();
    String declared = key.state() == KeySpec.State.ACTIVE ? key.defaultValue(false, false) : null;
    String shown = declared == null || declared.equals("false") ? "" : declared;
    return switch (key.kind()) {
      case BOOL -> flags.declare(flag.name(), FlagKind.SWITCH, shown, flag.help());
      case INT -> flags.declare(flag.name(), FlagKind.INT, shown, flag.help());
      case DURATION -> flags.declare(flag.name(), FlagKind.OPTIONAL_DURATION, shown, flag.help());
      case STRING -> flags.string(flag.name(), flag.placeholder(), flag.help()).byDefault(shown);
      case STRINGS, MAP -> flags.list(flag.name(), flag.placeholder(), flag.help());
      case FLOAT, ANY, INTS, LIST, BLOCK, BLOCKS, NAMED_BLOCKS ->
          throw new IllegalStateException("-" + flag.name() + " has a type that no flag can have");
    };
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul agent [options]",
        "Runs a server or a client agent",
        """
        The agent runs in the foreground and logs to standard output. It needs either
        -dev or a data directory.

        Files are read in the order given. -hcl overrides the files, and the other
        options override both; lists are joined. An IP may be a template such as
        '{{ GetInterfaceIP "eth0" }}'.
        """,
        "consul agent -dev",
        "consul agent -server -secure -data-dir=/opt/consul",
        "consul agent -config-dir=/etc/consul.d -retry-join=10.0.0.1");
  }

  @Override
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    return terminal.fail("==> error parsing flags: " + error.text());
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (!arguments.isEmpty()) {
      throw CommandError.surplus(
          "==> Unexpected extra arguments: [" + String.join(" ", arguments) + "]");
    }
    for (FlagSet.Given given : flags.given()) {
      if (given.flag().name().equals("config-file") && given.value().matches(".*[.](ya?ml|toml)")) {
        terminal.hint(
            "Only HCL and JSON are supported. Rewrite "
                + given.value()
                + " as a file that ends in .hcl or .json.");
      }
    }
    List<AgentRuntime.Setting> settings =
        flags.given().stream()
            .map(given -> new AgentRuntime.Setting(given.flag().name(), given.value()))
            .toList();
    return agent.run(settings, terminal);
  }
}
