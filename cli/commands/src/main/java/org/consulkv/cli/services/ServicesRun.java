package org.consulkv.cli.services;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.CommandHelp;
import org.consulkv.cli.command.OneAgentCommand;
import org.consulkv.cli.command.RequestScope;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.flag.Flag;
import org.consulkv.net.MachineName;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.CommandError;
import org.consulkv.process.ExitCode;
import org.consulkv.process.InterruptHandler;
import org.consulkv.process.SignalRelay;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.supervisor.Configuration;
import org.consulkv.supervisor.Program;
import org.consulkv.supervisor.Restart;
import org.consulkv.supervisor.ServicePort;
import org.consulkv.supervisor.SupervisedService;
import org.jspecify.annotations.Nullable;

/// `consul services run`.
///
/// Threading: confined to one thread, which supervises the program.
public final class ServicesRun extends OneAgentCommand {
  /// The status with which shells report a program that they cannot start.
  private static final int CANNOT_START = 127;

  private static final Duration MIN_TTL = Duration.ofSeconds(3);

  /// The time for the requests to the agent after an interrupt.
  private static final Duration REQUESTS = Duration.ofSeconds(45);

  private final ServiceFlags serviceFlags = new ServiceFlags(flags, "NAME-HOST-PORT");
  private final Flag http = flags.string("http", "URL", "Adds an HTTP health check of this URL");
  private final Map<String, Flag> probes =
      Map.of(
          "HTTP", http,
          "TCP", flags.string("tcp", "HOST:PORT", "Adds a TCP health check of this address"),
          "GRPC", flags.string("grpc", "HOST:PORT", "Adds a gRPC health check of this address"));
  private final Flag interval = flags.duration("interval", "2s", "Health check interval");
  private final Flag timeout = flags.duration("timeout", "2s", "Health check timeout");
  private final Flag grace =
      flags.duration(
          "grace", "1m", "Time for PROGRAM to start, in which no check counts as failed");
  private final Flag ttl =
      flags.duration(
          "check-ttl", "15s", "Time without heartbeats after which the instance is critical");
  private final Flag drain =
      flags.duration("drain", "5s", "Time between leaving discovery and stopping PROGRAM");
  private final Flag killAfter =
      flags.duration("kill-after", "30s", "Time between the stop signal and SIGKILL for PROGRAM");
  private final Flag stopSignal =
      flags.string("stop-signal", "SIGNAL", "Stops PROGRAM with this signal, such as QUIT");
  private final Flag deregisterAfter =
      flags.duration(
          "deregister-after", "10m", "Time after which an instance that has died is removed");
  private final Flag weight =
      flags.unsigned("weight", "1", "Load balancing weight of the instance");
  private final Flag awaitPort =
      flags.toggleOnByDefault(
          "await-port", "Keeps the instance critical unless -port accepts TCP connections");

  private final ConfigurationFlags configurationFlags = new ConfigurationFlags(flags);

  public ServicesRun() {
    super(RequestScope.NAMESPACE, "Error registering service");
    limitOwnArguments(1);
    limitTextArguments(0);
  }

  @Override
  public CommandHelp describe() {
    return new CommandHelp(
        "consul services run [options] -- PROGRAM [ARGUMENT...]",
        "Runs a program, and registers it as a service while it runs",
        """
        The instance is healthy while PROGRAM listens on -port. It leaves discovery
        as soon as PROGRAM or this command dies, and is registered again
        if the agent loses it. Add a health check to notice a PROGRAM that hangs.
        HOST in the default ID is -address, or else the name of this machine.

        With -agentless, or if the agent has that setting, the instance belongs to no
        agent, so -http-addr may be a load balancer. The servers then run the health
        checks: give them an address that they can reach, not localhost.

        On SIGTERM, SIGINT or SIGQUIT the instance leaves discovery first, and PROGRAM
        gets that signal, or the -stop-signal, after -drain. Other signals, such as
        SIGHUP, are passed on at once. PROGRAM must stay in the foreground.

        With -config, PROGRAM starts with the keys as files. Instances load a change
        in waves: one, then a quarter, then the rest. If -validate rejects it, or
        PROGRAM fails within -bake, the proven files return and waves stop.

        If PROGRAM fails by itself, the instance stays critical and shows the exit
        status. The exit status is that of PROGRAM; it is 127 if PROGRAM cannot be
        started, and 1 if the agent refuses the instance.
        """,
        "consul services run -name=web -port=8080 -- ./web",
        "consul services run -name=api -port=9000 -http=http://localhost:9000/up -- ./api",
        "consul services run -name=web -port=80 -stop-signal=QUIT -- nginx -g 'daemon off;'",
        "consul services run -name=web -port=8080 -config=config/web/:/run/web -- ./web",
        "consul services run -agentless -name=web -address=10.0.0.5 -port=8080 -- ./web");
  }

