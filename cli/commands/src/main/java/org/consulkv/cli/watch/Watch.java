package org.consulkv.cli.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.activity.UnknownNames;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.GoValues;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.Signal;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.watch.ActivityWatcher;
import org.consulkv.watch.ChangeWatcher;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.ScriptHandler;
import org.consulkv.watch.WatchQuery;
import org.consulkv.watch.WatchResult;
import org.consulkv.watch.WatchSpec;
import org.consulkv.watch.Watcher;
import org.consulkv.watch.Watcher.WatchHandler;

/// `consul watch`.
public final class Watch extends ClientCommand {
  private static final Duration URL_TIMEOUT = Duration.ofSeconds(10);

  private final Flag changes =
      flags.toggle("changes", "Delivers each change instead of all keys or instances");
  private final Flag url =
      flags.string("url", "URL", "Posts the JSON to this URL instead of running a program");
  private final Flag failures =
      flags.toggle("failures", "Delivers only failures, for the type activity");
  private final Flag recoveries =
      flags.toggle("recoveries", "Delivers only failures and their recoveries, for activity");
  private final Flag filter =
      flags.string(
          "filter",
          "EXPRESSION",
          "Lists only results that match, if the type's endpoint can filter");
  private final Flag key = flags.string("key", "KEY", "Key for the type key");
  private final Flag name = flags.string("name", "NAME", "Delivers only events with this name");
  private final Flag node = flags.string("node", "NAME", "Node for the type activity");
  private final Flag passing =
      flags.toggle("passing", "Delivers only keys or instances whose checks all pass");
  private final Flag passingOnly =
      flags.string("passingonly", "BOOL", "If true, the same as -passing");
  private final Flag prefix =
      flags.string("prefix", "PREFIX", "Prefix for the types keyprefix and activity");
  private final Flag service =
      flags.string("service", "NAME", "Service for the types that accept one");
  private final Flag serviceId =
      flags.string("service_id", "ID", "Instance for the type agent_service");
  private final Flag shell =
      flags.toggleOnByDefault("shell", "Runs PROGRAM through $SHELL, or else /bin/sh");
  private final Flag state =
      flags.string("state", "STATE", "Delivers only checks or keys in this state");
  private final Flag tag = flags.list("tag", "TAG", "Delivers only instances with this tag");
  private final Flag text =
      flags.toggle("text", "Posts a body with the field text, for the type activity and -url");
  private final Flag type =
      flags.string("type", "TYPE", "Kind of data, from the list above; required");

