package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.FlagError;

/// `consul agent`: parses the flags and starts the agent.
public final class AgentCommand extends Command {
  private final AgentRuntime agent;

  public AgentCommand(AgentRuntime agent) {
    this.agent = agent;
    AgentFlags.declare(flags);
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
        "consul agent -server -secure -data-dir=/var/lib/consul",
        "consul agent -config-dir=/etc/consul.d -retry-join=10.0.0.1");
  }

  @Override
  protected int onInvalidFlags(FlagError error, Terminal terminal) {
    return terminal.fail("==> error parsing flags: " + error.text());
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (!arguments.isEmpty()) {
      return terminal.fail("==> Unexpected extra arguments: [" + String.join(" ", arguments) + "]");
    }
    List<AgentRuntime.Setting> settings =
        flags.given().stream()
            .map(given -> new AgentRuntime.Setting(given.flag().name(), given.value()))
            .toList();
    return agent.run(settings, terminal);
  }
}
