package org.consulkv.cli.health;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.Color;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OutputFormat;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.watch.QueryCursor;
import org.consulkv.protocol.watch.WatchLoop;

/// `consul health`.
public final class Health extends ClientCommand {
  private static final Duration WAIT = Duration.ofMinutes(1);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /// Limits the rate of requests in a cluster whose checks change all the time.
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Flag all = flags.toggle("all", "Also lists the checks that pass");
  private final Flag dismiss =
      flags.toggle("dismiss", "Stops reporting the removed SERVICE as down");
  private final Flag dismissKey =
      flags.string("dismiss-key", "KEY", "Stops reporting a removed key as down");
  private final OutputFormat format = outputFormat();
  private final Flag watch =
      flags.toggle("watch", "Keeps running, and prints the result again when it changes");

  private final Supplier<Instant> clock;
  private final QueryCursor cursor = new QueryCursor();
  private final ClientClock timer;

  public Health() {
    this(Instant::now, SystemClock.INSTANCE);
  }

  Health(Supplier<Instant> clock, ClientClock timer) {
    super(RequestScope.NAMESPACE, "Error reading health");
    this.clock = clock;
    this.timer = timer;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul health [options] [SERVICE]",
        "Shows which health checks are failing, since when and why",
        """
        Lists the checks that fail or are flapping, the worst first, and counts all.
        With SERVICE, it considers only the checks of that service and of its nodes.
        JSON is a list of the same checks, with their whole output and last changes;
        with -watch, each list is one line.

        Without SERVICE, each key that has checks counts as the check key:NAME.
        "consul kv health" has the details of keys, and "consul activity" earlier
        failures and their order.
        Standard error names what is below its health threshold, and what the removal
        brake keeps from being removed. It warns of agentless instances without a check.

        A service whose last instance was removed while a check had failed is down, and
        counts as the critical check removed:NAME. So does a key as removed-key:NAME, if
        its folder has no other key with checks. That lasts until one returns, for 24
        hours at most, or until you dismiss it, which needs write permission for it.

        The exit status is 0 if all checks pass, 2 if the worst is a warning, 3 if one
        is critical, and 1 for an error, such as an unknown service.
        """,
        "consul health",
        "consul health -watch web",
        "consul health -all -format=json web",
        "consul health -dismiss web");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    refuseSecondArgument(arguments);
    if (arguments.contains("")) {
      return terminal.fail("Error! SERVICE must not be empty");
    }
    String service = arguments.isEmpty() ? "" : arguments.getFirst();
    if (dismiss.isOn() || flags.given().stream().anyMatch(it -> it.flag().equals(dismissKey))) {
      return dismiss(service, client, terminal);
    }
    Result result = read(client, service);
    if (result.filtered()) {
      terminal.error("Some checks are not included, because the token may not read them.");
    }
    (service.isEmpty()
            ? UncheckedInstances.read(client)
            : UncheckedInstances.among(result.elements()))
        .forEach(terminal::error);
    if (watch.isOn()) {
      return follow(result, client, service, terminal);
    }
    if (result.isEmpty()) {
      terminal.error(notFound(service));
      if (!service.isEmpty()) {
        terminal.hint(
            "\"consul catalog services\" lists the services. For keys, use \"consul kv health\".");
      }
      return ExitCode.FAILED;
    }
    CheckListing report = report(result, service);
    if (!format.printed(report.shown(), terminal)) {
      Color.printReport(report.text(), terminal);
    }
    notices(result, report, client, service).forEach(terminal::error);
    return report.worst().exitCode();
  }

  private int dismiss(String service, Client client, Terminal terminal) {
    String key = dismissKey.text();
    if (service.isEmpty() == key.isEmpty() || dismiss.isOn() == service.isEmpty() || watch.isOn()) {
      return terminal.fail(
          "Error! Give either -dismiss SERVICE or -dismiss-key=KEY, without -watch");
    }
    String kind = key.isEmpty() ? "service" : "key";
    String name = key.isEmpty() ? service : key;
    try {
      if (!RemovedSubjects.dismiss(client, kind, name)) {
        return terminal.fail("Error! The " + kind + " is not down after a removal: " + name);
      }
    } catch (ClientError e) {
      return terminal.fail("Error dismissing the outage: " + e.text());
    }
    terminal.print("Dismissed the outage of the " + kind + ": " + name);
    return ExitCode.OK;
  }

  /// Only something that fails can be below a threshold, and only something critical held back.
  private static List<String> notices(
      Result result, CheckListing report, Client client, String service) {
    List<String> lines = new ArrayList<>(result.removed().notices());
    if (report.worst() != Severity.PASSING) {
      lines.addAll(BelowThreshold.read(client, service));
    }
    if (report.worst() == Severity.CRITICAL) {
      lines.addAll(BrakeHolds.read(client, service));
    }
    return lines;
  }

  /// @param elements checks, or instances with their checks
  /// @param omitted the number of further checks, all of which pass
  private record Result(
      List<JsonObject> elements,
      long omitted,
      String index,
      boolean filtered,
      CheckedKeys keys,
      RemovedSubjects removed) {
    /// Passing keys alone do not show that all is well.
    boolean isEmpty() {
      return elements.isEmpty() && omitted == 0 && !keys.anyFails() && removed.named().isEmpty();
    }

    static Result of(
        Response response,
        List<JsonObject> elements,
        long omitted,
        CheckedKeys keys,
        RemovedSubjects removed) {
      return new Result(
          elements,
          omitted,
          response.header("X-Consul-Index"),
          response.isFiltered() || keys.filtered(),
          keys,
          removed);
    }
  }

  /// Reads the keys first, so that a wait for their index misses no change of the checks.
  private Result read(Client client, String service) {
    CheckedKeys keys =
        service.isEmpty()
            ? CheckedKeys.read(client, all.isOn(), UnaryOperator.identity())
            : CheckedKeys.NONE;
    return readChecks(client, service, UnaryOperator.identity(), keys);
  }

  private Result awaitChange(Result last, Client client, String service)
      throws InterruptedException {
    if (!last.removed().named().isEmpty()) {
      timer.pause(RETRY); // a dismissal ends no blocking query
      return read(client, service);
    }
    if (last.keys().index().isEmpty()) {
      return readChecks(
          client, service, cursor.after(last.index(), client, WAIT), CheckedKeys.NONE);
    }
    CheckedKeys keys =
        CheckedKeys.read(client, all.isOn(), cursor.after(last.keys().index(), client, WAIT));
    return readChecks(client, service, UnaryOperator.identity(), keys);
  }

  /// Lets the server count the passing checks of a whole datacenter, which may be millions. Outages
  /// are read last, so that a service that is removed meanwhile is not missed.
  private Result readChecks(
      Client client, String service, UnaryOperator<Request> options, CheckedKeys keys) {
    if (service.isEmpty() && !all.isOn()) {
      try (Response response = options.apply(client.get("/v1/internal/ui/checks")).send()) {
        if (response.status() == 200 && response.json() instanceof JsonObject found) {
          return Result.of(
              response,
              found.objects("Checks"),
              found.number("Omitted"),
              keys,
              RemovedSubjects.read(client, service));
        }
        // Consul answers 404, and a blocked endpoint 403.
        response.expect(404, 403);
      }
    }
    Request request =
        service.isEmpty() ? HealthCalls.state(client, "any") : HealthCalls.service(client, service);
    Response response = options.apply(request.param("details", "")).sendOk();
    List<JsonObject> elements = response.objects();
    return Result.of(response, elements, 0, keys, RemovedSubjects.read(client, service));
  }

  /// Every cluster has checks, so an empty list does not mean that all is well.
  private static String notFound(String service) {
    return service.isEmpty()
        ? "Error! No checks found; the token needs node:read and service:read"
        : "Error! The service has no instances that the token may read: " + service;
  }

  private CheckListing report(Result result, String service) {
    List<JsonObject> checks =
        service.isEmpty()
            ? result.elements()
            : result.elements().stream().flatMap(it -> it.objects("Checks").stream()).toList();
    List<JsonObject> withRemoved =
        Stream.concat(checks.stream(), result.removed().named().stream()).toList();
    return new CheckListing(withRemoved, result.omitted(), result.keys(), all.isOn(), clock.get());
  }

  /// Runs until it is interrupted.
  private int follow(Result first, Client client, String service, Terminal terminal) {
    String printed = "";
    List<String> printedNotices = List.of();
    try {
      for (Result result = first; ; result = next(result, client, service, terminal)) {
        CheckListing report = report(result, service);
        String json = JsonWriter.compact(report.shown());
        String content = result.isEmpty() + json + (format.isJson() ? "" : report.summary());
        List<String> notices = notices(result, report, client, service);
        if (!notices.equals(printedNotices)) {
          notices.forEach(terminal::error);
          printedNotices = notices;
        }
        if (content.equals(printed)) {
          continue;
        }
        printed = content;
        if (result.isEmpty()) {
          terminal.error(notFound(service));
        } else if (format.isJson()) {
          terminal.printData(json);
        } else {
          Color.printReport(report.text(), terminal);
          terminal.print("");
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Waits for a change, but not for long: a check stops flapping without one.
  private Result next(Result last, Client client, String service, Terminal terminal)
      throws InterruptedException {
    timer.pause(PAUSE);
    WatchLoop.Recovery recovery =
        (error, _, _) -> {
          terminal.error(failure() + ", will retry: " + error.text());
          cursor.reset();
          return RETRY;
        };
    var loop = new WatchLoop(timer, recovery);
    return loop.next(
        () -> loop.isFailing() ? read(client, service) : awaitChange(last, client, service));
  }
}
