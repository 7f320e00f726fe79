package org.consulkv.cli.activity;

import java.time.Duration;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.watch.WatchLoop;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityQuery;
import org.consulkv.watch.ActivityText;

/// `consul activity`.
public final class Activity extends ClientCommand {
  static final int MAX_LIMIT = 10_000;
  private static final Duration RETRY = Duration.ofSeconds(1);

  /// Limits the rate of requests in a cluster that changes all the time.
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Flag agentless =
      flags.toggle("agentless", "Lists only instances and locks that have no agent");
  private final Flag failures =
      flags.toggle("failures", "Lists only checks that failed and locks that were lost");
  private final Flag filter =
      flags.string("filter", "EXPRESSION", "Lists only rows that match, as in 'Kind == leader'");
  private final Flag follow = flags.toggle("follow", "Keeps running, and prints each new row");
  private final OutputFormat format = outputFormat();
  private final Flag key =
      flags.string("key", "PREFIX", "Lists only keys with this prefix, and checks that they need");
  private final Flag limit =
      flags.integer("limit", "1000", "Lists the latest N rows, and as many changes of keys");
  private final Flag node =
      flags.string("node", "NAME", "Lists only this node, with its instances and checks");
  private final Flag service =
      flags.string("service", "NAME", "Lists only this service, and the nodes of its instances");
  private final Flag since =
      flags.string("since", "TIME", "Start of the range; an hour before its end by default");
  private final Flag until = flags.string("until", "TIME", "End of the range; now by default");

  private final Supplier<ZonedDateTime> clock;
  private final ClientClock timer;

  public Activity() {
    this(() -> ZonedDateTime.now(ZoneId.systemDefault()), SystemClock.INSTANCE);
  }

  Activity(Supplier<ZonedDateTime> clock, ClientClock timer) {
    super(RequestScope.DATACENTER, "Error reading the activity log");
    this.clock = clock;
    this.timer = timer;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul activity [options]",
        "Shows what has happened in the cluster, when and in which order",
        """
        Lists failures and recoveries, registrations, maintenance, lost locks and
        elections, the oldest first. If the servers have kv_history, it also lists the
        changes of keys, except with -service, -node, -filter or -failures.

        A TIME is an age such as 90m, a local time such as 03:12 or "2027-01-31 03:12",
        or a time in RFC 3339 format. Times are printed in the local time zone.

        JSON is a list of rows, each with its sentence in Summary; with -follow, each
        row is one line. A change of a key has the Kind "value". A row of the Kind "gap"
        says that rows may be missing. -follow reconnects, and continues where it was.
        To run a program for new rows, use "consul watch -type=activity".
        """,
        "consul activity",
        "consul activity -since=03:00 -until=03:30",
        "consul activity -since=24h -service=web -failures",
        "consul activity -follow -key=app/");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    checkOptions(arguments);
    ZonedDateTime now = clock.get();
    TimeRange range = TimeRange.parse(since.text(), until.text(), now);
    var query =
        new ActivityQuery(
            service.text(),
            agentless.isOn() ? NodeNames.VIRTUAL : node.text(),
            key.isSet() ? key.text() : null,
            filter.text(),
            failures.isOn());
    var timeline = new Timeline(client, query, range, limit.number(), terminal::error);
    List<JsonObject> rows = timeline.first(follow.isOn());
    Consumer<List<JsonObject>> output;
    if (format.isJson()) {
      output = some -> printJson(some, terminal);
    } else {
      var printer = new ActivityPrinter(terminal, now);
      String heading = rows.isEmpty() && !follow.isOn() ? "No activity " : "Activity ";
      terminal.print(heading + printer.describe(range, timeline.page()));
      var busyKeys = new BusyKeys();
      output = some -> printer.print(key.isSet() ? some : busyKeys.fold(some));
    }
    output.accept(rows);
    if (timeline.page().rows().isEmpty()) {
      UnknownNames.warnings(client, service.text(), node.text()).forEach(terminal::error);
    }
    explainOmissions(timeline.page(), client, terminal);
    return follow.isOn() ? follow(timeline, output, terminal) : ExitCode.OK;
  }

  private void checkOptions(List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw new CommandError(
          "Error! This command has no arguments; select rows with -service, -node or -key");
    } else if (limit.number() < 1 || limit.number() > MAX_LIMIT) {
      throw new CommandError("Error! -limit must be from 1 to " + MAX_LIMIT);
    } else if (follow.isOn() && !until.text().isEmpty()) {
      throw new CommandError("Error! -follow cannot be combined with -until");
    } else if (agentless.isOn() && node.isSet()) {
      throw new CommandError("Error! -agentless cannot be combined with -node");
    }
  }

  private void printJson(List<JsonObject> rows, Terminal terminal) {
    List<JsonObject> summarized = rows.stream().map(ActivityText::summarized).toList();
    if (follow.isOn()) {
      summarized.forEach(row -> terminal.printData(JsonWriter.compact(row)));
    } else {
      OutputFormat.printJson(summarized, terminal);
    }
  }

  private void explainOmissions(ActivityPage page, Client client, Terminal terminal) {
    if (page.hasMore()) {
      terminal.error(
          "Only the latest "
              + limit.number()
              + " rows are shown. For earlier ones, raise -limit, or use -until="
              + page.rows().getFirst().text("Time"));
    }
    if (page.rows().isEmpty() && filter.text().contains(ActivityText.KEY_CHANGE)) {
      terminal.hint("-filter leaves out the changes of keys. Select these with -key=PREFIX.");
    }
    noteHiddenResults(client, terminal);
    if (page.rows().isEmpty() && client.usage().hasHiddenResults()) {
      terminal.hint(
          "Rows need node:read and service:read for instances, key:read for keys, and"
              + " operator:read for elections.");
    }
  }

  /// Runs until it is interrupted.
  private int follow(Timeline timeline, Consumer<List<JsonObject>> output, Terminal terminal) {
    WatchLoop.Recovery recovery =
        (error, _, isNew) -> {
          if (isNew) {
            terminal.error(failure() + ", will retry: " + error.text());
          }
          return RETRY;
        };
    var loop = new WatchLoop(timer, recovery);
    try (InterruptHandler _ = InterruptHandler.exitsWith(ExitCode.OK)) {
      while (true) {
        output.accept(loop.next(timeline::next));
        timer.pause(PAUSE);
        timeline.awaitChange();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }
}