  public Watch() {
    super(RequestScope.DATACENTER, "Error querying Consul agent");
    acceptJsonFormat();
    limitOwnArguments(1);
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul watch -type=TYPE [options] [PROGRAM [ARGUMENT...]]",
        "Watches data and runs a handler whenever it changes",
        """
        PROGRAM runs for the current data and after each change, until you interrupt the
        command. It reads JSON from standard input; CONSUL_INDEX has the index. Without
        PROGRAM, -url and -changes, the command prints the data once and exits.

        Each TYPE has its own options:

          key            one key; needs -key; accepts -passing, -state
          keyprefix      keys under a prefix; needs -prefix; accepts -passing, -state,
                         -changes
          nodes          the nodes in the catalog
          services       the names and tags of all services
          service        instances; needs -service; accepts -tag, -passing, -changes
          checks         health checks; accepts either -service or -state
          event          events from "consul event"; accepts -name
          agent_service  one instance on this agent; needs -service_id
          connect_roots  the service CA's root certificates
          connect_leaf   the certificate of a service; needs -service
          activity       new rows of "consul activity"; accepts -failures, -service,
                         -node, -prefix

        STATE is passing, warning, critical or any. A key can also be starting: it has
        not been probed yet. With -state, each key has the field State.

        The type activity has no current data. PROGRAM gets each new row at least once
        and in order, in lists of up to 100.
        Without PROGRAM and -url, each row is one line.
        """,
        "consul watch -type=key -key=app/color ./apply-color.sh",
        "consul watch -type=keyprefix -prefix=app/ -changes",
        "consul watch -type=service -service=web -passing -changes",
        "consul watch -type=keyprefix -prefix=backends/ -passing ./reload-proxy.sh",
        "consul watch -type=activity -failures ./send-alert.sh");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (type.text().isEmpty()) {
      int status = failWithHelp("Watch type must be specified", terminal);
      terminal.hint("To print the changes of a key or folder: consul kv watch KEY");
      return status;
    }
    WatchSpec spec = spec();
    WatchQuery query = isActivity() ? null : WatchQuery.of(spec);
    refuseFlagsOfOtherTypes();
    checkExtensions(arguments);
    requireAgent(client);
    if (spec.type().startsWith("key")
        && (spec.passingOnly() || !spec.state().isEmpty() || !spec.filter().isEmpty())) {
      client.requireExtension("selecting keys by their health or by a filter");
    }
    try (var interrupt = InterruptHandler.exitsWith(ExitCode.OK)) {
      WatchHandler handler = handler(arguments, terminal);
      if (handler instanceof ScriptHandler script) {
        interrupt.onInterrupt(script::stop);
        Signal.resetRealTimeForPrograms(); // starting a program needs native calls anyway
      }
      WatchHandler warning = warningFirst(handler, client, terminal);
      if (query == null) {
        var ends = new ActivityWatcher.Ends(client, handler, text.isOn());
        new ActivityWatcher(spec, () -> ends, SystemClock.INSTANCE, terminal::error)
            .run(() -> {
              UnknownNames.warnings(client, service.text(), node.text()).forEach(terminal::error);
              terminal.error("Waiting for new activity. Press Ctrl-C to stop.");
              warn(client, terminal);
            });
      } else if (changes.isOn()) {
        new ChangeWatcher(client, query, warning).run(SystemClock.INSTANCE, terminal::error);
      } else {
        new Watcher(client, query, warning).run(SystemClock.INSTANCE, terminal::error);
      }
      return handler.hasFailed() ? ExitCode.FAILED : ExitCode.OK;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Fails at once if no agent answers or the token is unknown, which the watch would retry
  /// forever. The request needs no permission. An error of the cluster is left to the watch,
  /// because it may pass.
  private static void requireAgent(Client client) {
    try (Response response = client.request("GET", "/v1/agent/services").send()) {
      if (response.status() < 500) {
        response.expect(200);
      }
    }
  }

  /// A watch does not end, so it warns about unused flags as soon as the agent has answered.
  private WatchHandler warningFirst(WatchHandler handler, Client client, Terminal terminal) {
    return new WatchHandler() {
      @Override
      public boolean handle(String cursor, WatchResult result) {
        warn(client, terminal);
        return handler.handle(cursor, result);
      }

      @Override
      public boolean hasFailed() {
        return handler.hasFailed();
      }

      @Override
      public Optional<Duration> retryAfter() {
        return handler.retryAfter();
      }
    };
  }

  private void warn(Client client, Terminal terminal) {
    recordUse(client);
    noteHiddenResults(client, terminal);
    warnAboutUnusedFlags(terminal);
  }

  private boolean isActivity() {
    return type.text().equals(ActivityWatcher.TYPE);
  }

  private WatchSpec spec() {
    return new WatchSpec(
        type.text(),
        key.text(),
        prefix.text(),
        service.text(),
        serviceId.text(),
        tag.all(),
        isPassingOnly(),
        state.text(),
        name.text(),
        filter.text(),
        node.text(),
        failures.isOn(),
        recoveries.isOn());
  }

  private boolean isPassingOnly() {
    String text = passingOnly.text();
    if (!text.isEmpty() && !GoValues.isBoolean(text)) {
      throw new CommandError(
          "Failed to parse passingonly flag: " + Quoting.go(text) + " must be true or false");
    }
    return passing.isOn() || GoValues.isTrue(text);
  }

  private void refuseFlagsOfOtherTypes() {
    List<Flag> supported =
        switch (type.text()) {
          case "key" -> List.of(key, passingOnly, state);
          case "keyprefix" -> List.of(prefix, passingOnly, state);
          case "service" -> List.of(service, tag, passingOnly);
          case "checks" -> List.of(service, state);
          case "event" -> List.of(name);
          case "agent_service" -> List.of(serviceId);
          case "connect_leaf" -> List.of(service);
          case ActivityWatcher.TYPE -> List.of(service, node, prefix);
          default -> List.of();
        };
    List<String> invalid = new ArrayList<>();
    for (Flag flag :
        List.of(key, name, node, passingOnly, prefix, service, serviceId, state, tag)) {
      if (!flag.text().isEmpty() && !supported.contains(flag)) {
        invalid.add(flag.name());
      }
    }
    if (passing.isOn() && !supported.contains(passingOnly)) {
      invalid.add(passing.name());
    }
    for (Flag flag : List.of(failures, recoveries)) {
      if (flag.isOn() && !isActivity()) {
        invalid.add(flag.name());
      }
    }
    if (!invalid.isEmpty()) {
      throw new CommandError("Invalid parameters: [" + String.join(" ", invalid) + "]");
    }
  }

  private void checkExtensions(List<String> program) {
    if (changes.isOn() && !state.text().isEmpty()) {
      throw new CommandError("Cannot specify -changes and -state");
    }
    boolean isWholePrefix = type.text().equals("keyprefix") && filter.text().isEmpty();
    if (changes.isOn() && !isWholePrefix && !type.text().equals("service")) {
      throw new CommandError("-changes requires -type=keyprefix and no -filter, or -type=service");
    }
    if (text.isOn() && (!isActivity() || url.text().isEmpty())) {
      throw new CommandError("-text requires -type=activity and -url");
    }
    if (!url.text().isEmpty() && (!url.text().matches("https?://.+") || !program.isEmpty())) {
      throw new CommandError("-url requires an http:// or https:// URL and no program");
    }
  }

  private WatchHandler handler(List<String> words, Terminal terminal) {
    if (!url.text().isEmpty()) {
      return new HttpHandler(
          Client.requestsTo(url.text(), "POST", true), Map.of(), URL_TIMEOUT, terminal::error);
    }
    if (!words.isEmpty()) {
      return ScriptHandler.attached(
          shell.isOn() ? ScriptHandler.shellCommand(words, terminal.environment()) : words,
          childEnvironment(terminal),
          terminal::error);
    }
    if (changes.isOn() || isActivity()) {
      return (_, events) -> {
        events.forEachObject(event -> terminal.printData(JsonWriter.compact(event)));
        return true;
      };
    }
    return (_, result) -> {
      JsonWriter.print(result.value(), "    ", terminal::printData);
      return false;
    };
  }
}
