package org.consulkv.cli.kv;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.TextFiles;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.InputData;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.command.Progress;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.folder.KeyFiles;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;

/// `consul kv import`.
public final class KvImport extends ClientCommand {
  private static final String EXPECTED =
      "expected a list as \"consul kv export\" prints it:"
          + " [{\"key\": \"a/b\", \"flags\": 0, \"value\": \"BASE64\"}, ...]";

  private final Flag prefix = flags.string("prefix", "PREFIX", "Writes the keys into this folder");
  private final Flag foreignChecks =
      flags.string(
          "foreign-checks", "ACTION", "For key checks that run on other nodes: adopt or drop");
  private final GuardFlags guard = new GuardFlags(flags);
  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);

  public KvImport() {
    super(RequestScope.NAMESPACE, "Error! Failed writing data");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv import [options] DATA",
        "Imports keys from an export",
        """
        DATA is the output of "consul kv export": the JSON itself, @FILE, or - for
        standard input. Keys are written in order, so after an error the earlier ones
        remain. More than 1000 keys are written in transactions. TTLs start again.

        Health checks are restored too. If a key's own check belongs to a different
        node, nothing is written unless you specify -foreign-checks: adopt binds it like
        a new check, and drop omits it. A key without checks counts as passing.

        With -guard, all keys are written at once, and none may have a TTL or checks.
        """
            + GuardFlags.HELP,
        "consul kv import @app.json",
        "consul kv export app/ | consul kv import -prefix=copy -");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.isEmpty()) {
      return terminal.fail("Error! Missing DATA argument");
    }
    refuseSecondArgument(arguments);
    guard.validate();
    if (allowNoUndo.isOn() && !guard.isSet()) {
      return terminal.fail("Error! -allow-no-undo needs -guard");
    }
    var guarded = new GuardedImport();
    var bindings = new ImportedBindings(client, foreignChecks.text());
    try (Progress progress = terminal.progress();
        InputData data = InputData.of(arguments.get(0), terminal, progress)) {
      if (data.size() == 0) {
        return terminal.fail("Error! Missing DATA argument");
      }
      String origin = InputFiles.originOf(arguments.getFirst());
      InputStream checked = progress.reading("Checking", data.rewind(), data.size());
      long keys = check(TextFiles.asUtf8(checked, origin), bindings, client);
      progress.step("Importing", Progress.Unit.KEYS, keys);
      var writer = new ImportWriter(client, terminal, progress, prefix.text(), keys);
      var entries = JsonReader.elements(TextFiles.asUtf8(data.rewind(), origin));
      while (entries.hasNext()) {
        if (!(entries.next() instanceof JsonObject entry && isEntry(entry))) {
          throw new JsonError(EXPECTED); // the file was changed meanwhile
        }
        if (WatchKeyNames.matches(entry.text("key"))) {
          terminal.hint("The keys of shared watches are not imported.");
          progress.add(1);
          continue;
        }
        if (KeyFiles.steersRollout(entry.text("key"))) {
          terminal.hint("The keys .now and ..retry control a rollout, and are not imported.");
          progress.add(1);
          continue;
        }
        ImportWriter.Entry decoded = writer.decode(entry, bindings.of(entry));
        if (guard.isSet()) {
          guarded.add(decoded);
        } else {
          writer.write(decoded);
        }
      }
      writer.flush();
    } catch (JsonError e) {
      terminal.error("Cannot unmarshal data: " + e.text());
      explainData(arguments.getFirst(), terminal);
      return ExitCode.FAILED;
    } catch (UncheckedIOException e) {
      return terminal.fail(
          "Error! Failed to read file: "
              + FileErrors.describe(Objects.requireNonNull(e.getCause())));
    } catch (IOException e) {
      return terminal.fail("Error! Failed to read file: " + e.getMessage());
    }
    guarded.write(guard, allowNoUndo, failure(), client, terminal);
    return ExitCode.OK;
  }

  /// The argument may be the name of a file, or the data may be settings instead of an export.
  private static void explainData(String argument, Terminal terminal) {
    boolean isName = argument.matches("[\\w./~][^\\s\"{\\[]*");
    if (isName && argument.endsWith(".json")) {
      terminal.hint("To read a file, write @ before its name: " + ShellWords.quote("@" + argument));
    }
    if (isName ? argument.matches(".*[./].*") : argument.matches("-|@.*")) {
      terminal.hint(
          "This command reads only the output of \"consul kv export\". To turn YAML, JSON or"
              + " properties files into keys, put them into a directory and run \"consul kv sync"
              + " -expand DIRECTORY PREFIX\".");
    }
  }

  /// Accepts only the format of `consul kv export`, and only checks that can be imported. Returns
  /// the number of keys.
  private long check(InputStream data, ImportedBindings bindings, Client client) {
    JsonReader.Elements entries = JsonReader.elements(data);
    boolean valid = entries.isArray();
    boolean hasExtensions = false;
    long keys = 0;
    for (; entries.hasNext(); keys++) {
      if (!(entries.next() instanceof JsonObject entry && isEntry(entry))) {
        valid = false;
        continue;
      }
      boolean hasChecks = bindings.of(entry) != null;
      hasExtensions |= hasChecks || !JsonObject.textOf(entry.find("ttl")).isEmpty();
      if (hasChecks && !KvCalls.fitsInPath(prefix.text())) {
        // Keys with checks are written by transactions, for which the agent cleans no path.
        throw new CommandError(
            "Error! -prefix must not start with a slash, or have a part that is empty, . or ..");
      }
    }
    if (!valid) {
      throw new JsonError(EXPECTED);
    }
    if (hasExtensions) {
      client.requireExtension("the \"ttl\" or \"binding\" of a key");
    }
    return keys;
  }

  private static boolean isEntry(JsonObject entry) {
    Object value = entry.find("value");
    Object keyFlags = entry.find("flags");
    Object ttl = entry.find("ttl");
    Object binding = entry.find("binding");
    return entry.find("key") instanceof String
        && (binding == null || binding instanceof JsonObject)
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
