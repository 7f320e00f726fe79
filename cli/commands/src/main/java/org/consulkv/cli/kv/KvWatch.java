package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.watch.WatchLoop;
import org.consulkv.watch.ChangeWatcher;
import org.consulkv.watch.WatchQuery;
import org.consulkv.watch.WatchResult;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;

/// `consul kv watch`.
///
/// Threading: confined to one thread.
public final class KvWatch extends ClientCommand {
  private static final long MAX_RETRY_SECONDS = 2;

  private final Flag passing =
      flags
          .toggle("passing", "Treats keys as deleted while one of their checks does not pass")
          .asExtension();
  private final Flag initial = flags.toggle("initial", "Starts with a line for each existing key");
  private final OutputFormat format = outputFormat();
  private final ClientClock clock;

  /// A hash of each entry, to find the changes if the stream starts again with the whole state.
  private final Map<String, UUID> known = new HashMap<>();

  private boolean started;
  private String reportedFailure = "";

  public KvWatch() {
    this(SystemClock.INSTANCE);
  }

  KvWatch(ClientClock clock) {
    super(RequestScope.NAMESPACE, "Error watching keys");
    this.clock = clock;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv watch [options] [PREFIX]",
        "Watches a prefix and prints a line for each change",
        """
        A line has the index, "put" or "delete", the key, and the start of the value.
        JSON is one object on each line, with the whole value in Base64.

        The command runs until you interrupt it. If the connection is lost, it
        reconnects and prints the changes that it missed. To run a program, use "consul
        watch".
        """,
        "consul kv watch app/",
        "consul kv watch -passing -initial -format=json backends/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (!hasMisplacedOptions()) {
      KeyArgument.explainSurplus(
          "To run a program for each change, use: consul watch -type=keyprefix -prefix=PREFIX"
              + " PROGRAM",
          terminal);
    }
    String prefix = KeyArgument.of(arguments);
    var spec =
        new WatchSpec(
            "keyprefix",
            "",
            "/" + prefix,
            "",
            "",
            List.of(),
            passing.isOn(),
            "",
            "",
            "",
            "",
            false,
            false);
    Watcher.WatchHandler handler =
        (_, events) -> {
          apply(events, terminal);
          if (!started) {
            terminal.error(
                "Watching "
                    + Quoting.go(prefix)
                    + " (readable keys: "
                    + known.size()
                    + "). Press Ctrl-C to stop.");
            noteHiddenResults(client, terminal);
            started = true;
          }
          return true;
        };
    try (InterruptHandler _ = InterruptHandler.exitsWith(ExitCode.OK)) {
      var loop = new WatchLoop(clock, (error, failures, _) -> recover(error, failures, terminal));
      new ChangeWatcher(client, WatchQuery.of(spec), handler).run(loop);
      return ExitCode.OK;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// A failure at the start is probably a wrong address or token, which waiting does not correct.
  private Duration recover(ClientError error, int failures, Terminal terminal) {
    if (!started) {
      throw error;
    }
    if (!error.text().equals(reportedFailure)) {
      reportedFailure = error.text();
      terminal.error(failure() + ", will retry: " + reportedFailure);
    }
    return WatchLoop.doubling(failures, MAX_RETRY_SECONDS);
  }

  private void apply(WatchResult events, Terminal terminal) {
    reportedFailure = "";
    Set<String> unconfirmed = new TreeSet<>();
    events.forEachObject(event -> {
      String key = event.text("Key");
      switch (event.text("Type")) {
        case "reset" -> unconfirmed.addAll(known.keySet());
        case "put" -> {
          unconfirmed.remove(key);
          UUID hash = hash(event);
          if (!hash.equals(known.put(key, hash)) && (started || initial.isOn())) {
            printPut(event, terminal);
          }
        }
        case "delete" -> delete(key, event.number("Index"), terminal);
        case "sync" -> unconfirmed.forEach(gone -> delete(gone, event.number("Index"), terminal));
        default -> {}
      }
    });
  }

  /// The index alone is not enough, because a new or restored cluster uses it again.
  private static UUID hash(JsonObject entry) {
    String content =
        String.join(
            " ",
            entry.text("ModifyIndex"),
            entry.text("Flags"),
            entry.text("Session"),
            entry.text("Value"));
    return UUID.nameUUIDFromBytes(content.getBytes(UTF_8));
  }

  private void printPut(JsonObject event, Terminal terminal) {
    JsonObject change =
        change("put", event.text("Key"), event.number("Index"))
            .put("Value", event.text("Value"))
            .put("Flags", event.number("Flags"))
            .put("Session", event.text("Session"));
    print(change, Color.GREEN, " " + KvHistory.preview(event.text("Value")), terminal);
  }

  private void delete(String key, long index, Terminal terminal) {
    known.remove(key);
    print(change("delete", key, index), Color.RED, "", terminal);
  }

  private static JsonObject change(String type, String key, long index) {
    return new JsonObject().put("Type", type).put("Index", index).put("Key", key);
  }

  private void print(JsonObject change, Color color, String suffix, Terminal terminal) {
    if (format.isJson()) {
      terminal.printData(JsonWriter.compact(change));
      return;
    }

    String key = Quoting.printable(change.text("Key"));
    color.print(change.text("Index") + " ", change.text("Type"), " " + key + suffix, terminal);
  }
}
