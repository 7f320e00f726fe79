package org.consulkv.cli.kv;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.SafetySnapshotNote;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.folder.SyncPlan;
import org.consulkv.folder.SyncedPrefix;
import org.consulkv.guard.KvCommandLines;
import org.consulkv.process.ExitCode;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// `consul kv rollback`.
public final class KvRollback extends ClientCommand {
  private final Flag at =
      flags.string("at", "POINT", "Point in history to restore; without it, only prints a plan");
  private final Flag dryRun =
      flags.toggle("dry-run", "Only prints the plan, and exits with 2 if it has changes");
  private final Flag index =
      flags.string(
          "index", "INDEX", "Writes only if no key has changed since this index of -dry-run");
  private final Flag recurse = flags.toggle("recurse", "Restores all keys that start with KEY");
  private final Flag exclude =
      flags.list(
          "exclude", "GLOB", "With -recurse, keeps the keys with this name or relative path");
  private final GuardFlags guard = new GuardFlags(flags);
  private final LossFlags losses = new LossFlags(flags);
  private final Flag allowNoUndo = SafetySnapshotNote.declareOverride(flags);
  private final Flag message = MessageFlag.declare(flags);
  private final OutputFormat format = outputFormat();

  public KvRollback() {
    super(RequestScope.NAMESPACE, "Error! Failed rolling back");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul kv rollback [options] [KEY]",
        "Restores previous values from the key history",
        """
        A single transaction restores the values and flags of that point, and removes
        keys that were created later. Locks are not restored. If a session would lose
        one, nothing is written. To restore all keys, give -recurse -all and no KEY.

        Without -at, nothing is written: the command prints the plan that undoes the
        last change and the command that applies it, and exits as with -dry-run.

        The plan of -dry-run names the first 100 keys and counts all. To apply exactly
        that plan, use the -at and -index that it prints.

        A POINT is an index, a time in RFC 3339 format, an age such as 5m, or "now".
        The servers need kv_history, which -dev enables.
        """
            + GuardFlags.HELP,
        "consul kv rollback app/color",
        "consul kv rollback -at=42 app/color",
        "consul kv rollback -recurse -at=10m -dry-run app/",
        "consul kv rollback -recurse -at=10m -exclude=secrets -guard=web app/",
        "consul kv rollback -recurse -at=2026-01-31T08:00:00Z app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    String key = KeyArgument.required(arguments, recurse.isOn());
    if (!at.isSet() && index.isSet()) {
      return terminal.fail("Error! Missing -at: add it, or remove -index to see a plan");
    }
    if (index.isSet() && (dryRun.isOn() || !index.text().matches("[1-9][0-9]*"))) {
      return terminal.fail("Error! -index needs a positive number, and excludes -dry-run");
    }
    if (exclude.isSet() && !(recurse.isOn() && (key.isEmpty() || key.endsWith("/")))) {
      return terminal.fail("Error! -exclude needs -recurse, and a KEY that ends with a slash");
    }
    if (exclude.all().contains("")) {
      return terminal.fail("Error! -exclude needs a name");
    }
    guard.validate("break-locks");
    boolean planOnly = dryRun.isOn() || !at.isSet();
    losses.requireNamed(key, !planOnly);
    var scope = new PlannedRollback.Scope(key, recurse.isOn(), exclude.all());
    String point = at.isSet() ? at.text() : Long.toString(lastChange(scope, client) - 1);
    message.setUsed(!planOnly);
    JsonObject result;
    if (exclude.isSet() || guard.isSet()) {
      PlannedRollback planned = PlannedRollback.read(client, scope, point);
      result = planOnly ? planned.preview() : apply(planned, client, terminal);
    } else {
      result = askServer(key, point, planOnly, client, terminal);
    }
    return report(result, key, planOnly, terminal);
  }

  private long lastChange(PlannedRollback.Scope scope, Client client) {
    return exclude.isSet()
        ? LastChange.index(client, scope.key(), scope.names())
        : LastChange.index(client, scope.key(), scope.recurse());
  }

  private JsonObject apply(PlannedRollback planned, Client client, Terminal terminal) {
    if (index.isSet()) {
      planned.requireUnchangedSince(index.text());
    }
    SyncedPrefix keys = planned.edits().keys();
    SyncPlan plan = planned.edits().plan();
    var sender = SafetySnapshotNote.sender(allowNoUndo, failure(), keys.prefix(), terminal);
    long written;
    if (guard.isSet()) {
      written = planned.edits().guarded(guard, message.text(), sender, client, terminal);
    } else if (plan.isEmpty()) {
      written = Long.parseLong(keys.index());
    } else {
      written =
          keys.apply(client, plan, keys.index(), message.text(), losses.breaksLocks(), sender)
              .orElseThrow(() -> keys.changedSince(keys.index()));
    }
    JsonObject result =
        new JsonObject()
            .put("Index", written)
            .put("Written", plan.writes().size())
            .put("Deleted", plan.deletions().size());
    long skipped = planned.preview().number("Skipped");
    return skipped == 0 ? result : result.put("Skipped", skipped);
  }

