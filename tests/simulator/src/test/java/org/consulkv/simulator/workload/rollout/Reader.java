package org.consulkv.simulator.workload.rollout;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.process.CommandError;
import org.consulkv.process.Signal;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.supervisor.Configuration;
import org.consulkv.supervisor.Restart;
import org.consulkv.supervisor.Validator;
import org.jspecify.annotations.Nullable;

/// One instance on a machine of its own, whose processes do what `consul services run -config`
/// does: the real [Configuration] and registration supervise a [ModelProgram].
///
/// Threading: confined to the simulation's thread.
final class Reader {
  static final Duration BAKE = Duration.ofSeconds(10);

  private static final Duration TTL = Duration.ofSeconds(15);
  private static final Duration GRACE = Duration.ofSeconds(8);
  private static final Duration POLL = Duration.ofMillis(100);

  /// What all instances of the service have in common.
  ///
  /// @param reloads whether a signal takes the place of a restart
  record Deployment(SimulatedCluster cluster, String token, boolean isAgentless, boolean reloads) {}

  private final String id;
  private final Deployment deployment;
  private final Contract contract;
  private final Host host;
  private final Node agent;
  private final ModelDisk disk = new ModelDisk();
  private @Nullable SimulatedProcess process;
  private @Nullable ModelProgram lastProgram;
  private Predicate<Settings> lacksDependency = _ -> false;

  Reader(String id, Deployment deployment, Contract contract) {
    this.id = id;
    this.deployment = deployment;
    this.contract = contract;
    host = deployment.cluster().world().network().addHost(id);
    agent = deployment.cluster().world().random().pick(deployment.cluster().clients());
  }

  String id() {
    return id;
  }

  ModelDisk disk() {
    return disk;
  }

  /// The agent that has the instance; any one if it is agentless.
  Node agent() {
    return agent;
  }

  /// Makes its check fail while it runs files that match.
  void failWith(Predicate<Settings> files) {
    lacksDependency = files;
    if (lastProgram != null) {
      lastProgram.updateHealth();
    }
  }

  /// Returns the request to its [#agent] that begins or ends its maintenance mode.
  Request maintenance(String enable) {
    String target = "/v1/agent/service/maintenance/" + id + "?enable=" + enable;
    return Request.put(target + (deployment.isAgentless() ? "&agentless" : ""), "");
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  void kill() {
    if (isRunning()) {
      Objects.requireNonNull(process).kill();
    }
  }

  /// Starts a process, unless one runs.
  void start() {
    if (!isRunning()) {
      process = host.start(id);
      var caller = new Caller(deployment.cluster(), process, deployment.token());
      process.onExit(() -> contract.died(id));
      process.spawn(() -> run(caller));
    }
  }

  private void run(Caller caller) {
    var output = new Transcript(caller.process());
    contract.started(id, disk.current().isPresent());
    Transport client = new SimulatedTransport(caller, it -> open(caller, it), TTL);
    RegistrationMode mode =
        deployment.isAgentless() ? RegistrationMode.AGENTLESS : RegistrationMode.DEFAULT;
    var registration = new ServiceRegistration(client, definition(), TTL, mode, output::error);
    Signal reload = deployment.reloads() ? Signal.parse("HUP").orElseThrow() : null;
    var options =
        new Configuration.Options(
            Settings.PREFIX, ModelDisk.ROOT, 0, this::validate, reload, BAKE, true);
    var timing = new Restart.Timing(null, GRACE, Duration.ofSeconds(1), Duration.ofSeconds(1));
    try (var configuration =
        Configuration.load(options, timing, registration, client, client.clock(), disk, output)) {
      boolean isAnnounced = announce(registration);
      var program =
          new ModelProgram(
              caller.process(),
              disk,
              it -> contract.loaded(id, it),
              it -> lacksDependency.test(it),
              () -> contract.isBroken(id));
      lastProgram = program;
      program.start();
      caller.process().spawn(() -> passWhenReady(caller, program, registration, isAnnounced));
      configuration.supervise(program, new CompletableFuture<>());
      contract.gaveUp(id, "its program has exited");
    } catch (CommandError | IOException e) {
      contract.gaveUp(id, e.toString());
    } catch (InterruptedException e) {
      throw new IllegalStateException("a supervisor is never interrupted", e);
    }
    kill();
  }

  private HttpCall open(Caller caller, Request request) {
    List<Node> nodes = deployment.cluster().nodes();
    return caller.open(deployment.isAgentless() ? caller.random().pick(nodes) : agent, request);
  }

  private static boolean announce(ServiceRegistration registration) {
    try {
      registration.keepCritical(StartingOutput.TEXT);
      return true;
    } catch (ClientError _) {
      return false;
    }
  }

  private static void passWhenReady(
      Caller caller, ModelProgram program, ServiceRegistration registration, boolean wasAnnounced) {
    boolean isAnnounced = wasAnnounced;
    while (!program.listens()) {
      isAnnounced = isAnnounced || announce(registration);
      caller.sleep(POLL);
    }
    registration.heartbeats().run(Duration.ZERO);
  }

  private Optional<Validator.Rejection> validate(Path folder) {
    Settings settings = disk.read(folder);
    if (!disk.wasActive(folder)) {
      contract.tried(id, settings);
    }
    return settings.effect() == Settings.Effect.INVALID
        ? Optional.of(new Validator.Rejection("-validate exited with 1", settings.value()))
        : Optional.empty();
  }

  private JsonObject definition() {
    String address = host.address().getHostAddress();
    JsonObject heartbeats =
        new JsonObject()
            .put("CheckID", Registrant.checkId(id))
            .put("Name", "Process")
            .put("TTL", TTL.toSeconds() + "s");
    JsonObject probe =
        new JsonObject()
            .put("CheckID", Registrant.checkId(id) + ":tcp")
            .put("Name", "TCP")
            .put("TCP", address + ":" + ModelProgram.HEALTH_PORT)
            .put("Interval", "1s")
            .put("Timeout", "1s")
            .put(Registrant.GRACE_PERIOD, GRACE.toSeconds() + "s");
    return new JsonObject()
        .put("ID", id)
        .put("Name", Settings.SERVICE)
        .put("Address", address)
        .put("Port", 8080)
        .put("Checks", List.of(heartbeats, probe));
  }
}
