package org.consulkv.cli.operator;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ByteSize;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// `consul operator top`.
public final class Top extends ClientCommand {
  private static final List<String> MEASURES =
      List.of("Busy", "Reads", "Writes", "Refused", "Waiting");

  private final Flag sort =
      flags
          .string("sort", "COLUMN", "Sorts callers by busy, reads, writes, refused or waiting")
          .byDefault("busy");
  private final Flag rows =
      flags.unsigned("rows", "10", "Prints at most this many rows of each table");
  private final OutputFormat format = outputFormat();

  public Top() {
    super(RequestScope.DATACENTER, "Error reading the load");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul operator top [options] [PREFIX]",
        "Shows which callers cause the load, and which keys hold the data",
        """
        A caller is a token, or the address of a client without one. Rates cover the
        last 10 to 15 seconds, summed over all servers. Busy is the average number of
        its requests in progress, and Waiting the number of its blocking queries.

        The second table has the largest folders and keys. With PREFIX, only that table
        is printed, for the keys below the prefix. The command needs no leader. With
        ACLs, you need operator:read, and see only keys that you may list. "consul
        operator limit set" slows a token down.
        """,
        "consul operator top -sort=writes");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() > 1) {
      throw CommandError.surplus(
          "Too many arguments (expected at most 1, got " + arguments.size() + ")");
    }
    String measure = MEASURES.stream().filter(sort.text()::equalsIgnoreCase).findFirst().orElse("");
    if (measure.isEmpty()) {
      return terminal.fail("Invalid -sort: must be busy, reads, writes, refused or waiting");
    }
    long most = rows.number();
    boolean json = format.isJson();
    var result = new JsonObject();
    int exitCode = ExitCode.OK;
    if (arguments.isEmpty()) {
      JsonObject load = client.get("/v1/operator/top/callers").sendOk().object();
      List<JsonObject> callers =
          load.objects("Callers").stream()
              .sorted(Comparator.<JsonObject>comparingDouble(it -> value(it, measure)).reversed())
              .limit(most)
              .toList();
      result.put("Callers", callers).put("Servers", load.list("Servers"));
      exitCode = reportSkipped(load.objects("Servers"), terminal);
      // Printed at once, because counting keys takes longer and may be refused in an overload.
      if (!json) {
        terminal.printText(callerTable(callers) + "\n");
      }
    }
    String prefix = arguments.isEmpty() ? "" : arguments.getFirst().replaceFirst("^/", "");
    Request prefixes = client.get("/v1/operator/top/prefixes").param("prefix", prefix);
    JsonObject data = prefixes.param("stale", "").sendOk().object();
    data.put("Prefixes", data.objects("Prefixes").stream().limit(most).toList());
    format.print(result.put("Data", data), prefixTable(data), terminal);
    noteHiddenResults(client, terminal);
    return exitCode;
  }

  /// Names the servers that are missing from the sums, and fails if that is all of them.
  private static int reportSkipped(List<JsonObject> servers, Terminal terminal) {
    List<JsonObject> skipped = servers.stream().filter(it -> !it.text("Error").isEmpty()).toList();
    skipped.forEach(
        it -> terminal.error("Skipped server " + it.text("Node") + ": " + it.text("Error")));
    return skipped.size() < servers.size()
        ? ExitCode.OK
        : terminal.fail("Error reading the load: no server has answered");
  }

  private static Columns callerTable(List<JsonObject> callers) {
    Columns table =
        new Columns()
            .row(
                "Caller",
                "Busy",
                "Reads/s",
                "Writes/s",
                "Refused/s",
                "Waiting",
                "Limit",
                "Description");
    for (JsonObject caller : callers) {
      table.row(
          name(caller),
          String.format(Locale.ROOT, "%.3f", value(caller, "Busy")),
          rate(caller, "Reads"),
          rate(caller, "Writes"),
          rate(caller, "Refused"),
          caller.text("Waiting"),
          caller.number("Limit") == 0 ? "-" : caller.text("Limit") + "/s",
          caller.text("Description"));
    }
    return table;
  }

  private static String name(JsonObject caller) {
    if (!caller.text("Name").isEmpty()) {
      return caller.text("Name");
    }
    return caller.text("Kind").equals("address") ? "(no address)" : "(" + caller.text("Kind") + ")";
  }

  private static String rate(JsonObject caller, String measure) {
    return String.format(Locale.ROOT, "%.1f", value(caller, measure));
  }

  private static double value(JsonObject caller, String measure) {
    return caller.has(measure) ? Double.parseDouble(caller.text(measure)) : 0;
  }

  private static String prefixTable(JsonObject data) {
    Columns table = new Columns().row("Prefix", "Keys", "Size");
    data.objects("Prefixes").forEach(it -> addSize(table, it.text("Prefix"), it));
    addSize(table, "(total)", data);
    return table.toString();
  }

  private static void addSize(Columns table, String name, JsonObject size) {
    String bound = size.isTrue("Partial") ? ">" : "";
    table.row(name, bound + size.text("Keys"), bound + ByteSize.format(size.number("Bytes")));
  }
}
