package org.consulkv.cli.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.directory.DirectoryReader;
import org.consulkv.cli.flag.Flag;
import org.consulkv.directory.AtomicDirectory;
import org.consulkv.directory.DirectoryUpdate;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.folder.KeyFiles;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.folder.WatchedFiles;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;

/// `consul kv sync`.
public final class KvSync extends ClientCommand {
  private final Flag dryRun =
      flags.toggle("dry-run", "Only prints the plan, and exits with 2 if it has changes");
  private final Flag prune =
      flags.toggle("prune", "Deletes keys that have no file; with -to-files, the reverse");
  private final LossFlags losses = new LossFlags(flags);
  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);
  private final Flag expand =
      flags.toggle("expand", "Writes a key for each value in JSON, YAML and properties files");
  private final Flag message = MessageFlag.declare(flags);
  private final GuardFlags guard = new GuardFlags(flags);
  private final Flag toFiles = flags.toggle("to-files", "Copies the keys to the directory");
  private final Flag watch =
      flags.toggle("watch", "With -to-files, keeps the directory current until it is interrupted");
  private final Flag mode =
      flags
          .string("mode", "MODE", "With -to-files, the octal permissions of new files")
          .byDefault(AtomicDirectory.PRIVATE);
  private final Flag diff = flags.toggle("diff", "Prints the lines that differ, secrets included");
  private final Flag hidden =
      flags.toggle("hidden", "Reads and prunes names that start with a dot, except .git");
  private final Flag exclude =
      flags.list("exclude", "GLOB", "Ignores the files and keys with this name or relative path");
  private final Flag index =
      flags.string(
          "index", "INDEX", "Writes only if no key has changed since this index of -dry-run");
  private final OutputFormat format = outputFormat();

  public KvSync() {
    super(RequestScope.NAMESPACE, "Error! Failed syncing");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv sync [options] DIRECTORY PREFIX",
        "Copies a directory to keys in one atomic change, or keys to a directory",
        """
        The file DIRECTORY/a/b becomes the key PREFIX/a/b. The command prints what it
        will create, change and delete, and applies all of it at one index. If a file is
        malformed, or a key under PREFIX changes meanwhile, it fails and writes nothing.
        So it does if a session would lose a lock. Changed keys keep their flags, TTLs,
        checks and locks.

        PREFIX is a folder; / stands for all keys, and -prune then needs -all. With
        -expand, the value of "host" in db.yaml becomes the key PREFIX/db/host. With
        -to-files, each file is replaced atomically, but not all of them at once.

        With -to-files -watch, all files change at one instant: they are links through
        DIRECTORY/..data, as in a Kubernetes volume. The file of a deleted key is
        removed. The last files stay if no key can be read, or only some.
        """
            + GuardFlags.HELP,
        "consul kv sync -prune -expand -message=\"$COMMIT\" config app/",
        "consul kv sync -guard=web config config/web/",
        "consul kv sync -prune -dry-run -diff config app/",
        "consul kv sync -to-files backup app/",
        "consul kv sync -to-files -watch -mode=0640 /run/web config/web/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (arguments.size() != 2 || arguments.contains("")) {
      return terminal.fail("Error! Expected DIRECTORY and PREFIX, after the options");
    }
    if (toFiles.isOn() && (expand.isOn() || message.isSet() || index.isSet())) {
      return terminal.fail("Error! -to-files cannot be combined with -expand, -message or -index");
    }
    if (index.isSet() && (dryRun.isOn() || !index.text().matches("[1-9][0-9]*"))) {
      return terminal.fail("Error! -index needs a positive number, and excludes -dry-run");
    }
    if (toFiles.isOn() && losses.breaksLocks()) {
      return terminal.fail("Error! -to-files changes no key, so it excludes -break-locks");
    }
    if (toFiles.isOn() && allowNoUndo.isOn()) {
      return terminal.fail("Error! -to-files changes no key, so it excludes -allow-no-undo");
    }
    if (format.isJson() && (!dryRun.isOn() || toFiles.isOn())) {
      return terminal.fail("Error! -format=json needs -dry-run, and excludes -to-files");
    }
    guard.validate("to-files", "break-locks");
    requireOptionsOfWatch();
    String prefix = FolderWatch.folder(KeyArgument.of(arguments.subList(1, 2)));
    losses.requireNamed(prefix, prune.isOn() && !toFiles.isOn() && !dryRun.isOn());
    var exclusions = new Exclusions(hidden.isOn(), exclude.all());
    if (toFiles.isOn() && prune.isOn() && !client.hasToken() && controlsAccess(client)) {
      return terminal.fail(
          "Error! -to-files -prune needs a token, because an anonymous caller cannot know whether"
              + " keys are hidden from it");
    }
    try {
      Path directory = Path.of(arguments.getFirst());
      if (prune.isOn() && isRoot(directory)) {
        return terminal.fail("Error! With -prune, DIRECTORY must not be the root directory");
      }
      if (watch.isOn()) {
        return new WatchedFiles(client, prefix, exclusions, terminal)
            .keep(directory, AtomicDirectory.parseMode("mode", mode.text()));
      }
      return toFiles.isOn()
          ? copyToFiles(read(client, prefix, terminal), prefix, directory, exclusions, terminal)
          : copyToKeys(directory, exclusions, client, prefix, terminal);
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      terminal.error(failure() + ": " + e.getMessage() + reason(e));
      if (e instanceof NoSuchFileException && !toFiles.isOn()) {
        terminal.hint(
            "The order is DIRECTORY PREFIX. To copy keys to the directory, add -to-files.");
      }
      return ExitCode.FAILED;
    }
  }

  /// Whether it is what `"$UNSET/"` expands to, in any spelling.
  static boolean isRoot(Path directory) {
    return directory.toAbsolutePath().normalize().getParent() == null;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return LossFlags.nextSteps(failed, "Skip that key with -exclude");
  }

  private void requireOptionsOfWatch() {
    if ((watch.isOn() || mode.isSet()) && !toFiles.isOn()) {
      throw new CommandError("Error! -watch and -mode need -to-files");
    }
    if (watch.isOn() && (dryRun.isOn() || diff.isOn() || prune.isOn())) {
      throw new CommandError(
          "Error! -watch cannot be combined with -dry-run, -diff or -prune. It always removes the"
              + " files of deleted keys, and no others");
    }
  }

  /// An agent without access control answers this request with status 401.
  private static boolean controlsAccess(Client client) {
    try (Response response = client.get("/v1/acl/token/self").send()) {
      return response.status() != 401;
    }
  }

  private int copyToKeys(
      Path directory, Exclusions exclusions, Client client, String prefix, Terminal terminal)
      throws IOException {
    DirectoryReader.Source files = DirectoryReader.source(directory, exclusions, expand.isOn());
    files.warnings().forEach(warning -> terminal.error("Warning! " + warning));
    SyncedPrefix keys = read(client, prefix, terminal);
    SyncPlan plan =
        plan(
            prefix,
            files.values(),
            keys.values(),
            name ->
                KeyFiles.isControl(name)
                    || exclusions.contains(name)
                    || files.isOfExcludedFile(name));
    if (format.isJson()) {
      OutputFormat.printJson(
          plan.toJson(prefix, Long.parseLong(keys.index()), diff.isOn()), terminal);
      return plan.isEmpty() ? ExitCode.OK : ExitCode.NO_MATCH;
    }
    print(plan, prefix, terminal);
    if (dryRun.isOn() || (plan.isEmpty() && !guard.isSet())) {
      return unapplied(plan, keys, terminal);
    }
    if (index.isSet() && new BigInteger(keys.index()).compareTo(new BigInteger(index.text())) < 0) {
      return terminal.fail(
          "Error! The keys were read at index "
              + keys.index()
              + ", before that of -index. Nothing was written.");
    }
    String expected = index.isSet() ? index.text() : keys.index();
    var sender = SafetySnapshotNote.sender(allowNoUndo, failure(), prefix, terminal);
    long written =
        guard.isSet()
            ? guard.run(
                new GuardedWrite.OfFolder(keys, plan, expected, message.text(), sender),
                client,
                terminal)
            : keys.apply(client, plan, expected, message.text(), losses.breaksLocks(), sender)
                .orElseThrow(() -> keys.changedSince(expected));
    return plan.isEmpty() && keys.index().equals(Long.toString(written))
        ? unapplied(plan, keys, terminal)
        : applied(plan, Long.toString(written), terminal);
  }

  private int copyToFiles(
      SyncedPrefix keys, String prefix, Path directory, Exclusions exclusions, Terminal terminal)
      throws IOException {
    KeyFiles files = KeyFiles.of(keys, exclusions);
    files.warnings().forEach(terminal::error);
    // An init container runs again on the directory that -watch has kept.
    Optional<Path> generation =
        AtomicDirectory.currentIn(directory).map(AtomicDirectory.Generation::path);
    Path target = generation.orElse(directory);
    Exclusions unread =
        generation.isPresent()
            ? new Exclusions(true, List.of())
            : exclusions.showing(files.values().keySet());
    SyncPlan plan =
        plan(
            prefix,
            files.values(),
            DirectoryReader.target(target, unread),
            name -> KeyFiles.isControl(name) || exclusions.contains(name));
    int fileMode = AtomicDirectory.parseMode("mode", mode.text());
    var update = new DirectoryUpdate(target, plan.writes(), plan.deletions(), fileMode);
    print(plan, directory + "/", terminal);
    if (dryRun.isOn() || plan.isEmpty()) {
      return unapplied(plan, keys, terminal);
    }
    if (generation.isEmpty()) {
      update.apply();
    } else {
      try (AtomicDirectory linked = AtomicDirectory.open(directory, fileMode)) {
        linked.replace(FolderWatch.version(plan.after()), plan.after());
      }
    }
    return applied(plan, keys.index(), terminal);
  }

  private SyncedPrefix read(Client client, String prefix, Terminal terminal) {
    SyncedPrefix keys = SyncedPrefix.read(client, prefix);
    if (keys.filtered()) {
      if (prune.isOn()
          && (toFiles.isOn() || !ExcludedKeys.areHidden(client, prefix, exclude.all()))) {
        throw KeyEdits.hiddenKeys(prefix, "-prune");
      }
      terminal.error("Warning! The token may not read all keys under \"" + prefix + "\"");
    }
    return keys;
  }

  private SyncPlan plan(
      String prefix,
      Map<String, byte[]> all,
      Map<String, byte[]> target,
      Predicate<String> ignored) {
    Predicate<String> isOfWatch = name -> WatchKeyNames.matches(prefix + name);
    Map<String, byte[]> source = new HashMap<>(all);
    source.keySet().removeIf(isOfWatch);
    SyncPlan plan = SyncPlan.of(source, target, ignored.or(isOfWatch), prune.isOn());
    if (source.isEmpty() && !plan.isEmpty() && !dryRun.isOn()) {
      throw new CommandError(
          "Error! "
              + (toFiles.isOn() ? "PREFIX" : "DIRECTORY")
              + " is empty, so -prune would delete everything. Nothing was changed.");
    }
    return plan;
  }

  private void print(SyncPlan plan, String folder, Terminal terminal) {
    plan.print(folder, diff.isOn(), terminal);
    if (plan.kept() > 0) {
      String kind = toFiles.isOn() ? "Files without a key: " : "Keys without a file: ";
      terminal.print(kind + plan.kept() + " (-prune deletes them)");
    }
  }

  static int unapplied(SyncPlan plan, SyncedPrefix keys, Terminal terminal) {
    if (plan.isEmpty()) {
      terminal.print("No changes at index " + keys.index());
      return ExitCode.OK;
    }
    terminal.print(
        "Plan at index "
            + keys.index()
            + ": "
            + plan.counts("to create", "to change", "to delete"));
    return ExitCode.NO_MATCH;
  }

  private static int applied(SyncPlan plan, String index, Terminal terminal) {
    terminal.print(
        "Success! Synced at index " + index + ": " + plan.counts("created", "changed", "deleted"));
    return ExitCode.OK;
  }

  /// The messages of these exceptions consist of the path alone.
  private static String reason(Exception error) {
    return switch (error) {
      case NoSuchFileException _ -> ": no such file or directory";
      case AccessDeniedException _ -> ": permission denied";
      case NotDirectoryException _ -> ": not a directory";
      default -> "";
    };
  }
}
