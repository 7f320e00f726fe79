package org.consulkv.cli.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Download;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.folder.LineDiff;
import org.consulkv.folder.SyncPlan;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// `consul kv diff`.
public final class KvDiff extends ClientCommand {
  private final Flag from =
      flags.extension(
          "from",
          "POINT",
          "Point in history of the old values; without it, the last change is shown");
  private final Flag to =
      flags.string("to", "POINT", "Point in history of the new values").byDefault("now");
  private final Flag recurse =
      flags.toggle("recurse", "Compares all keys that start with KEY, which may then be omitted");
  private final Flag exclude =
      flags.list("exclude", "GLOB", "With OTHER, ignores the keys with this name or relative path");
  private final Flag fromContext =
      flags.string(
          "from-context", "NAME", "With OTHER, reads KEY from the cluster of this context");
  private final OutputFormat format = outputFormat();

  public KvDiff() {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv diff [options] [KEY] [OTHER]",
        "Shows the last change, or compares two keys, folders or points in history",
        """
        Prints removed lines after "-" and added lines after "+". Binary values appear
        in Base64.

        With OTHER, it compares the values, flags and TTLs of two keys, or of two
        folders if KEY ends with a slash. The exit status is then 0 if they are equal,
        1 if they differ, and 2 after an error.

        Without OTHER, it reads the history, and exits with 0 also if there are
        differences. A POINT is an index, a time in RFC 3339 format, an age such as 5m,
        or "now". The servers need kv_history, which -dev enables.
        """,
        "consul kv diff app/color",
        "consul kv diff -from=5m app/color",
        "consul kv diff -recurse -from=2026-01-31T08:00:00Z app/",
        "consul kv diff staging/web/ config/web/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (comparesTwo(arguments)) {
      return compare(CopiedKeys.names(arguments), client, terminal);
    } else if (exclude.isSet() || fromContext.isSet()) {
      return terminal.fail("Error! -exclude and -from-context need two keys or folders");
    }
    String key = KeyArgument.required(arguments, recurse.isOn());
    if (!from.isSet() && to.isSet()) {
      return terminal.fail("Error! Missing -from: add it, or remove -to to see the last change");
    }
    String start = from.text();
    String end = to.text();
    if (!from.isSet()) {
      long last = LastChange.index(client, key, recurse.isOn());
      start = Long.toString(last - 1);
      end = Long.toString(last);
    }
    try (Response earlier = read(client, key, start);
        Response later = read(client, key, end)) {
      var differences = new Differences(earlier, later);
      if (!format.printed(differences, terminal)) {
        if (!from.isSet() && !differences.hasNext()) {
          terminal.error(
              "The last change kept the values, as a lock does. Pass an index of"
                  + " \"consul kv history\" to -from.");
        }
        differences.forEachRemaining(difference -> print(difference, terminal));
      }
    }
    return ExitCode.OK;
  }

  private boolean comparesTwo(List<String> arguments) {
    return arguments.size() == 2 && !hasMisplacedOptions();
  }

  /// `diff` has 1 for differences and 2 for errors, which is the reverse of our other commands.
  @Override
  protected int exitStatus(List<String> arguments, int status) {
    boolean hasOneName =
        arguments.size() < 2 || (arguments.get(1).startsWith("-") && hasMisplacedOptions());
    if (hasOneName || status == ExitCode.OK) {
      return status;
    }
    return status == ExitCode.NO_MATCH ? 1 : 2;
  }

  private int compare(List<String> names, Client client, Terminal terminal) {
    if (from.isSet() || to.isSet() || recurse.isOn()) {
      return terminal.fail(
          "Error! -from, -to and -recurse read the history of one name. To compare two folders, end"
              + " the first with a slash.");
    }
    Client origin = fromContext.isSet() ? clientOf(fromContext.text(), terminal) : client;
    String history = "To compare two points in the history of a key, pass them as -from and -to.";
    CopiedKeys first =
        CopiedKeys.read(origin, names.getFirst(), exclude.all(), terminal).required(history);
    SyncPlan plan =
        CopiedKeys.read(client, names.getLast(), exclude.all(), terminal)
            .required(history)
            .planFor(first, true);
    if (format.isJson()) {
      OutputFormat.printJson(
          plan.toJson(names.getLast(), Long.parseLong(first.keys().index()), true), terminal);
    } else {
      plan.print(names.getLast(), true, terminal);
    }
    return plan.isEmpty() ? ExitCode.OK : ExitCode.NO_MATCH;
  }

  private Response read(Client client, String key, String point) {
    Request request = KvCalls.get(client, key).param("at", point);
    request.paramIf(recurse.isOn(), "recurse", "");
    return Download.of(KvCalls.read(request));
  }

  private static void print(JsonObject difference, Terminal terminal) {
    JsonObject before = difference.object("Old");
    JsonObject after = difference.object("New");
    String key = difference.text("Key");
    terminal.printData("--- " + label(key, before));
    terminal.printData("+++ " + label(key, after));
    if (before.number("Flags") != after.number("Flags")) {
      terminal.print(
          "flags "
              + Long.toUnsignedString(before.number("Flags"))
              + " -> "
              + Long.toUnsignedString(after.number("Flags")));
    }
    for (String line : LineDiff.ofValues(KvPair.of(before).value(), KvPair.of(after).value())) {
      Color color = line.startsWith("+") ? Color.GREEN : Color.RED;
      color.printData(line, terminal);
    }
  }

  private static String label(String key, JsonObject version) {
    return key + (version.has("Value") ? "@" + version.number("ModifyIndex") : " (missing)");
  }

  /// Merges two lists that are in the order of the keys' bytes, and returns the keys that differ.
  ///
  /// Threading: confined to one thread.
  private static final class Differences implements Iterator<JsonObject> {
    private final Response earlier;
    private final Response later;
    private @Nullable KvPair before;
    private @Nullable KvPair after;

    Differences(Response earlier, Response later) {
      this.earlier = earlier;
      this.later = later;
      before = KvPair.next(earlier);
      after = KvPair.next(later);
    }

    @Override
    public boolean hasNext() {
      while (before != null
          && after != null
          && before.key().equals(after.key())
          && before.flags() == after.flags()
          && before.base64().equals(after.base64())) {
        before = KvPair.next(earlier);
        after = KvPair.next(later);
      }
      return before != null || after != null;
    }

    @Override
    public JsonObject next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      int order =
          before == null || after == null
              ? 0
              : Arrays.compareUnsigned(before.key().getBytes(UTF_8), after.key().getBytes(UTF_8));
      JsonObject difference = new JsonObject().put("Key", "").put("Old", null).put("New", null);
      if (before != null && order <= 0) {
        difference.put("Key", before.key()).put("Old", version(before));
        before = KvPair.next(earlier);
      }
      if (after != null && order >= 0) {
        difference.put("Key", after.key()).put("New", version(after));
        after = KvPair.next(later);
      }
      return difference;
    }

    private static JsonObject version(KvPair pair) {
      return new JsonObject()
          .put("Value", pair.base64())
          .put("Flags", pair.flags())
          .put("ModifyIndex", pair.modifyIndex());
    }
  }
}
