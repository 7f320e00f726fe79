package org.consulkv.cli.kv;

import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Download;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.health.HealthText;
import org.consulkv.cli.health.Severity;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul kv health`.
public final class KvHealth extends ClientCommand {
  private final OutputFormat format = outputFormat();

  /// The worst status that was read so far.
  private Severity worst = Severity.PASSING;

  public KvHealth() {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv health [options] [PREFIX]",
        "Shows which keys are healthy, since when and why",
        """
        Lists all keys that start with PREFIX. A key without checks is passing. JSON
        has each check that the token may read, with its output and last changes.

        The exit status is 0 if all keys pass, 2 if the worst is a warning, 3 if one is
        critical, and 1 for an error, such as a prefix without keys.
        """,
        "consul kv health backends/",
        "consul kv health -format=json config/db/primary");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String prefix = KeyArgument.of(arguments);
    try (Response response = list(client, prefix)) {
      if (response.status() == KvPair.NOT_FOUND) {
        return terminal.fail("Error! No key starts with: " + prefix);
      }
      Iterator<JsonObject> keys =
          Stream.iterate(next(response), Objects::nonNull, _ -> next(response))
              .map(health -> Objects.requireNonNull(health))
              .iterator();
      if (!format.printed(keys, terminal)) {
        Color.printTable(table(keys), "STATUS", terminal);
      }
    }
    return worst.exitCode();
  }

  /// Requests the health of all keys under a prefix. The status is 200 or 404.
  static Response list(Client client, String prefix) {
    Request request = client.get(KvCalls.healthPath(prefix));
    return Download.of(KvCalls.read(request.param("recurse", "")));
  }

  /// Describes the first check that has the key's status, on one line. An inherited check can only
  /// explain a failure.
  static String output(JsonObject health) {
    Severity status = Severity.of(health.text("Status"));
    return health.objects("Checks").stream()
        .filter(check -> Severity.of(check.text("Status")) == status)
        .filter(check -> status != Severity.PASSING || !check.text("Role").equals("inherited"))
        .map(check -> HealthText.oneLine(withName(check)))
        .findFirst()
        .orElse(health.isTrue("Filtered") ? "(the token may not read the check)" : "");
  }

  /// The output, after `NODE/ID` unless it is that of the key's own check.
  private static String withName(JsonObject check) {
    String output = check.text("Output");
    if (check.text("Role").equals("own")) {
      return output;
    }
    String id = check.text("CheckID");
    String node = check.text("Node");
    return (NodeNames.isVirtual(node)
            ? (id + " " + NodeNames.NO_AGENT).strip()
            : node + (id.isEmpty() ? "" : "/" + id))
        + (output.isBlank() ? "" : ": " + output);
  }

  private @Nullable JsonObject next(Response response) {
    if (!(response.nextElement() instanceof JsonObject health)) {
      return null;
    }
    worst = Collections.min(List.of(worst, Severity.of(health.text("Status"))));
    return health;
  }

  private static String table(Iterator<JsonObject> keys) {
    Instant now = Instant.now();
    Columns table = new Columns().row("KEY", "STATUS", "SINCE", "OUTPUT");
    keys.forEachRemaining(health ->
        table.row(
            health.text("Key"),
            health.text("Status") + (health.isTrue("Starting") ? " (starting)" : ""),
            HealthText.ago(health.text("Since"), now),
            output(health)));
    return table.toString();
  }
}
