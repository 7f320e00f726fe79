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
    var names = JsonObject.listOf(client.get("/v1/catalog/datacenters").sendOk().json());
    format.print(names, names.stream().map(JsonObject::textOf), terminal);
    return ExitCode.OK;
  }
}
