package org.consulkv.cli.kv;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonNumber;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;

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
        standard input. Keys are written in order, so after an error the earlier ones
        remain. More than 1000 keys are written in transactions. TTLs start again.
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
    try (Progress progress = terminal.progress();
        ImportData data = ImportData.of(arguments.get(0), terminal, progress)) {
      if (data.size() == 0) {
        return terminal.fail("Error! Missing DATA argument");
      }
      long keys = check(progress.reading("Checking", data.rewind(), data.size()));
      progress.step("Importing", Progress.Unit.KEYS, keys);
      var writer = new ImportWriter(client, terminal, progress, prefix.text(), keys);
      for (var entries = JsonReader.elements(data.rewind()); entries.hasNext(); ) {
        if (!(entries.next() instanceof JsonObject entry && isEntry(entry))) {
          throw new JsonError(EXPECTED); // the file was changed meanwhile
        }
        writer.write(entry);
      }
      writer.flush();
      return ExitCode.OK;
    } catch (JsonError e) {
      return terminal.fail("Cannot unmarshal data: " + e.text());
    } catch (IOException | UncheckedIOException e) {
      return terminal.fail("Error! Failed to read file: " + e.getMessage());
    }
  }

  /// Accepts only the format of `consul kv export`, and returns the number of keys.
  private static long check(InputStream data) {
    JsonReader.Elements entries = JsonReader.elements(data);
    boolean valid = entries.isArray();
    long keys = 0;
    for (; entries.hasNext(); keys++) {
      valid &= entries.next() instanceof JsonObject entry && isEntry(entry);
    }
    if (!valid) {
      throw new JsonError(EXPECTED);
    }
    return keys;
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
}
