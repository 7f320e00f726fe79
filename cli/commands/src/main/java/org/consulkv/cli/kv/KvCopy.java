package org.consulkv.cli.kv;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.guard.GuardedWrite;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;

/// `consul kv cp` and `consul kv mv`: a sync whose source is other keys.
public final class KvCopy extends ClientCommand {
  private static final String RULES =
      """
      A name that ends with a slash is a folder. The write is atomic, and fails if the
      source or the target changes meanwhile, or if a session would lose a lock. Keys
      keep their flags and TTLs, which start again. Keys with checks are refused.
      """;

  private final boolean moves;
  private final Flag dryRun =
      flags.toggle("dry-run", "Only prints the plan, and exits with 2 if it has changes");
  private final Flag overwrite =
      flags.toggle("overwrite", "Replaces keys that exist at TARGET and differ");
  private final Flag prune = flags.toggle("prune", "Deletes the keys in TARGET that SOURCE lacks");
  private final Flag exclude =
      flags.list("exclude", "GLOB", "Ignores the keys with this name or relative path");
  private final Flag diff = flags.toggle("diff", "Prints the lines that differ, secrets included");
  private final Flag message = MessageFlag.declare(flags);
  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);
  private final GuardFlags guard = new GuardFlags(flags);
  private final OutputFormat format = outputFormat();
  private final Flag fromContext;

  public KvCopy(boolean moves) {
    super(RequestScope.NAMESPACE, moves ? "Error! Failed moving" : "Error! Failed copying");
    this.moves = moves;
    fromContext =
        flags
            .when(!moves)
            .string("from-context", "NAME", "Reads SOURCE from the cluster of this context");
  }

  @Override
  public CommandHelp describe() {
    return moves
        ? new CommandHelp(
            "consul kv mv [options] SOURCE TARGET",
            "Renames a key or a folder in one atomic change",
            RULES + "\n" + GuardFlags.HELP,
            "consul kv mv app/colour app/color",
            "consul kv mv -dry-run app/ legacy/app/")
        : new CommandHelp(
            "consul kv cp [options] SOURCE TARGET",
            "Copies a key or a folder in one atomic change",
            RULES
                + "\nWith -from-context, the source is read once, and may change afterwards.\n"
                + GuardFlags.HELP,
            "consul kv cp app/color app/accent",
            "consul kv cp -overwrite -prune -guard=web staging/web/ config/web/",
            "consul kv cp -from-context=staging -context=production app/ app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    List<String> names = CopiedKeys.names(arguments);
    String from = names.getFirst();
    String to = names.getLast();
    validate(from, to);
    if (moves || overwrite.isOn() || prune.isOn()) {
      announceContext(terminal);
    }
    Client origin = fromContext.isSet() ? clientOf(fromContext.text(), terminal) : client;
    CopiedKeys source = CopiedKeys.read(origin, from, exclude.all(), terminal).required();
    CopiedKeys target = CopiedKeys.read(client, to, exclude.all(), terminal);
    SyncPlan plan = source.planFor(target, prune.isOn());
    requireNoLoss(source, target, plan);
    if (source.keys().filtered()) {
      requireMissing(origin, from, plan.deletions());
    }
    if (moves && !source.omitted().isEmpty()) {
      terminal.error(
          "Warning! Keys of sessions, locks or rollouts stay in "
              + Quoting.go(from)
              + ": "
              + source.omitted().size());
    }
    List<String> moved =
        moves
            ? source.keys().values().keySet().stream().map(from::concat).sorted().toList()
            : List.of();
    SyncPlan whole = plan.moving(moved);
    SyncedPrefix keys = target.keys();
    if (format.isJson()) {
      OutputFormat.printJson(whole.toJson(to, Long.parseLong(keys.index()), diff.isOn()), terminal);
      return whole.isEmpty() ? ExitCode.OK : ExitCode.NO_MATCH;
    }
    whole.print(to, diff.isOn(), terminal);
    if (dryRun.isOn() || (whole.isEmpty() && !guard.isSet())) {
      return KvSync.unapplied(whole, keys, terminal);
    }
    terminal.progress().step("Writing");
    long index = write(source.keys(), keys, whole, client, terminal);
    terminal.print(
        "Success! "
            + (moves ? "Moved" : "Copied")
            + " at index "
            + index
            + ": "
            + whole.counts("created", "changed", "deleted"));
    return ExitCode.OK;
  }

  private void validate(String from, String to) {
    guard.validate();
    boolean isFolder = from.endsWith("/");
    if (format.isJson() && !dryRun.isOn()) {
      throw new CommandError("Error! -format=json needs -dry-run");
    } else if (!isFolder && (prune.isOn() || exclude.isSet())) {
      throw new CommandError("Error! -prune and -exclude need a folder: end SOURCE with a slash");
    } else if (!fromContext.isSet()
        && (from.equals(to) || (isFolder && (from.startsWith(to) || to.startsWith(from))))) {
      throw new CommandError("Error! SOURCE and TARGET must differ, and not contain each other");
    }
  }

  private void requireNoLoss(CopiedKeys source, CopiedKeys target, SyncPlan plan) {
    String to = target.keys().prefix();
    for (String name : source.checked()) {
      if (moves || plan.writes().containsKey(name)) {
        throw new CommandError(
            "Error! "
                + Quoting.go(source.keys().prefix() + name)
                + " has health checks, which a copy would lose. Nothing was changed.",
            List.of(
                "Skip it with -exclude, or use \"consul kv export\" and \"consul kv import\"."));
      }
    }
    for (String name : source.keys().values().keySet()) {
      boolean isWritten = plan.writes().containsKey(name);
      if (target.omitted().contains(name)) {
        throw target.inUse(name);
      } else if (source.hasContentOf(target, name)
          && (isWritten || (moves && source.ttls().containsKey(name)))) {
        throw new CommandError(
            "Error! "
                + Quoting.go(to + name)
                + " would change only in its expiry, which no rollback undoes. Nothing was"
                + " changed.",
            List.of("Delete that key first, or skip it with -exclude."));
      } else if (isWritten && plan.before().containsKey(name) && !overwrite.isOn()) {
        throw new CommandError(
            "Error! " + Quoting.go(to + name) + " exists and differs. Nothing was changed.",
            List.of("To replace it, add -overwrite."));
      }
    }
    if (guard.isSet() && !plan.ttls().isEmpty()) {
      throw new CommandError(
          "Error! -guard could not undo the change of a TTL. Nothing was changed.");
    }
  }

  /// A list does not say which keys it hides, so each key that seems to be missing is read.
  private static void requireMissing(Client origin, String from, Set<String> names) {
    for (String name : names) {
      KvCalls.get(origin, from + name).sendExpecting(200, 404).close();
    }
  }

  private long write(
      SyncedPrefix source, SyncedPrefix target, SyncPlan plan, Client client, Terminal terminal) {
    Function<Request, Response> plain =
        SafetySnapshotNote.sender(allowNoUndo, failure(), target.prefix(), terminal);
    Function<Request, Response> sender =
        fromContext.isSet()
            ? plain
            : request ->
                plain.apply(SyncedPrefix.comparing(request, source.prefix(), source.index()));
    var write = new GuardedWrite.OfFolder(target, plan, target.index(), message.text(), sender);
    return guard.isSet()
        ? guard.run(moves ? GuardedWrite.OfMove.of(source, write) : write, client, terminal)
        : target
            .apply(client, plan, target.index(), message.text(), false, sender)
            .orElseThrow(() ->
                new CommandError(
                    "Error! The source or the target has changed meanwhile. Nothing was written;"
                        + " try again."));
  }
}
