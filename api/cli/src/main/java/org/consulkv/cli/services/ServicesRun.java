package org.consulkv.cli.services;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consulkv.base.net.MachineName;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.command.ClientCommand;
import org.consulkv.cli.command.CommandError;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.ExitCode;
import org.consulkv.cli.command.InterruptHandler;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.cli.flag.FlagKind;
import org.consulkv.cli.json.JsonNumber;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.process.ChildProcess;
import org.consulkv.cli.process.Presence;

/// `consul services run`.
///
/// Threading: the command's thread supervises the program; another one waits for its port, and then
/// sends the heartbeats.
public final class ServicesRun extends ClientCommand {
  /// The status with which shells report a program that they cannot start.
  private static final int CANNOT_START = 127;

  private static final Duration MIN_TTL = Duration.ofSeconds(3);
  private static final Duration PORT_POLL = Duration.ofMillis(50);
  private static final Duration PORT_NOTICE = Duration.ofSeconds(10);
  private static final int CONNECT_MILLIS = 200;

  /// The time for the requests to the agent after an interrupt.
  private static final Duration REQUESTS = Duration.ofSeconds(45);

  private final ServiceFlags serviceFlags = new ServiceFlags(flags, "NAME-HOST-PORT");
  private final Flag http = flags.string("http", "URL", "Adds an HTTP health check of this URL");
  private final Map<String, Flag> probes =
      Map.of(
          "HTTP", http,
          "TCP", flags.string("tcp", "HOST:PORT", "Adds a TCP health check of this address"),
          "GRPC", flags.string("grpc", "HOST:PORT", "Adds a gRPC health check of this address"));
  private final Flag interval = duration("interval", "2s", "Health check interval");
  private final Flag timeout = duration("timeout", "2s", "Health check timeout");
  private final Flag ttl =
      duration("check-ttl", "15s", "Time without heartbeats after which the instance is critical");
  private final Flag drain =
      duration("drain", "5s", "Time between leaving discovery and SIGTERM for PROGRAM");
  private final Flag killAfter =
      duration("kill-after", "30s", "Time between SIGTERM and SIGKILL for PROGRAM");
  private final Flag weight =
      flags.declare("weight", FlagKind.UINT, "1", "Load balancing weight of the instance");
  private final Flag awaitPort =
      flags.declare(
          "await-port",
          FlagKind.SWITCH,
          "true",
          "Keeps the instance critical until -port accepts TCP connections");

  public ServicesRun() {
    super(RequestScope.NAMESPACE, "Error registering service");
  }

  private Flag duration(String name, String byDefault, String description) {
    return flags.declare(name, FlagKind.DURATION, byDefault, description);
  }

  @Override
  protected int ownArguments() {
    return 1;
  }

