package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;

/// `consul kv history`.
public final class KvHistory extends ClientCommand {
  private static final int SHOWN_BYTES = 60;

  private final Flag limit = flags.string("limit", "N", "Lists only the latest N versions");

  public KvHistory() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv history [options] KEY",
        "Shows how a key has changed, newest version first",
        """
        Each line has the index and time of a change, the writer's accessor ID,
        and the start of the value. To get a whole value, pass its index to
        "consul kv get -at". The servers need kv_history.
        """,
        "consul kv history -limit=10 app/color");
  }

  @Override
  protected String failure() {
    return "Error querying Consul agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, false);
    Request request = client.get("/v1/kv-history/" + PercentEncoding.key(key));
    if (limit.isSet()) {
      request.param("limit", limit.text());
    }
    Response response = KvPair.orExplained(request.send());
    if (response.status() == KvPair.NOT_FOUND) {
      return terminal.fail("Error! No history exists for: " + key);
    }
    Columns table = new Columns().row("Index", "Time", "AccessorID", "Value");
    for (JsonObject version : JsonObject.objectsOf(response.json())) {
      table.row(
          Long.toString(version.number("Index")),
          orDash(version.text("Time")),
          orDash(version.text("AccessorID")),
          version.isTrue("Deleted") ? "(deleted)" : preview(version.object("KV").text("Value")));
    }
    terminal.print(table.toString());
    return ExitCode.OK;
  }

  private static String orDash(String text) {
    return text.isEmpty() ? "-" : text;
  }

  private static String preview(String base64) {
    byte[] value = Base64.getDecoder().decode(base64);
    String start = Quoting.go(new String(value, 0, Math.min(value.length, SHOWN_BYTES), UTF_8));
    return value.length > SHOWN_BYTES ? start + "... (" + value.length + " bytes)" : start;
  }
}
