package org.consulkv.cli.configentry;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;

/// `consul config delete`.
public final class ConfigDelete extends ClientCommand {
  private final EntryFlags entry = EntryFlags.declare(flags);

  public ConfigDelete() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul config delete -kind=KIND -name=NAME [options]",
        "Deletes a configuration entry",
        "",
        "consul config delete -kind=service-defaults -name=web");
  }

  @Override
  protected String failure() {
    return "Error deleting config entry";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!entry.missingFlag().isEmpty()) {
      return terminal.fail(entry.missingFlag());
    }
    try {
      client.delete(entry.path()).sendOk().close();
    } catch (ClientError e) {
      return terminal.fail("Error deleting config entry " + entry.label() + ": " + e.text());
    }
    terminal.print("Config entry deleted: " + entry.label());
    return ExitCode.OK;
  }
}