  @Override
  protected int run(List<String> program, Client client, Terminal terminal) {
    if (program.isEmpty() || program.getFirst().isEmpty()) {
      return terminal.fail("Missing PROGRAM: write it after the options and --");
    }
    var registration =
        new ServiceRegistration(
            client, definition(), ttl.duration(), serviceFlags.placement(), terminal::error);
    Duration stopTime = notNegative(drain).plus(notNegative(killAfter)).plus(REQUESTS);
    boolean awaitsPort = awaitPort.isOn() && serviceFlags.port() > 0;
    var port = new ServicePort(serviceFlags.address(), (int) serviceFlags.port());
    var stopSignals =
        SignalRelay.StopSignals.of(
            stopSignal.isSet() ? stopSignal.text() : null, received -> received);
    var timing =
        new Restart.Timing(
            awaitsPort ? port : null, notNegative(grace), drain.duration(), killAfter.duration());
    Configuration.Options options =
        configurationFlags.options(childEnvironment(terminal)).orElse(null);
    if (awaitsPort && port.isOpen()) {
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
    try (var configuration =
            options == null
                ? null
                : Configuration.load(options, timing, registration, client, terminal);
        var interrupt = InterruptHandler.watch(stopTime);
        var signals = SignalRelay.start(stopSignals, interrupt);
        var service =
            new SupervisedService(registration, client, client.host(), ttl.duration(), terminal)) {
      service.register();
      recordUse(client);
      warnAboutUnusedFlags(terminal);
      int status;
      if (signals.checkForStop()) {
        boolean _ = service.leave();
        status = signals.statusOfRequest();
      } else {
        try (var started =
            new Program(program, childEnvironment(terminal), signals, timing.port())) {
          supervise(started, configuration, service, timing, interrupt);
          status =
              signals.checkForStop()
                  ? drainAndStop(started.child(), service, signals, terminal)
                  : reportExit(started.child(), service, signals, terminal);
        } catch (IOException e) {
          terminal.error("Error starting the program: " + e.getMessage());
          service.fail("The program could not be started: " + e.getMessage());
          status = CANNOT_START;
        }
      }
      interrupt.exitWith(status);
      return status;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Returns when a stop is requested, or the program has ended for good.
  private static void supervise(
      Program program,
      @Nullable Configuration configuration,
      SupervisedService service,
      Restart.Timing timing,
      InterruptHandler interrupt)
      throws IOException, InterruptedException {
    var over = new CompletableFuture<Void>();
    try {
      service.passWhenReady(timing.port(), program::child, over, timing.grace());
      if (configuration == null) {
        CompletableFuture.anyOf(program.child().ended(), interrupt.interrupted()).join();
      } else {
        configuration.supervise(program, interrupt.interrupted());
      }
    } finally {
      over.complete(null);
    }
  }

  /// Leaves discovery, lets the calls to the program end, and stops it. The stop was requested, so
  /// no exit status counts as a crash.
  ///
  /// @return the exit status of the program
  private int drainAndStop(
      ChildProcess child, SupervisedService service, SignalRelay signals, Terminal terminal)
      throws InterruptedException {
    boolean left = service.leave();
    if (drain.duration().isPositive() && !child.ended().isDone()) {
      terminal.error("Draining for " + drain.text() + ", and then stopping the program");
    }
    boolean _ = child.awaitEnd(drain.duration());
    signals.terminate(child, killAfter.duration());
    if (!left) {
      boolean _ = service.leave(); // an agent that has restarted may have restored it
    }
    return child.exitStatus();
  }

  /// Reports a program that has ended by itself, and stops its remaining processes.
  ///
  /// @return its exit status
  private int reportExit(
      ChildProcess child, SupervisedService service, SignalRelay signals, Terminal terminal)
      throws InterruptedException {
    int status = child.exitStatus();
    if (status == 0) {
      if (child.findLeftovers()) {
        terminal.error(
            "The program has exited, so its background processes are stopped. If it is a daemon,"
                + " run it in the foreground");
      }
      return drainAndStop(child, service, signals, terminal);
    }
    service.fail("The program exited with " + status);
    signals.terminate(child, killAfter.duration());
    // A service manager may signal all processes, and the program before this command.
    if (signals.checkForStop()) {
      boolean _ = service.leave();
    }
    return status;
  }

  private JsonObject definition() {
    if (!serviceFlags.hasName()) {
      throw new CommandError("Missing -name: the name under which clients discover the service");
    } else if (ttl.duration().compareTo(MIN_TTL) < 0) {
      throw new CommandError("-check-ttl must be at least " + GoDuration.format(MIN_TTL));
    } else if (!deregisterAfter.duration().isPositive()) {
      throw new CommandError("-deregister-after must be positive");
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
    String checkId = Registrant.checkId(id);
    List<JsonObject> checks = new ArrayList<>();
    checks.add(
        new JsonObject()
            .put("CheckID", checkId)
            .put("Name", "Process")
            .put("TTL", ttl.text())
            .put("DeregisterCriticalServiceAfter", deregisterAfter.text()));
    probes.forEach((type, target) -> {
      if (target.isSet()) {
        checks.add(
            new JsonObject()
                .put("CheckID", checkId + ":" + target.name())
                .put("Name", type)
                .put(type, target.text())
                .put("Interval", interval.text())
                .put("Timeout", timeout.text())
                .put(Registrant.GRACE_PERIOD, GoDuration.format(notNegative(grace))));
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
}
