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
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator upgrade status`.
public final class UpgradeStatus extends ClientCommand {
  private final OutputFormat format = outputFormat();

  public UpgradeStatus() {
    super(RequestScope.DATACENTER, "Error reading the status of the upgrade");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator upgrade status [options]",
        "Shows whether an upgrade can be finalized",
        """
        Prints the state version of the datacenter, and the latest one that each server
        supports. You need operator:read.
        """,
        "consul operator upgrade status");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    JsonObject status = send(client.get("/v1/operator/upgrade"));
    Columns table = new Columns().row("Node", "ID", "Supports");
    for (JsonObject server : status.objects("Servers")) {
      long latest = server.number("LatestVersion");
      table.row(
          server.text("Node"), server.text("ID"), latest == 0 ? "no answer" : "version " + latest);
    }
    String text = "State version: " + status.text("StateVersion") + "\n\n" + table + "\n\n";
    format.print(status, text + nextStep(status), terminal);
    return ExitCode.OK;
  }

  private static String nextStep(JsonObject status) {
    if (status.isTrue("Finalized")) {
      return "There is no upgrade to finalize.";
    }
    String latest = status.text("LatestVersion");
    return status.isTrue("CanFinalize")
        ? "All servers support version "
            + latest
            + ". To use its features, run \"consul operator upgrade finalize\",\n"
            + "which prevents a downgrade."
        : "The upgrade can be finalized when all servers answer and support version "
            + latest
            + ".";
  }

  /// Sends a request to a route that Consul's agents do not have.
  static JsonObject send(Request request) {
    try (Response response = request.send()) {
      if (response.status() == 404) {
        throw new ClientError("this command needs an agent of consul-kv");
      }
      response.expect(200);
      return response.requiredObject();
    }
  }
}
