package org.consulkv.cli.demo;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.demo.ControlPort;
import org.consulkv.demo.Topology;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Response;

/// `consul demo kill` and `consul demo restart`, which the running [Demo] carries out.
public final class DemoFault extends Command {
  /// Longer than the slowest restart, so it only ends the wait for a port that never responds.
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final String NAMES =
      "NAME is leader, server-1 to server-3, client, or web-1 to web-3.";

  private final Flag offset = Demo.declareOffset(flags);
  private final String verb;

  /// @param verb `kill` or `restart`
  public DemoFault(String verb) {
    this.verb = verb;
  }

  @Override
  public CommandHelp describe() {
    String usage = "consul demo " + verb + " [options] NAME";
    if (verb.equals("kill")) {
      return new CommandHelp(
          usage,
          "Crashes a process of the demo, and measures the disruption",
          NAMES
              + """


              The process gets SIGKILL. Meanwhile the demo sends requests 10 ms apart, and
              retries none: writes through the client agent, or for an instance of web, calls
              to the instances that service discovery returns. For writes it prints the
              longest time between two successes, and for calls the time of the last failure.
              """,
          "consul demo kill leader",
          "consul demo kill web-1");
    }
    return new CommandHelp(
        usage,
        "Restarts a process of the demo, and measures the disruption",
        NAMES
            + """


            A running process first gets SIGTERM, as in a rolling restart. An agent keeps
            its data. The measurement is that of "consul demo kill".
            """,
        "consul demo restart server-1",
        "consul demo restart web-1");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    if (arguments.isEmpty() || arguments.getFirst().isEmpty()) {
      throw new CommandError("Missing NAME argument. " + NAMES);
    }
    refuseSecondArgument(arguments);
    Topology topology = Topology.of(offset.number());
    String path = "/" + verb + "/" + PercentEncoding.segment(arguments.getFirst());
    String reason = "another program answers there";
    try (Response response =
        Demo.clientOf(topology.controlPort())
            .withTimeout(TIMEOUT)
            .toOtherServer()
            .put(path)
            .send()) {
      if (!response.header(ControlPort.MARKER).isEmpty()) {
        String report = response.text().strip();
        if (response.status() != 200) {
          return terminal.fail(report);
        }
        terminal.printText(report);
        return ExitCode.OK;
      }
    } catch (ClientError e) {
      reason = e.fault() == NetworkFault.UNREACHABLE ? "connection refused" : e.reason();
      if (e.fault() == NetworkFault.CLOSED) {
        return terminal.fail("Error: the demo has stopped before it reported the result");
      }
    }
    return terminal.fail(
        String.format(
            Locale.ROOT,
            """
            Error: no demo is running on port %d (%s).
            Start "consul demo" in another terminal, or give the -port-offset with which it runs.\
            """,
            topology.controlPort(),
            reason));
  }
}
