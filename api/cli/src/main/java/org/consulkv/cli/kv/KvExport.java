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
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonWriter;

/// `consul kv export`.
public final class KvExport extends ClientCommand {
  public KvExport() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv export [options] [PREFIX]",
        "Prints keys as JSON for \"consul kv import\"",
        """
        Each entry has the key, its flags, its value in Base64, and its TTL if it has
        one. Without PREFIX, the command exports all keys that the token may read.
        """,
        "consul kv export app/ > app.json");
  }

  @Override
  protected String failure() {
    return "Error querying Consul agent";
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
      try (Response response = KvPair.orNotFound(request.send()).downloaded()) {
        progress.step("Exporting", Progress.Unit.KEYS, Progress.UNKNOWN);
        Iterator<JsonObject> entries =
            Stream.iterate(KvPair.next(response), Objects::nonNull, _ -> KvPair.next(response))
                .map(pair -> {
                  progress.add(1);
                  return entry(Objects.requireNonNull(pair));
                })
                .iterator();
        JsonWriter.print(entries, "\t", terminal::print);
      }
    }
    return ExitCode.OK;
  }

  private static JsonObject entry(KvPair pair) {
    JsonObject entry =
        new JsonObject()
            .put("key", pair.key())
            .put("flags", pair.flags())
            .put("value", pair.base64());
    return pair.ttl().isEmpty() ? entry : entry.put("ttl", pair.ttl());
  }
}
