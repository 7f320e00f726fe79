package org.consulkv.cli.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InterruptExitCode;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.flag.GoValues;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonWriter;
import org.consulkv.cli.watch.Watcher.WatchHandler;

/// `consul watch`.
public final class Watch extends ClientCommand {
  private static final Duration URL_TIMEOUT = Duration.ofSeconds(10);

  private final Flag changes =
      flags
          .declare(
              "changes", FlagKind.SWITCH, "false", "Passes on single changes, for -type=keyprefix.")
          .hide();
  private final Flag url =
      flags.string("url", "The URL to post the data to, instead of a program.").hide();
  private final Flag filter =
      flags.string("filter", "Only what matches this filter expression.").hide();
  private final Flag key = flags.string("key", "The key to watch, for -type=key.");
  private final Flag name = flags.string("name", "The event to watch, for -type=event.");
  private final Flag passingOnly =
      flags.string("passingonly", "`true` for healthy instances only, for -type=service.");
  private final Flag prefix = flags.string("prefix", "The prefix to watch, for -type=keyprefix.");
  private final Flag service =
      flags.string("service", "The service to watch, for -type=service, checks and connect_leaf.");
  private final Flag serviceId =
      flags
          .string("service_id", "The service of the agent to watch, for -type=agent_service.")
          .hide();
  private final Flag shell =
      flags.declare(
          "shell",
          FlagKind.SWITCH,
          "true",
          "Runs the program with the shell in SHELL, or /bin/sh. Its arguments are quoted if they"
              + " contain spaces or quotes. With -shell=false, runs it directly.");
  private final Flag state =
      flags.string("state", "The state of the checks to watch, for -type=checks.");
  private final Flag tag =
      flags.list("tag", "Only instances with this tag, for -type=service; may be repeated.");
  private final Flag type =
      flags.string(
          "type",
          "What to watch: key, keyprefix, services, nodes, service, checks, event or"
              + " agent_service. For certificates: connect_roots, connect_leaf.");

  public Watch() {
    super(RequestScope.DATACENTER);
  }

  @Override
  protected String usage() {
    return """
    Usage: consul watch [options] [PROGRAM...]

      Runs a program whenever data changes, and once at the start. The program receives
      the data as JSON on standard input and the index in CONSUL_INDEX. Without a
      program, prints the current data and exits.

          $ consul watch -type=key -key=config/app ./reload-app
          $ consul watch -type=service -service=web -passingonly=true

      With -type=keyprefix and -changes, the data is a list of events: first all keys,
      then the keys that each write has changed. Without a program, prints the events
      until it is interrupted. With -url=URL, any watch posts its data to that URL.

          $ consul watch -type=keyprefix -prefix=config/ -changes ./apply-changes
    """;
  }

  @Override
  protected String failure() {
    return "Error querying Consul agent";
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    if (type.text().isEmpty()) {
      return failWithHelp("Watch type must be specified", terminal);
    }
    WatchQuery query = WatchQuery.of(spec());
    refuseFlagsOfOtherTypes();
    checkExtensions(arguments);
    client.get("/v1/agent/self").sendOk().close();
    try (InterruptExitCode _ = InterruptExitCode.exitsWith(ExitCode.OK)) {
      WatchHandler handler = handler(arguments, terminal);
      if (changes.isOn()) {
        new ChangeWatcher(client, query, handler, RetryDelay.REAL, terminal::error).run();
      } else {
        new Watcher(client, query, handler, RetryDelay.REAL, terminal::error).run();
      }
      return handler.hasFailed() ? ExitCode.FAILED : ExitCode.OK;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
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
        filter.text());
  }

  private boolean isPassingOnly() {
    String text = passingOnly.text();
    if (!text.isEmpty() && !GoValues.isBoolean(text)) {
      throw new CommandError(
          "Failed to parse passingonly flag: strconv.ParseBool: parsing "
              + Quoting.go(text)
              + ": invalid syntax");
    }
    return GoValues.isTrue(text);
  }

  private void refuseFlagsOfOtherTypes() {
    List<Flag> supported =
        switch (type.text()) {
          case "key" -> List.of(key);
          case "keyprefix" -> List.of(prefix);
          case "service" -> List.of(service, tag, passingOnly);
          case "checks" -> List.of(service, state);
          case "event" -> List.of(name);
          case "agent_service" -> List.of(serviceId);
          case "connect_leaf" -> List.of(service);
          default -> List.of();
        };
    List<String> invalid = new ArrayList<>();
    for (Flag flag : List.of(key, name, passingOnly, prefix, service, serviceId, state, tag)) {
      if (!flag.text().isEmpty() && !supported.contains(flag)) {
        invalid.add(flag.name());
      }
    }
    if (!invalid.isEmpty()) {
      throw new CommandError("Invalid parameters: [" + String.join(" ", invalid) + "]");
    }
  }

  private void checkExtensions(List<String> program) {
    if (changes.isOn() && (!type.text().equals("keyprefix") || !filter.text().isEmpty())) {
      throw new CommandError("-changes requires -type=keyprefix and no -filter");
    }
    if (!url.text().isEmpty() && (!url.text().matches("https?://.+") || !program.isEmpty())) {
      throw new CommandError("-url requires an http:// or https:// URL and no program");
    }
  }

  private WatchHandler handler(List<String> words, Terminal terminal) {
    if (!url.text().isEmpty()) {
      return new HttpHandler(url.text(), "POST", Map.of(), true, URL_TIMEOUT, terminal::error);
    }
    if (!words.isEmpty()) {
      return ScriptHandler.attached(
          shell.isOn() ? ScriptHandler.shellCommand(words, terminal.environment()) : words,
          terminal.environment(),
          terminal::error);
    }
    if (changes.isOn()) {
      return (_, events) -> {
        JsonObject.objectsOf(events).forEach(event -> terminal.print(JsonWriter.compact(event)));
        return true;
      };
    }
    return (_, value) -> {
      terminal.print(JsonWriter.indented(value, "    "));
      return false;
    };
  }
}
