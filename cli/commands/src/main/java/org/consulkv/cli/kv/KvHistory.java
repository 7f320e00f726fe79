package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv history`.
public final class KvHistory extends ClientCommand {
  private static final int SHOWN_BYTES = 60;

  private final Flag limit = flags.string("limit", "N", "Lists only the latest N versions");
  private final Flag recurse =
      flags.toggle(
          "recurse",
          "Lists the changes of all keys that start with KEY, which may then be omitted");
  private final OutputFormat format = outputFormat();

  public KvHistory() {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv history [options] [KEY]",
        "Shows how a key or a prefix has changed, newest version first",
        """
        Each line has the index and time of a change, the writer's accessor ID,
        and the start of the value. To get a whole value, pass its index to
        "consul kv get -at". With -recurse, a line also has the key, and whether it
        was created, updated or deleted. The servers need kv_history, which -dev
        enables. A line also has the -message of its change and, if you have acl:read,
        the name that the writer's token had.
        """,
        "consul kv history -limit=10 app/color",
        "consul kv history -recurse app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, recurse.isOn());
    Request request = KvCalls.history(client, key);
    request.paramIf(limit.isSet(), "limit", limit.text());
    request.paramIf(recurse.isOn(), "recurse", "");
    Response response = KvCalls.read(request);
    if (response.status() == KvPair.NOT_FOUND) {
      terminal.error("Error! No history exists for: " + key);
      terminal.hint("For a folder, add -recurse before its name. \"consul kv ls\" lists the keys.");
      KeyArgument.noteNeighbour(client, key, terminal);
      return ExitCode.FAILED;
    }
    List<JsonObject> versions = response.objects();
    if (format.printed(versions, terminal)) {
      return ExitCode.OK;
    }

    List<String> columns = new ArrayList<>(List.of("Index", "Time", "AccessorID"));
    if (has(versions, "Author")) {
      columns.add("Author");
    }
    if (recurse.isOn()) {
      columns.addAll(List.of("Change", "Key"));
    }
    if (has(versions, "Message")) {
      columns.add("Message");
    }
    columns.add("Value");
    Columns table = new Columns().row(columns);
    for (JsonObject version : versions) {
      table.row(columns.stream().map(column -> cell(version, column)).toList());
    }
    terminal.printText(table.toString());
    return ExitCode.OK;
  }

  private static boolean has(List<JsonObject> versions, String field) {
    return versions.stream().anyMatch(it -> !it.text(field).isEmpty());
  }

  private static String cell(JsonObject version, String column) {
    if (column.equals("Value")) {
      return version.isTrue("Deleted") ? "(deleted)" : preview(version.object("KV").text("Value"));
    }
    return version.text(column).isEmpty() ? "-" : version.text(column);
  }

  /// The start of a value, quoted, on one line.
  static String preview(String base64) {
    byte[] value = Base64.getDecoder().decode(base64);
    String start = Quoting.go(new String(value, 0, Math.min(value.length, SHOWN_BYTES), UTF_8));
    return value.length > SHOWN_BYTES ? start + "... (" + value.length + " bytes)" : start;
  }
}
