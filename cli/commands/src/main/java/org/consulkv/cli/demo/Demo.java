package org.consulkv.cli.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ContextStore;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagSet;
import org.consulkv.demo.ControlPort;
import org.consulkv.demo.DemoCluster;
import org.consulkv.demo.Supervisor;
import org.consulkv.demo.Topology;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.protocol.http.SystemClock;

/// `consul demo`.
///
/// Threading: the command's thread starts the cluster and waits for an interrupt. Threads of the
/// HTTP server cause the faults. The shutdown hook stops the processes.
public final class Demo extends Command {
  /// The path by which the user has started the launcher, which sets this property.
  private static final String LAUNCHER = System.getProperty("consul.launcher", "consul");

  private final Flag offset = declareOffset(flags);

  public Demo() {
    explainSurplus(
        "To cause a failure in a running demo: consul demo kill NAME, consul demo restart NAME");
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul demo [options]",
        "Runs a cluster on this machine, with keys and a service to try",
        """
        Starts three servers, a client agent with the web interface, and three instances
        of the service web, each as a process. The client agent has the default ports,
        so all commands work without options. The others use ports from 8510 to 8543.
        Everything listens on 127.0.0.1, without ACLs or TLS.

        Ctrl+C stops all processes and deletes their data.
        """,
        "consul demo",
        "consul demo -port-offset=1000");
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    Topology topology = Topology.of(offset.number());
    topology.requireFreePorts();
    try (var interrupt = InterruptHandler.watch(Duration.ofSeconds(30));
        var supervisor =
            new Supervisor(
                topology, Path.of(LAUNCHER), terminal.environment(), SystemClock.INSTANCE)) {
      interrupt.exitWith(ExitCode.OK);
      interrupt.onInterrupt(supervisor::close);
      try {
        serve(topology, supervisor, interrupt, terminal);
      } catch (CommandError e) {
        if (!interrupt.interrupted().isDone()) {
          throw e;
        }
      }
      return ExitCode.OK;
    } catch (IOException e) {
      return terminal.fail("Error starting the demo: " + FileErrors.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private static void serve(
      Topology topology, Supervisor supervisor, InterruptHandler interrupt, Terminal terminal)
      throws IOException, InterruptedException {
    var cluster = new DemoCluster(topology, supervisor, Demo::clientOf, program());
    try (var control = new ControlPort(topology)) {
      terminal.print("Starting three servers, a client agent and three instances of web ...");
      cluster.start();
      control.serve(cluster);
      terminal.printText(welcome(topology, supervisor.directory(), terminal));
      interrupt.interrupted().join();
    }
  }

  static Flag declareOffset(FlagSet flags) {
    return flags.unsigned("port-offset", "0", "Number that is added to all ports of the demo");
  }

  /// Returns a client that ignores the user's `CONSUL_HTTP_ADDR` and token, which are meant for
  /// another cluster.
  static Client clientOf(int port) {
    return new Client(ClientConfig.of(Topology.HOST + ":" + port));
  }

  private static String welcome(Topology topology, Path directory, Terminal terminal) {
    String address = Topology.HOST + ":" + topology.httpPort();
    String consul = "  " + program();
    String kill = consul + " demo kill" + topology.option();
    var tries = new Columns();
    if (topology.offset() != 0
        || !terminal.environment("CONSUL_HTTP_ADDR").isEmpty()
        || ContextStore.exists(terminal)) {
      tries.row("  export CONSUL_HTTP_ADDR=" + address, "# first, point the commands at the demo");
    }
    tries
        .row(consul + " kv watch app/ &", "# watch a folder of keys")
        .row(consul + " kv put app/color green", "# change a key")
        .row(consul + " kv put -guard=web config/web/workers 0", "# see a bad value withdrawn")
        .row(kill + " web-1", "# crash an instance of the service")
        .row(consul + " health web", "# see its health check fail")
        .row(kill + " leader", "# crash the leader, and see the failover")
        .row(consul + " activity", "# read what has happened, and when");
    return String.format(
        Locale.ROOT,
        """

        The cluster is ready.

          Web interface  http://%s/ui/
          DNS            dig @%s -p %d web.service.consul SRV
          Logs and data  %s

        Seven things to try in a second terminal:

        %s

        Ctrl+C stops the cluster and deletes its data.\
        """,
        address,
        Topology.HOST,
        topology.dnsPort(),
        directory,
        tries);
  }

  /// The word with which the user can run this program again.
  static String program() {
    String path = Objects.requireNonNullElse(System.getenv("PATH"), "");
    boolean onPath = List.of(path.split(":", -1)).contains(LAUNCHER.replaceFirst("/consul$", ""));
    return onPath ? "consul" : LAUNCHER;
  }
}
