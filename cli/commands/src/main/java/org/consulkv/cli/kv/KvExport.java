package org.consulkv.cli.kv;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Download;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputData;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.snapshot.SnapshotFile;
import org.consulkv.cli.snapshot.StateReader;
import org.consulkv.cli.snapshot.StateReader.SavedKey;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// `consul kv export`.
public final class KvExport extends ClientCommand {
  private final Flag noChecks = flags.toggle("no-checks", "Omits the checks of keys");
  private final Flag partial =
      flags.toggle("partial", "Omits the keys that the token may not read, instead of failing");

  private final Flag snapshot =
      flags.string("snapshot", "FILE", "Reads the keys from this snapshot, without an agent");
  private final StateReader reader;

  public KvExport(StateReader reader) {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
    this.reader = reader;
    acceptJsonFormat();
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv export [options] [PREFIX]",
        "Prints keys as JSON for \"consul kv import\"",
        """
        Each entry has the key, its flags, its value in Base64, and its TTL and checks
        if it has any. Without PREFIX, the command exports all keys. It fails if the
        token may not read one of them, or its checks. It omits the keys of sessions
        with Behavior=delete, which an import would make permanent.

        With -snapshot, it reads a backup in either format. That needs no token, and
        memory only for the keys with the prefix.
        """,
        "consul kv export app/ > app.json",
        "consul kv export -snapshot=backup.snap app/ | consul kv import -");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String prefix = KeyArgument.of(arguments);
    if (snapshot.isSet()) {
      return exportSnapshot(prefix, terminal);
    }
    Request request = KvCalls.list(client, prefix).param("details", "");
    try (Progress progress = terminal.progress()) {
      progress.step("Downloading");
      try (Response response = Download.of(KvCalls.read(request));
          var bindings = new ExportedBindings(client, prefix)) {
        if (!partial.isOn() && mayBePartial(client, prefix)) {
          throw new CommandError(
              "Error! Permission denied: the token may not read all keys under "
                  + Quoting.go(prefix)
                  + ". Use a token that may, or -partial to export the others",
              client.hasToken()
                  ? List.of()
                  : List.of("Pass a token with -token or CONSUL_HTTP_TOKEN."));
        }
        var ephemeral = new EphemeralKeys(client, terminal);
        Stream<KvPair> pairs =
            Stream.iterate(KvPair.next(response), Objects::nonNull, _ -> KvPair.next(response))
                .map(pair -> Objects.requireNonNull(pair))
                .filter(pair -> !ephemeral.includes(pair));
        print(pairs, bindings::of, progress, terminal);
      }
    }
    return ExitCode.OK;
  }

  /// Call it after the list was requested. An agent reports hidden keys only to callers with a
  /// token. For others, the preview of a rollback shows whether a rule could hide any: it needs to
  /// read the whole prefix, which the agent checks even if it has no history.
  private static boolean mayBePartial(Client client, String prefix) {
    if (client.hasToken()) {
      return client.usage().hasHiddenResults();
    }
    Request preview = KvCalls.rollback(client, prefix, "now", true);
    try (Response response = preview.param("recurse", "").send()) {
      return response.hasKind(FailureKind.FORBIDDEN);
    }
  }

  /// Prints nothing before the checksums of the file are verified.
  private int exportSnapshot(String prefix, Terminal terminal) {
    List<SavedKey> keys = new ArrayList<>();
    try (Progress progress = terminal.progress();
        InputData data = InputData.ofFile(snapshot.text(), progress)) {
      var _ =
          SnapshotFile.read(
              progress.reading("Reading", data.rewind(), data.size()),
              state -> keys.addAll(reader.keys(state, prefix)));
      print(keys.stream().map(KvExport::pair), ExportedBindings::fromHealth, progress, terminal);
    } catch (FileNotFoundException e) {
      return terminal.fail(
          "Error opening snapshot file: " + InputFiles.openError(snapshot.text(), e));
    } catch (IOException e) {
      return terminal.fail("Error reading snapshot: " + e.getMessage());
    }
    if (keys.isEmpty()) {
      terminal.hint(
          "The snapshot has no key with this prefix to export. \"consul snapshot inspect -kvdetails"
              + " FILE\" lists its folders.");
    }
    return ExitCode.OK;
  }

  private static KvPair pair(SavedKey saved) {
    String base64 = Base64.getEncoder().encodeToString(saved.value().shared());
    return new KvPair(
        saved.key(), base64, saved.flags(), 0, "", 0, 0, saved.ttl(), saved.health(), 0);
  }

  /// @param bindings returns the binding of a key with this health
  private void print(
      Stream<KvPair> pairs,
      BiFunction<String, JsonObject, JsonObject> bindings,
      Progress progress,
      Terminal terminal) {
    progress.step("Exporting", Progress.Unit.KEYS, Progress.UNKNOWN);
    Iterator<JsonObject> entries =
        pairs
            .filter(pair -> !WatchKeyNames.matches(pair.key()))
            .map(pair -> {
              progress.add(1);
              if (pair.key().contains("\uFFFD")) {
                terminal.hint(
                    "Some names are not UTF-8, and JSON has U+FFFD in their place. A snapshot"
                        + " keeps them.");
              }
              return entry(pair, bindings);
            })
            .iterator();
    JsonWriter.print(entries, "\t", terminal::printData);
  }

  private JsonObject entry(KvPair pair, BiFunction<String, JsonObject, JsonObject> bindings) {
    JsonObject entry =
        new JsonObject()
            .put("key", pair.key())
            .put("flags", pair.flags())
            .put("value", pair.base64());
    entry.putIfGiven("ttl", pair.ttl());
    JsonObject health = pair.health();
    return health == null || noChecks.isOn()
        ? entry
        : entry.put("binding", bindings.apply(pair.key(), health));
  }
}
