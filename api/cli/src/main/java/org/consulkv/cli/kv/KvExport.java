package org.consulkv.cli.kv;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonWriter;

/// `consul kv export`.
public final class KvExport extends ClientCommand {
  private final Flag noChecks = flags.toggle("no-checks", "Omits the checks of keys");

  public KvExport() {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
    acceptJsonFormat();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv export [options] [PREFIX]",
        "Prints keys as JSON for \"consul kv import\"",
        """
        Each entry has the key, its flags, its value in Base64, and its TTL and checks
        if it has any. Without PREFIX, the command exports all keys that the token may
        read. It fails if the token may not see the checks of one of them.
        """,
        "consul kv export app/ > app.json");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String prefix = KeyArgument.of(arguments);
    Request request =
        client
            .get("/v1/kv/" + PercentEncoding.key(prefix))
            .param("recurse", "")
            .param("details", "");
    try (Progress progress = terminal.progress()) {
      progress.step("Downloading");
      try (Response response = KvPair.orExplained(request.send()).downloaded();
          var bindings = new ExportedBindings(client, prefix)) {
        progress.step("Exporting", Progress.Unit.KEYS, Progress.UNKNOWN);
        Iterator<JsonObject> entries =
            Stream.iterate(KvPair.next(response), Objects::nonNull, _ -> KvPair.next(response))
                .map(pair -> {
                  progress.add(1);
                  if (Objects.requireNonNull(pair).key().contains("\uFFFD")) {
                    terminal.hint(
                        "Some names are not UTF-8, and JSON has U+FFFD in their place. A snapshot"
                            + " keeps them.");
                  }
                  return entry(pair, bindings);
                })
                .iterator();
        JsonWriter.print(entries, "\t", terminal::print);
      }
    }
    return ExitCode.OK;
  }

  private JsonObject entry(KvPair pair, ExportedBindings bindings) {
    JsonObject entry =
        new JsonObject()
            .put("key", pair.key())
            .put("flags", pair.flags())
            .put("value", pair.base64());
    if (!pair.ttl().isEmpty()) {
      entry.put("ttl", pair.ttl());
    }
    JsonObject health = pair.health();
    return health == null || noChecks.isOn()
        ? entry
        : entry.put("binding", bindings.of(pair.key(), health));
  }
}
