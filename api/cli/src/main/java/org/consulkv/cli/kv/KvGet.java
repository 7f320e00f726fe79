package org.consulkv.cli.kv;

import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonObject;

/// `consul kv get`.
public final class KvGet extends ClientCommand {
  private final Flag base64 =
      flags.toggle("base64", "Base64 encode the value. The default value is false.");
  private final Flag detailed =
      flags.toggle(
          "detailed",
          "Provide additional metadata about the key in addition to the value such as the"
              + " ModifyIndex and any flags that may have been set on the key. The default value is"
              + " false.");
  private final Flag keys =
      flags.toggle(
          "keys",
          "List keys which start with the given prefix, but not their values. This is especially"
              + " useful if you only need the key names themselves. This option is commonly"
              + " combined with the -separator option. The default value is false.");
  private final Flag recurse =
      flags.toggle(
          "recurse",
          "Recursively look at all keys prefixed with the given path. The default value is false.");
  private final Flag separator =
      flags.declare(
          "separator",
          FlagKind.STRING,
          "/",
          "String to use as a separator between keys. The default value is \"/\", but this option"
              + " is only taken into account when paired with the -keys flag.");

  private final Flag at = flags.string("at", "Reads as of an index or a time.").hide();
  private final Flag ttl = flags.toggle("ttl", "Prints the time until the key expires.").hide();
  private final Flag count = flags.toggle("count", "Prints the number of results.").hide();

  /// They are sent as parameters of the same name.
  private final List<Flag> listFlags =
      List.of(
          flags.string("filter", "Lists only keys that match the expression.").hide(),
          flags.string("depth", "Number of levels below the prefix.").hide(),
          flags.string("limit", "Maximum number of results.").hide(),
          flags.string("cursor", "Continues a list that -limit has cut.").hide());

  public KvGet() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul kv get [options] [KEY_OR_PREFIX]

      Prints the value of a key. If the key does not exist, the exit status is 1.

          $ consul kv get redis/config/connections

      With -detailed, also prints its indexes, its flags and the session that holds it:

          $ consul kv get -detailed redis/config/connections

      With -recurse, prints all keys under a prefix with their values as "key:value".
      Succeeds if there are none. Without a prefix, prints all keys.

          $ consul kv get -recurse redis/

      With -keys, lists the keys under a prefix, up to the next separator:

          $ consul kv get -keys redis/

      With -keys or -recurse, you can add -filter=EXPRESSION, -depth=LEVELS, -count,
      and -limit=N, which reports the -cursor of the next page on standard error.

      With -at=INDEX or -at=2026-01-31T12:00:00Z, reads from the history. With -ttl,
      prints the time until the key expires.
    """;
  }

  @Override
  protected String failure() {
    return "Error querying Consul agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    KeyArgument argument = KeyArgument.of(arguments);
    if (!argument.error().isEmpty()) {
      return terminal.fail(argument.error());
    }
    String key = argument.text();
    if (key.isEmpty() && !keys.isOn() && !recurse.isOn()) {
      return terminal.fail("Error! Missing KEY argument");
    }
    Request request = client.get("/v1/kv/" + PercentEncoding.key(key));
    boolean list = keys.isOn() || recurse.isOn();
    if (!list && hasListFlags()) {
      return terminal.fail(
          "Error! -filter, -depth, -count, -limit and -cursor require -keys or -recurse");
    }
    for (Flag flag : listFlags) {
      if (flag.isSet()) {
        request.param(flag.name(), flag.text());
      }
    }
    if (at.isSet()) {
      request.param("at", at.text());
    }
    if (ttl.isOn()) {
      return list
          ? terminal.fail("Error! -ttl requires a single key")
          : printTtl(request, key, terminal);
    }
    if (!separator.text().isEmpty() && (keys.isOn() || hasListFlags())) {
      request.param("separator", separator.text());
    }
    if (count.isOn()) {
      return printCount(request, terminal);
    }
    if (keys.isOn()) {
      return printKeys(request, terminal);
    }
    return recurse.isOn() ? printTree(request, terminal) : printOne(request, key, terminal);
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
    if (!at.isSet() && !hasListFlags()) {
      return KvPair.orNotFound(request.send());
    }
    Response response = KvPair.orExplained(request.send());
    String cursor = response.header("X-Consul-Next-Cursor");
    if (!cursor.isEmpty()) {
      terminal.error("More results: -cursor=" + cursor);
    }
    return response;
  }

  private int printCount(Request request, Terminal terminal) {
    request.param(keys.isOn() ? "keys" : "recurse", "").param("count", "");
    if (!(request.sendOk().json() instanceof JsonObject result)) {
      return terminal.fail("Error! The servers do not support -count");
    }
    terminal.print(Long.toString(result.number("Count")));
    return ExitCode.OK;
  }

  private static int printTtl(Request request, String key, Terminal terminal) {
    Response response = KvPair.orExplained(request.param("details", "").send());
    if (response.status() == KvPair.NOT_FOUND) {
      return terminal.fail("Error! No key exists at: " + key);
    }
    String remaining = JsonObject.objectsOf(response.json()).getFirst().text("ExpiresIn");
    if (remaining.isEmpty()) {
      return terminal.fail("Error! Key has no TTL: " + key);
    }
    terminal.print(remaining);
    return ExitCode.OK;
  }

  private int printKeys(Request request, Terminal terminal) {
    request.param("keys", "");
    Response response = send(request, terminal);
    if (response.status() == KvPair.NOT_FOUND) {
      return ExitCode.OK;
    }
    for (String key : KvPair.keys(response)) {
      terminal.print(key);
    }
    return ExitCode.OK;
  }

  private int printTree(Request request, Terminal terminal) {
    Response response = send(request.param("recurse", ""), terminal);
    if (response.status() == KvPair.NOT_FOUND) {
      return ExitCode.OK;
    }
    boolean first = true;
    for (KvPair pair : KvPair.read(response)) {
      if (!first && detailed.isOn()) {
        terminal.print("");
      }
      first = false;
      terminal.print(
          detailed.isOn()
              ? KvText.detailed(pair, base64.isOn())
              : KvText.line(pair, base64.isOn()));
    }
    return ExitCode.OK;
  }

  private int printOne(Request request, String key, Terminal terminal) {
    Response response = send(request, terminal);
    if (response.status() == KvPair.NOT_FOUND) {
      return terminal.fail("Error! No key exists at: " + key);
    }
    List<KvPair> pairs = KvPair.read(response);
    if (pairs.isEmpty()) {
      return terminal.fail("Error! No key exists at: " + key);
    }
    KvPair pair = pairs.get(0);
    terminal.print(
        detailed.isOn() ? KvText.detailed(pair, base64.isOn()) : KvText.value(pair, base64.isOn()));
    return ExitCode.OK;
  }
}
