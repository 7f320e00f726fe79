package org.consulkv.cli.catalog;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul catalog datacenters`.
public final class CatalogDatacenters extends ClientCommand {
  private final OutputFormat format = outputFormat();

  public CatalogDatacenters() {
    super(RequestScope.DATACENTER, "Error listing datacenters");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul catalog datacenters [options]",
        "Lists the known datacenters",
        """
        Prints one name on each line: the agent's own datacenter, and those that its
        servers know from the WAN pool.
        """,
        "consul catalog datacenters");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    Object names = client.get("/v1/catalog/datacenters").sendOk().json();
    if (format.printed(JsonObject.listOf(names), terminal)) {
      return ExitCode.OK;
    }
    for (Object name : JsonObject.listOf(names)) {
      terminal.print(JsonObject.textOf(name));
    }
    return ExitCode.OK;
  }
}
