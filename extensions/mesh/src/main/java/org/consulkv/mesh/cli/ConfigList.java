package org.consulkv.mesh.cli;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul config list`.
public final class ConfigList extends ClientCommand {
  private final Flag kind =
      flags.string("kind", "KIND", "Kind to list, such as service-defaults; required");
  private final Flag filter =
      flags.string("filter", "EXPRESSION", "Lists only the entries that match");
  private final OutputFormat format = outputFormat();

  public ConfigList() {
    super(RequestScope.NAMESPACE, "Error listing config entries");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul config list -kind=KIND [options]",
        "Lists the names of the entries of one kind",
        "",
        "consul config list -kind=service-defaults");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (kind.text().isEmpty()) {
      return terminal.fail(EntryFlags.NO_KIND);
    }
    Request request = client.get("/v1/config/" + PercentEncoding.key(kind.text()));
    request.paramIfGiven("filter", filter.text());
    List<JsonObject> entries = request.sendOk().objects();
    format.print(
        entries, entries.stream().map(it -> it.text(it.has("Name") ? "Name" : "Kind")), terminal);
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return EntryFlags.hintsOnKind(kind.text(), failed.kind());
  }
}
