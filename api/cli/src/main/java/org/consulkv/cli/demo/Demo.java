package org.consulkv.cli.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cli.command.Columns;
import org.consulkv.cli.command.Command;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;

/// `consul demo`.
///
/// Threading: the command's thread starts the cluster and waits for an interrupt. Threads of the
/// HTTP server cause the faults. The shutdown hook stops the processes.
public final class Demo extends Command {
  /// The header that distinguishes the supervisor from another program on its port.
  static final String MARKER = "X-Consul-Demo";

  /// The path by which the user has started the launcher, which sets this property.
  private static final String LAUNCHER = System.getProperty("consul.launcher", "consul");

  private final Flag offset = Topology.declareOffset(flags);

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
  protected String describeSurplus() {
    return "To cause a failure in a running demo: consul demo kill NAME, consul demo restart NAME";
  }

  @Override
  protected int run(List<String> arguments, Terminal terminal) {
    Topology topology = Topology.of(offset);
    topology.requireFreePorts();
    try (var interrupt = InterruptHandler.watch(Duration.ofSeconds(30));
        var supervisor = new Supervisor(topology, Path.of(LAUNCHER), terminal.environment())) {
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
    // Bound at once, so that a fault that is requested during the start waits for its end.
    HttpServer control = listen(topology.controlPort());
    try {
      var cluster = new DemoCluster(topology, supervisor);
      terminal.print("Starting three servers, a client agent and three instances of web ...");
      cluster.start();
      control.createContext("/", exchange -> causeFault(cluster, exchange));
      control.setExecutor(Thread::startVirtualThread);
      control.start();
      terminal.print(welcome(topology, supervisor.directory(), terminal));
      interrupt.interrupted().join();
    } finally {
      control.stop(0);
    }
  }

  static HttpServer listen(int port) throws IOException {
    return HttpServer.create(Topology.address(port), 0);
  }

  /// Handles `PUT /kill/NAME` and `PUT /restart/NAME`. Browsers do not let other sites send a PUT.
  private static void causeFault(DemoCluster cluster, HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    String name = path.substring(path.indexOf('/', 1) + 1);
    if (!exchange.getRequestMethod().equals("PUT") || !path.matches("(?s)/(kill|restart)/.*")) {
      respond(exchange, 404, "This port is for consul demo kill and consul demo restart.");
      return;
    }
    try {
      String report = path.startsWith("/kill/") ? cluster.kill(name) : cluster.restart(name);
      respond(exchange, 200, report);
    } catch (CommandError e) {
      respond(exchange, 409, e.text());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  static void respond(HttpExchange exchange, int status, String line) throws IOException {
    try (exchange) {
      byte[] body = (line + "\n").getBytes(UTF_8);
      exchange.getResponseHeaders().set(MARKER, "true");
      exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
      exchange.sendResponseHeaders(status, body.length);
      exchange.getResponseBody().write(body);
    }
  }

  private static String welcome(Topology topology, Path directory, Terminal terminal) {
    String address = Topology.HOST + ":" + topology.httpPort();
    String consul = "  " + program();
    String kill = consul + " demo kill" + topology.option();
    var tries = new Columns();
    if (topology.offset() != 0 || !terminal.environment("CONSUL_HTTP_ADDR").isEmpty()) {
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
