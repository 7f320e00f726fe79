package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.command.Command;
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
  protected String usage() {
    return """
    Usage: consul agent [options]

      Runs an agent until it is interrupted or leaves the cluster. With -server it is a
      server, otherwise a client agent. With -dev it is a single server that stores
      nothing on disk.

          $ consul agent -dev
          $ consul agent -server -bootstrap-expect=1 -data-dir=/var/lib/consul

      With -secure, the first server of a new cluster enables access control, TLS and
      gossip encryption, and creates all secrets in its data directory. Start further
      agents with -secure-join=FILE, using one of the files that this server names.

      Flags take precedence over configuration files, and later files over earlier ones.
    """;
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
