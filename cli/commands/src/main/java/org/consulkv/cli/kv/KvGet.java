package org.consulkv.cli.kv;

import java.util.Iterator;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Download;
import org.consulkv.cli.command.ClientCommand;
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

/// `consul kv get`.
public final class KvGet extends ClientCommand {
  private final Flag base64 = flags.toggle("base64", "Prints values in Base64");
  private final Flag detailed =
      flags.toggle("detailed", "Also prints the indexes, flags, session and health of each key");
  private final Flag keys =
      flags.toggle("keys", "Lists only names, up to the next separator after the prefix");
  private final Flag recurse =
      flags.toggle(
          "recurse", "Prints all keys under the prefix as KEY:VALUE; with -keys, all names");
  private final Flag separator =
      flags
          .string(
              "separator", "TEXT", "Divides keys into levels for -keys and -depth; empty for none")
          .byDefault("/");

  private final Flag at =
      flags.extension("at", "POINT", "Reads the state at this point in the history");
  private final Flag ttl =
      flags.toggle("ttl", "Prints the remaining lifetime instead of the value").asExtension();
  private final Flag passing =
      flags.toggle("passing", "Treats keys as missing unless all their checks pass").asExtension();
  private final Flag raw =
      flags.toggle("raw", "Prints exactly the bytes of the value, without a final line break");
  private final Flag count =
      flags.toggle("count", "Prints only the number of results").asExtension();

  /// They are sent as parameters of the same name.
  private final List<Flag> listFlags =
      List.of(
          flags.extension(
              "filter", "EXPRESSION", "Lists only keys that match, such as 'JSON.port > 1024'"),
          flags.extension("depth", "N", "Descends at most N levels below the prefix"),
          flags.extension(
              "limit", "N", "Stops after N results, and prints a cursor on standard error"),
          flags.extension("cursor", "CURSOR", "Continues a list that -limit has truncated"));

  private final OutputFormat format = outputFormat();

  public KvGet() {
    super(RequestScope.NAMESPACE, "Error querying Consul agent");
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv get [options] [KEY]",
        "Reads one key, or lists a prefix",
        """
        With -keys or -recurse, KEY is a prefix and may be omitted. Only then can you
        use -count, -cursor, -depth, -filter and -limit. A missing key is an error; a
        prefix without keys is not. JSON has the values in Base64, as the HTTP API.

        A POINT is an index, a time in RFC 3339 format, an age such as 5m, or "now".
        Reading the past needs kv_history on the servers, which -dev enables.
        """,
        "consul kv get app/color",
        "consul kv get -raw app/logo > logo.png",
        "consul kv get -keys app/",
        "consul kv get -recurse -passing backends/",
        "consul kv get -recurse -filter='Size > 1024' -limit=20 app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    boolean list = keys.isOn() || recurse.isOn();
    String key = KeyArgument.required(arguments, list);
    Request request = KvCalls.get(client, key);
    if (raw.isOn() && (list || detailed.isOn() || base64.isOn() || ttl.isOn() || format.isJson())) {
      return terminal.fail(
          "Error! -raw prints one value as it is: remove it, or -keys, -recurse, -detailed,"
              + " -base64, -ttl and -format");
    }
    if (!list && hasListFlags()) {
      return terminal.fail(
          "Error! -filter, -depth, -count, -limit and -cursor require -keys or -recurse");
    }
    for (Flag flag : listFlags) {
      request.paramIf(flag.isSet(), flag.name(), flag.text());
    }
    request.paramIf(at.isSet(), "at", at.text());
    request.paramIf(passing.isOn(), "passing", "");
    if (ttl.isOn()) {
      return list
          ? terminal.fail("Error! -ttl requires a single key")
          : printTtl(client, request, key, terminal);
    }
    boolean allNames = keys.isOn() && recurse.isOn() && !separator.isSet();
    if (!allNames && (keys.isOn() || hasListFlags()) && !separator.text().isEmpty()) {
      request.param("separator", separator.text());
    }
    request.paramIf(list, keys.isOn() ? "keys" : "recurse", "");
    if (count.isOn()) {
      return printCount(request, terminal);
    }
    request.paramIf(!keys.isOn() && detailed.isOn() && !at.isSet(), "details", "");
    if (format.isJson()) {
      return printJson(client, request, key, terminal);
    }
    if (keys.isOn()) {
      return printKeys(request, terminal);
    }

    return recurse.isOn() ? printTree(request, terminal) : printOne(client, request, key, terminal);
  }