  @Override
  protected int textArguments() {
    return 0;
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul services run [options] -- PROGRAM [ARGUMENT...]",
        "Runs a program, and registers it as a service while it runs",
        """
        The instance is healthy once PROGRAM listens on -port. It leaves discovery
        within milliseconds when PROGRAM or this command dies, and is registered again
        if the agent loses it. Add a health check to notice a PROGRAM that hangs.
        HOST in the default ID is -address, or else the name of this machine.

        With -agentless, or if the agent has that setting, the instance belongs to no
        agent, so -http-addr may be a load balancer. The servers then run the health
        checks: give them an address that they can reach, not localhost.

        On SIGTERM the instance leaves discovery first, and PROGRAM gets the signal
        after -drain. The exit status is that of PROGRAM; it is 127 if PROGRAM cannot
        be started, and 1 if the agent refuses the instance.
        """,
        "consul services run -name=web -port=8080 -- ./web",
        "consul services run -name=api -port=9000 -http=http://localhost:9000/up -- ./api",
        "consul services run -agentless -name=web -address=10.0.0.5 -port=8080 -- ./web");
  }

  @Override
  protected int run(List<String> program, Client client, Terminal terminal) {
    if (program.isEmpty()) {
      return terminal.fail("Missing PROGRAM: write it after the options and --");
    }
    var registration =
        new ServiceRegistration(client, definition(), ttl.duration(), serviceFlags.placement());
    Duration stopTime = notNegative(drain).plus(notNegative(killAfter)).plus(REQUESTS);
    boolean awaitsPort = awaitPort.isOn() && serviceFlags.port() > 0;
    if (awaitsPort && hosts().anyMatch(this::acceptsConnections)) {
      // Its program would fail, and take the registration of the running one with it.
      return terminal.fail(
          "Port "
              + serviceFlags.port()
              + " is in use already. Stop that program or choose another -port. If both share it,"
              + " give -await-port=false and an -id of its own");
    }
    if (serviceFlags.port() == 0) {
      terminal.error("Note: without -port, the instance is healthy at once and has no port");
    }
    try (var interrupt = InterruptHandler.watch(stopTime);
        var presence =
            new Presence(
                registration::heartbeat,
                () -> registration.pass(client),
                ttl.duration().dividedBy(3),
                terminal)) {
      registerIfReachable(registration, terminal);
      recordUse(client);
      warnAboutUnusedFlags(terminal);
      int status;
      try (var child = ChildProcess.start(program, terminal.environment(), true)) {
        Thread.ofPlatform()
            .name("presence")
            .daemon()
            .start(() -> {
              if (!awaitsPort || awaitPort(child, terminal)) {
                presence.run();
              }
            });
        CompletableFuture.anyOf(child.ended(), interrupt.interrupted()).join();
        status = stop(child, () -> leave(registration, presence, terminal));
      } catch (IOException e) {
        terminal.error("Error starting the program: " + e.getMessage());
        boolean _ = leave(registration, presence, terminal);
        status = CANNOT_START;
      }
      interrupt.exitWith(status);
      return status;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  private JsonObject definition() {
    if (!serviceFlags.hasName()) {
      throw new CommandError("Missing -name: the name under which clients discover the service");
    } else if (ttl.duration().compareTo(MIN_TTL) < 0) {
      throw new CommandError("-check-ttl must be at least " + GoDuration.format(MIN_TTL));
    } else if (serviceFlags.port() < 0 || serviceFlags.port() > 0xffff) {
      throw new CommandError("-port must be from 1 to 65535");
    } else if (weight.number() < 1 || weight.number() > 0xffff) {
      throw new CommandError("-weight must be from 1 to 65535");
    } else if (http.isSet() && !http.text().matches("(?i)https?://.+")) {
      throw new CommandError("-http must be a whole URL, such as http://localhost:8080/health");
    }
    JsonObject service = serviceFlags.definition();
    if (service.find("ID") == null) {
      String port = serviceFlags.port() == 0 ? "" : "-" + serviceFlags.port();
      service.put("ID", JsonObject.textOf(service.find("Name")) + "-" + idHost() + port);
    }
    String id = JsonObject.textOf(service.find("ID"));
    if (id.matches("(.*/)?\\.{0,2}(/.*)?")) {
      throw new CommandError(
          "The ID " + Quoting.go(id) + " cannot be part of a URL: give another -id");
    }
    String checkId = ServiceRegistration.checkId(id);
    List<JsonObject> checks = new ArrayList<>();
    checks.add(
        new JsonObject()
            .put("CheckID", checkId)
            .put("Name", "Process")
            .put("TTL", ttl.text())
            .put("DeregisterCriticalServiceAfter", "10m"));
    probes.forEach((type, target) -> {
      if (target.isSet()) {
        checks.add(
            new JsonObject()
                .put("CheckID", checkId + ":" + target.name())
                .put("Name", type)
                .put(type, target.text())
                .put("Interval", interval.text())
                .put("Timeout", timeout.text()));
      }
    });
    JsonObject weights =
        new JsonObject()
            .put("Passing", new JsonNumber(Long.toString(weight.number())))
            .put("Warning", new JsonNumber("1"));
    return service.put("Weights", weights).put("Checks", checks);
  }

  /// Keeps containers with one name and port from replacing each other's instance.
  private String idHost() {
    String host = serviceFlags.address().isEmpty() ? MachineName.VALUE : serviceFlags.address();
    if (host.isEmpty()) {
      throw new CommandError("The name of this machine is unknown: give -address or -id");
    }
    return host;
  }

  private static Duration notNegative(Flag flag) {
    if (flag.duration().isNegative()) {
      throw new CommandError("-" + flag.name() + " must not be negative");
    }
    return flag.duration();
  }

  /// A mistake is reported before the program starts. An agent that is down or busy does not keep
  /// it from starting, because both may be starting at the same time.
  private static void registerIfReachable(ServiceRegistration registration, Terminal terminal) {
    try {
      registration.register();
    } catch (ClientError e) {
      if (isMistake(e)) {
        throw e;
      }
      terminal.error("Registration failed, will retry: " + e.text());
    }
  }

  /// Status 500 is used for both invalid definitions and a cluster without a leader.
  private static boolean isMistake(ClientError error) {
    return error.status() == 500
        ? !error.text().matches("(?s).*(leader|Consul servers|may have been|rpc error).*")
        : error.status() > 0 && error.status() < 502 && !error.isRefusal();
  }

  /// Waits until the port accepts connections at the instance's address or at one of this machine.
  ///
  /// @return false if the program has ended
  private boolean awaitPort(ChildProcess child, Terminal terminal) {
    long startNanos = System.nanoTime();
    boolean noticed = false;
    while (!child.ended().isDone()) {
      if (hosts().anyMatch(this::acceptsConnections)) {
        return true;
      }
      if (!noticed && System.nanoTime() - startNanos > PORT_NOTICE.toNanos()) {
        noticed = true;
        terminal.error(
            "The instance stays critical until the program listens on TCP port "
                + serviceFlags.port()
                + ". If it never does, correct -port or give -await-port=false");
      }
      LockSupport.parkNanos(PORT_POLL.toNanos());
    }
    return false;
  }

  private Stream<String> hosts() {
    Stream<String> given = Stream.of(serviceFlags.address()).filter(it -> !it.isEmpty());
    try {
      return Stream.concat(
          NetworkInterface.networkInterfaces()
              .flatMap(NetworkInterface::inetAddresses)
              .filter(address -> !address.isLinkLocalAddress())
              .map(InetAddress::getHostAddress),
          given);
    } catch (SocketException _) {
      return Stream.concat(Stream.of("localhost"), given); // as in a sandbox without netlink
    }
  }

  private boolean acceptsConnections(String host) {
    try (var socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(host, (int) serviceFlags.port()), CONNECT_MILLIS);
      return socket.getLocalPort() != socket.getPort(); // TCP can connect a socket to itself
    } catch (IOException _) {
      return false;
    }
  }

  /// Leaves discovery, lets the calls to a running program end, and stops it.
  ///
  /// @param leave returns whether it has succeeded
  /// @return the exit status of the program
  private int stop(ChildProcess child, BooleanSupplier leave) throws InterruptedException {
    boolean left = leave.getAsBoolean();
    boolean _ = child.awaitEnd(drain.duration());
    child.terminate(killAfter.duration());
    if (!left) {
      boolean _ = leave.getAsBoolean(); // an agent that has restarted may have restored it
    }
    return child.exitStatus();
  }

  private static boolean leave(
      ServiceRegistration registration, Presence presence, Terminal terminal) {
    presence.stop();
    try (presence) {
      registration.deregister(presence::close); // which also takes it out of discovery
      return true;
    } catch (ClientError e) {
      terminal.error("Error deregistering service: " + e.text());
      return false;
    }
  }
}
