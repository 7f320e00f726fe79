package org.consulkv.cli.agent;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

/// `consul reload`.
public final class Reload extends ClientCommand {
  public Reload() {
    super(RequestScope.AGENT);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul reload [options]

      Makes the agent reload its configuration files, like SIGHUP. If they are invalid,
      prints the error and keeps the current configuration. Some settings take effect
      only after a restart.
    """;
  }

  @Override
  protected String failure() {
    return "Error reloading";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    client.put("/v1/agent/reload").sendOk().close();
    terminal.print("Configuration reload triggered");
    return ExitCode.OK;
  }
}
