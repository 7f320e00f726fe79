package org.consulkv.cli.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.consulkv.base.collection.HashTables;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.SystemClock;

/// `consul debug`.
public final class Debug extends OneAgentCommand {
  private static final Duration SHORTEST_DURATION = Duration.ofSeconds(10);
  private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIME_TO_SAVE = Duration.ofSeconds(30);
  private static final List<String> TARGETS =
      List.of("agent", "host", "logs", "members", "metrics", "pprof");

  private final ClientClock clock;
  private final Flag archive =
      flags.toggleOnByDefault(
          "archive", "Packs the files into an archive; false leaves a directory");
  private final Flag capture =
      flags.list("capture", "TARGET", "Collects only this target instead of all");
  private final Flag duration =
      flags.duration("duration", "5m0s", "Duration of the recording; at least 10s");
  private final Flag interval =
      flags.duration("interval", "30s", "Metrics sampling interval; at least 5s");
  private final Flag output =
      flags.string(
          "output", "PATH", "Where to write, without .tar.gz; consul-debug-TIME if omitted");

  public Debug() {
    this(SystemClock.INSTANCE);
  }

  /// @param clock waits between two rounds
  Debug(ClientClock clock) {
    super(RequestScope.AGENT, "Error querying target agent");
    this.clock = clock;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul debug [options]",
        "Collects diagnostic data from the agent",
        """
        Writes PATH.tar.gz, which must not exist. Read the files before you share them:
        they contain names, addresses and log messages. An interrupt saves what has been
        collected. The targets are:

          agent    the agent's configuration and statistics
          host     facts about the machine
          logs     the log at level DEBUG, for the whole duration
          members  the members of the gossip pool; also called cluster
          metrics  the metrics, once in each interval
          pprof    a flight recording of the JVM, and a thread dump in each interval;
                   needs operator:read, or enable_debug without ACLs
        """,
        "consul debug -duration=1m -capture=logs -capture=metrics");
  }

  @Override
  protected int run(List<String> arguments, Client client, Terminal terminal) {
    List<String> targets = targets();
    requireAtLeast(duration, SHORTEST_DURATION);
    requireAtLeast(interval, SHORTEST_INTERVAL);
    Path folder = Path.of(output.text().isEmpty() ? defaultOutput() : output.text());
    Path file = Path.of(folder + ".tar.gz");
    requireMissing(archive.isOn() ? file : folder);
    requireMissing(folder);
    String version =
        client.get("/v1/agent/self").sendOk().object().object("Config").text("Version");
    announce(terminal, version, archive.isOn() ? file : folder, targets);
    var collector = new DebugCollector(client, folder, HashTables.copyOf(targets), clock, terminal);
    try (InterruptHandler interrupts = InterruptHandler.watch(TIME_TO_SAVE)) {
      Files.createDirectories(folder);
      collect(collector, version, interrupts);
      if (archive.isOn()) {
        TarGzArchive.pack(folder, file);
      }
      terminal.print("Saved debug archive: " + (archive.isOn() ? file : folder));
      interrupts.exitWith(ExitCode.OK);
    } catch (IOException e) {
      return terminal.fail("Capture validation failed: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return terminal.fail("Capture was interrupted");
    }
    return ExitCode.OK;
  }

  /// Collects on a virtual thread, because interrupting it also ends a read from a socket.
  private void collect(DebugCollector collector, String version, InterruptHandler interrupts)
      throws IOException, InterruptedException {
    var task =
        new FutureTask<>(() -> {
          collector.collect(version, duration.duration(), interval.duration());
          return true;
        });
    Thread thread = Thread.startVirtualThread(task);
    var _ = interrupts.interrupted().thenRun(thread::interrupt);
    try {
      var _ = task.get();
    } catch (ExecutionException e) {
      switch (e.getCause()) {
        case InterruptedException _ -> {} // ended early, as requested
        case IOException failure -> throw failure;
        case RuntimeException failure -> throw failure;
        case null, default -> throw new IllegalStateException(e);
      }
    }
  }

  private List<String> targets() {
    List<String> targets = new ArrayList<>();
    for (String name : capture.all()) {
      String target = name.equals("cluster") ? "members" : name;
      if (!TARGETS.contains(target)) {
        throw new CommandError(
            "Capture validation failed: unknown capture target "
                + name
                + ", expected one of "
                + String.join(", ", TARGETS));
      }
      targets.add(target);
    }
    return targets.isEmpty() ? TARGETS : targets;
  }

  private static void requireAtLeast(Flag flag, Duration least) {
    if (flag.duration().compareTo(least) < 0) {
      throw new CommandError(
          "Capture validation failed: "
              + flag.name()
              + " must be longer than "
              + least.toSeconds()
              + "s");
    }
  }

  private static void requireMissing(Path path) {
    if (Files.exists(path)) {
      throw new CommandError("Capture validation failed: output " + path + " already exists");
    }
  }

  private static String defaultOutput() {
    return "consul-debug-" + System.currentTimeMillis() / 1000;
  }

  private void announce(Terminal terminal, String version, Path to, List<String> targets) {
    terminal.print("Starting debugger and capturing static information...");
    line(terminal, "Agent Version", version);
    line(terminal, "Interval", interval.text());
    line(terminal, "Duration", duration.text());
    line(terminal, "Output", to.toString());
    line(terminal, "Capture", String.join(", ", targets));
  }

  private static void line(Terminal terminal, String name, String value) {
    terminal.print(String.format(Locale.ROOT, " %16s: '%s'", name, value));
  }
}
