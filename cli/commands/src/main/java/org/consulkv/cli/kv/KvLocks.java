package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.process.ExitCode;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv locks`.
public final class KvLocks extends ClientCommand {
  private final OutputFormat format = outputFormat();

  public KvLocks() {
    super(RequestScope.NAMESPACE, "Error listing locks");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv locks [options] [PREFIX]",
        "Lists the locks with their holders and the number of waiters",
        """
        Lists up to 1000 locked keys that start with PREFIX. A lock is "revoked" if its
        holder has lost it but may still be working: nobody gets it before that holder
        has stopped or its TTL has passed. Only waiters in the queue of a fair lock are
        counted. The name and the node of a holder need session:read.
        """,
        "consul kv locks",
        "consul kv locks -format=json jobs/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String prefix = KeyArgument.of(arguments);
    JsonObject report;
    try (Response response = KvCalls.locks(client, prefix).send()) {
      if (response.status() == KvPair.NOT_FOUND) {
        return terminal.fail(
            "Error! Listing locks needs agents and servers of consul-kv 3.0 or later. With others,"
                + " \"consul kv get -recurse -detailed\" shows the session of each key.");
      }
      response.expect(200);
      report = response.requiredObject();
    }
    List<JsonObject> locks = report.objects("Locks");
    if (!format.printed(report, terminal)) {
      if (locks.isEmpty()) {
        terminal.error("No locks found under " + Quoting.go(prefix));
      } else {
        terminal.printText(table(locks));
      }
    }
    if (report.isTrue("Truncated")) {
      terminal.error("There are more locks. To see them, give a longer PREFIX.");
    }
    return ExitCode.OK;
  }

  private static String table(List<JsonObject> locks) {
    Columns table = new Columns().row("KEY", "STATUS", "WAITERS", "SESSION", "NODE", "NAME");
    for (JsonObject lock : locks) {
      String node = lock.text("Node");
      table.row(
          lock.text("Key"),
          lock.text("Status"),
          Long.toString(lock.number("Waiters")),
          lock.text("Session"),
          NodeNames.isVirtual(node) ? NodeNames.NO_AGENT : node,
          lock.text("Name"));
    }
    return table.toString();
  }
}
