package org.consulkv.cli.kv;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonNumber;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// `consul kv import`.
public final class KvImport extends ClientCommand {
  private static final String EXPECTED =
      "expected a list as \"consul kv export\" prints it:"
          + " [{\"key\": \"a/b\", \"flags\": 0, \"value\": \"BASE64\"}, ...]";

  private final Flag prefix = flags.string("prefix", "PREFIX", "Writes the keys into this folder");

  public KvImport() {
    super(RequestScope.NAMESPACE);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv import [options] DATA",
        "Writes the keys of an export",
        """
        DATA is the output of "consul kv export": the JSON itself, @FILE, or - for
        standard input. Keys are written one at a time, so after an error the earlier
        ones remain. TTLs start again.
        """,
        "consul kv import @app.json",
        "consul kv export app/ | consul kv import -prefix=copy -");
  }

  @Override
  protected String failure() {
    return "Error! Failed writing data";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty()) {
      return terminal.fail("Error! Missing DATA argument");
    }
    if (arguments.size() > 1) {
      return terminal.fail("Too many arguments (expected 1, got " + arguments.size() + ")");
    }
    byte[] data = InputFiles.dataOf(arguments.get(0), terminal);
    if (data.length == 0) {
      return terminal.fail("Error! Missing DATA argument");
    }
    List<JsonObject> entries;
    try {
      entries = entries(JsonReader.read(data));
    } catch (JsonError e) {
      return terminal.fail("Cannot unmarshal data: " + e.text());
    }
    for (JsonObject entry : entries) {
      if (!write(entry, client, terminal)) {
        return ExitCode.FAILED;
      }
    }
    return ExitCode.OK;
  }

  /// Accepts only the format of `consul kv export`.
  private static List<JsonObject> entries(@Nullable Object data) {
    List<JsonObject> entries = JsonObject.objectsOf(data);
    boolean onlyObjects = data instanceof List<?> list && list.size() == entries.size();
    if (!onlyObjects || !entries.stream().allMatch(KvImport::isEntry)) {
      throw new JsonError(EXPECTED);
    }
    return entries;
  }

  private static boolean isEntry(JsonObject entry) {
    Object value = entry.find("value");
    Object keyFlags = entry.find("flags");
    Object ttl = entry.find("ttl");
    return entry.find("key") instanceof String
        && (ttl == null || ttl instanceof String)
        && (value == null || value instanceof String)
        && (keyFlags == null || isUnsigned(keyFlags));
  }

  private static boolean isUnsigned(Object value) {
    try {
      long _ = Long.parseUnsignedLong(value instanceof JsonNumber number ? number.text() : "");
      return true;
    } catch (NumberFormatException e) {
      return false;
    }
  }

  private boolean write(JsonObject entry, Client client, Terminal terminal) {
    String name = JsonObject.textOf(entry.find("key"));
    GoBase64 value =
        GoBase64.decode(JsonObject.textOf(entry.find("value")).getBytes(StandardCharsets.UTF_8));
    if (!value.error().isEmpty()) {
      terminal.error("Error base 64 decoding value for key " + name + ": " + value.error());
      return false;
    }
    long keyFlags = entry.find("flags") instanceof JsonNumber number ? number.toLong() : 0;
    String key = underPrefix(name);
    String ttl = JsonObject.textOf(entry.find("ttl"));
    try {
      // An export may contain keys such as "/a", which only transactions can create.
      if (KvWrite.fitsInPath(prefix.text()) && !KvWrite.fitsInPath(name)) {
        KvWrite.transaction(client, key, value.bytes(), keyFlags, ttl).sendOk().close();
      } else {
        Request request = KvWrite.put(client, key, value.bytes(), keyFlags);
        (ttl.isEmpty() ? request : request.param("ttl", ttl)).sendOk().close();
      }
    } catch (ClientError e) {
      terminal.error("Error! Failed writing data for key " + key + ": " + e.text());
      return false;
    }
    terminal.print("Imported: " + key);
    return true;
  }

  private String underPrefix(String key) {
    String start = prefix.text();
    return start.isEmpty() || start.endsWith("/") ? start + key : start + "/" + key;
  }
}
