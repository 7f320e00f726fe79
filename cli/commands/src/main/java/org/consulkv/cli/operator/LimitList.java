package org.consulkv.cli.operator;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator limit list`.
public final class LimitList extends ClientCommand {
  private final OutputFormat format = outputFormat();

  public LimitList() {
    super(RequestScope.DATACENTER, "Error listing the limits");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator limit list [options]",
        "Lists the tokens that have a rate limit",
        """
        A rate applies to each server. You need operator:read, and acl:read to see the
        descriptions of the tokens.
        """,
        "consul operator limit list");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    List<JsonObject> limits = client.get("/v1/operator/token-limits").sendOk().objects();
    Columns table = new Columns().row("AccessorID", "Rate", "Description");
    limits.forEach(
        it -> table.row(it.text("AccessorID"), it.text("Rate") + "/s", it.text("Description")));
    format.print(limits, limits.isEmpty() ? "No token has a limit" : table.toString(), terminal);
    return ExitCode.OK;
  }
}