  private boolean hasListFlags() {
    for (Flag flag : listFlags) {
      if (flag.isSet()) {
        return true;
      }
    }
    return count.isOn();
  }

  private Response send(Request request, Terminal terminal) {

    Response response = KvCalls.read(request);
    String cursor = response.header("X-Consul-Next-Cursor");
    if (!cursor.isEmpty()) {
      terminal.error("More results: -cursor=" + cursor);
    }
    return response;
  }

  private int printCount(Request request, Terminal terminal) {
    request.param("count", "");
    if (!(request.sendOk().json() instanceof JsonObject result)) {
      return terminal.fail("Error! The servers do not support -count");
    }
    format.print(result, Long.toString(result.number("Count")), terminal);
    return ExitCode.OK;
  }

  private int printTtl(Client client, Request request, String key, Terminal terminal) {
    Response response = KvCalls.read(request.param("details", ""));
    if (response.status() == KvPair.NOT_FOUND) {
      return missing(client, key, terminal);
    }
    String remaining = response.objects().getFirst().text("ExpiresIn");
    if (remaining.isEmpty()) {
      return terminal.fail("Error! Key has no TTL: " + key);
    }
    format.print(new JsonObject().put("Key", key).put("ExpiresIn", remaining), remaining, terminal);
    return ExitCode.OK;
  }

  private int missing(Client client, String key, Terminal terminal) {
    terminal.error(
        (passing.isOn() ? "Error! No passing key exists at: " : "Error! No key exists at: ") + key);
    if (key.endsWith("/")) {
      terminal.hint("To read the keys of a folder, add -recurse before its name.");
    } else if (passing.isOn()) {
      terminal.hint("If the key exists, \"consul kv health KEY\" shows why it does not pass.");
    } else {
      KeyArgument.noteFolder(client, key, terminal);
      KeyArgument.noteNeighbour(client, key, terminal);
    }
    KeyArgument.noteWildcard(key, terminal);
    return ExitCode.FAILED;
  }

  private int printJson(Client client, Request request, String key, Terminal terminal) {
    boolean list = keys.isOn() || recurse.isOn();

    try (Response response = Download.of(send(request, terminal))) {
      Iterator<Object> entries = KvPair.elements(response);
      if (!list && !entries.hasNext()) {
        return missing(client, key, terminal);
      }
      OutputFormat.printJson(list ? entries : entries.next(), terminal);
    }
    return ExitCode.OK;
  }

  private int printKeys(Request request, Terminal terminal) {
    try (Response response = Download.of(send(request, terminal))) {
      KvPair.elements(response).forEachRemaining(key -> terminal.printData(JsonObject.textOf(key)));
    }
    return ExitCode.OK;
  }

  private int printTree(Request request, Terminal terminal) {
    try (Response response = Download.of(send(request, terminal))) {
      boolean first = true;
      for (KvPair pair = KvPair.next(response); pair != null; pair = KvPair.next(response)) {
        if (!first && detailed.isOn()) {
          terminal.print("");
        }
        first = false;
        terminal.printData(
            detailed.isOn()
                ? KvText.detailed(pair, base64.isOn())
                : KvText.line(pair, base64.isOn()));
      }
    }
    return ExitCode.OK;
  }

  private int printOne(Client client, Request request, String key, Terminal terminal) {
    KvPair pair;
    try (Response response = send(request, terminal)) {
      pair = KvPair.next(response);
    }
    if (pair == null) {
      return missing(client, key, terminal);
    }
    if (raw.isOn()) {
      terminal.printRaw(pair.value());
      return ExitCode.OK;
    }
    terminal.printData(
        detailed.isOn() ? KvText.detailed(pair, base64.isOn()) : KvText.value(pair, base64.isOn()));
    return ExitCode.OK;
  }
}