  private JsonObject askServer(
      String key, String point, boolean planOnly, Client client, Terminal terminal) {
    Request request = KvCalls.rollback(client, key, point, planOnly);
    request.paramIf(index.isSet(), "cas", index.text());
    request.paramIf(recurse.isOn(), "recurse", "");
    request.paramIf(key.isEmpty() && !planOnly, "all", "");
    request.paramIf(losses.breaksLocks() && !planOnly, "break-locks", "");
    request.paramIf(message.isSet() && !planOnly, "message", message.text());
    if (planOnly) {
      return request.sendOk().requiredObject();
    }
    try (Response response =
        SafetySnapshotNote.sender(allowNoUndo, failure(), key, terminal).apply(request)) {
      response.expect(200);
      return response.requiredObject();
    }
  }

  private int report(JsonObject result, String key, boolean planOnly, Terminal terminal) {
    if (format.printed(result, terminal)) {
      return planOnly && !result.objects("Changes").isEmpty() ? ExitCode.NO_MATCH : ExitCode.OK;
    }
    long skipped = result.number("Skipped");
    if (skipped > 0) {
      terminal.print(
          (planOnly ? "Skips " : "Skipped ")
              + skipped
              + (skipped == 1 ? " key" : " keys")
              + " of sessions with Behavior=delete");
    }
    if (planOnly) {
      return printPlan(result, key, terminal);
    }
    String name = key.isEmpty() ? "all keys" : key;
    if (result.number("Written") + result.number("Deleted") == 0) {
      terminal.print("No changes: nothing to roll back in " + name);
      return ExitCode.OK;
    }
    terminal.print(
        "Success! Rolled back "
            + name
            + ": "
            + result.number("Written")
            + " written, "
            + result.number("Deleted")
            + " deleted");
    return ExitCode.OK;
  }

  @Override
  protected List<String> nextSteps(ClientError failed, Client lookups) {
    return LossFlags.nextSteps(failed, "Roll back fewer keys");
  }

  private int printPlan(JsonObject preview, String key, Terminal terminal) {
    List<JsonObject> changes = preview.objects("Changes");
    if (changes.isEmpty()) {
      terminal.print("No changes at index " + preview.number("Index"));
      return ExitCode.OK;
    }
    for (JsonObject change : changes) {
      String verb =
          switch (change.text("Change")) {
            case "created" -> "create";
            case "deleted" -> "delete";
            default -> "change";
          };
      terminal.print(verb + " " + Quoting.printable(change.text("Key")));
    }
    long written = preview.number("Written");
    long deleted = preview.number("Deleted");
    if (written + deleted > changes.size()) {
      terminal.print("and " + (written + deleted - changes.size()) + " more");
    }
    terminal.print("Plan: " + written + " to write, " + deleted + " to delete");
    if (!preview.text("EndedLock").isEmpty() && !losses.breaksLocks()) {
      terminal.error(
          "Warning! A session would lose its lock on "
              + Quoting.go(preview.text("EndedLock"))
              + ", so the plan needs -break-locks");
    }
    String options = "-at=" + preview.number("At") + " -index=" + preview.number("Index");
    terminal.printText(
        at.isSet()
            ? "To apply it, use " + options + (key.isEmpty() ? " -all" : "")
            : "Nothing was changed. To apply the plan, "
                + commandLines(flags).rollback(repeatedOptions() + options, key));
    return ExitCode.NO_MATCH;
  }

  /// Returns the options without which the suggested command would do something else.
  private String repeatedOptions() {
    var options = new StringBuilder(recurse.isOn() ? "-recurse " : "");
    for (FlagSet.Given given : flags.given()) {
      String name = given.flag().name();
      if (name.matches("exclude|guard.*|bake|allow-no-undo")) {
        options.append(ShellWords.quote("-" + name + "=" + given.value())).append(' ');
      }
    }
    return options.toString();
  }

  /// Returns commands that repeat the options that select the keys and the cluster.
  static KvCommandLines commandLines(FlagSet flags) {
    List<String> options = new ArrayList<>();
    boolean hasToken = false;
    for (FlagSet.Given given : flags.given()) {
      String name = given.flag().name();
      hasToken |= name.equals("token");
      if (given.flag().section().equals(FlagSet.COMMON) && !name.matches("token|stale")) {
        String value = given.value();
        options.add(
            "-"
                + name
                + "="
                + (name.equals("http-addr") ? ShellWords.withoutCredentials(value) : value));
      }
    }
    return new KvCommandLines(options, hasToken);
  }
}
