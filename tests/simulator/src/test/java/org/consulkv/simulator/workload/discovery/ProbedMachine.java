package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The machine of [MuteAgent]: a client agent, and the local programs that it probes. One token is
/// the agent's own and that of all registrations.
///
/// Threading: confined to the simulation's thread. Most methods block a coroutine.
final class ProbedMachine {
  private static final String NAME = "mute";
  private static final int SERVER_PORT = 8300;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Caller operator;
  private final Host host;
  private final Node agent;
  private final String accessor;
  private final String secret;
  private final List<Target> targets = new ArrayList<>();
  private Obstacle obstacle = Obstacle.NONE;

  private enum Obstacle {
    NONE,
    BLOCKED_PORT,
    DELETED_TOKEN
  }

  /// The owner of a check.
  private enum Kind {
    SERVICE,
    NODE,
    KEY
  }

  /// A program with one check.
  final class Target {
    private final Kind kind;
    private final String id;
    private final int port;
    private final boolean isImmortal;
    private @Nullable SimulatedProcess process;
    private boolean hasEverDied;
    private boolean isDeregistered;

    private Target(Kind kind, boolean isImmortal, int padding) {
      this.kind = kind;
      this.isImmortal = isImmortal;
      port = 20_000 + targets.size();
      id = "Mute-" + port + "x".repeat(padding);
    }

    boolean isImmortal() {
      return isImmortal;
    }

    boolean isAlive() {
      return process != null;
    }

    boolean hasEverDied() {
      return hasEverDied;
    }

    void toggle() {
      if (isAlive()) {
        kill();
      } else {
        revive();
      }
    }

    void kill() {
      if (process != null) {
        process.kill();
        process = null;
        hasEverDied = true;
        trace(toString());
      }
    }

    /// A deregistered service stays dead.
    void revive() {
      if (process == null && !isDeregistered) {
        process = host.start("target" + port);
        process.listen(port, id);
        trace(toString());
      }
    }

    private Request registration() {
      String address = host.address().getHostAddress() + ":" + port;
      String probe = "\"TCP\":\"%s\",\"Interval\":\"2s\",\"Timeout\":\"1s\"".formatted(address);
      return switch (kind) {
        case SERVICE ->
            Request.put(
                "/v1/agent/service/register",
                "{\"ID\":\"%s\",\"Name\":\"mute\",\"Check\":{\"CheckID\":\"%s\",%s}}"
                    .formatted(id, id, probe));
        case NODE ->
            Request.put("/v1/agent/check/register", "{\"Name\":\"%s\",%s}".formatted(id, probe));
        case KEY -> Request.put("/v1/kv/" + id + "?interval=2s&timeout=1s&tcp=" + address, "");
      };
    }

    @Override
    public String toString() {
      return "the %s %s target %d".formatted(isAlive() ? "living" : "dead", kind, port);
    }
  }

  /// Starts the agent and its targets, and registers them.
  ProbedMachine(Caller operator) {
    this.operator = operator;
    SimulationRandom random = operator.random();
    host = operator.world().network().addHost(NAME);
    accessor = random.uuid().toString();
    secret = random.uuid().toString();
    createToken();
    agent = operator.cluster().addGuest(NAME, random.uuid().toString(), host, secret);
    agent.start();
    operator.await(
        "the node " + NAME,
        Duration.ofMinutes(1),
        () -> isListed() ? Optional.empty() : Optional.of("it is not in the catalog"));
    int mortal = random.chance(0.15) ? 140 : random.between(3, 8);
    for (Kind kind : Kind.values()) {
      targets.add(new Target(kind, true, 0));
    }
    for (int i = 0; i < mortal; i++) {
      Kind kind = i == 1 ? Kind.SERVICE : random.pick(List.of(Kind.values()));
      targets.add(new Target(kind, false, random.pick(List.of(0, 0, 200))));
    }
    for (Target target : targets) {
      target.revive();
      operator.await(
          "the registration of " + target,
          Duration.ofMinutes(1),
          () ->
              Optional.of(operator.send(agent, target.registration().withToken(secret), TIMEOUT))
                  .filter(reply -> !reply.isOk())
                  .map(Reply::toString));
    }
  }

  /// The token may exist already, after an attempt whose response was lost.
  private void createToken() {
    String body =
        """
        {"AccessorID": "%s", "SecretID": "%s", "Policies": [{"Name": "global-management"}]}\
        """
            .formatted(accessor, secret);
    operator.await(
        "the token",
        Duration.ofMinutes(10),
        () ->
            operator.send(Request.put("/v1/acl/token", body)).isOk()
                    || operator.send(Request.get("/v1/acl/token/" + accessor)).isOk()
                ? Optional.empty()
                : Optional.of("it does not exist"));
  }

  /// The second of the mortal ones is a service.
  List<Target> targets() {
    return targets;
  }

  /// Keeps the agent from writing, in one of the two ways.
  void mute() {
    if (obstacle != Obstacle.NONE) {
      return;
    }
    if (operator.random().chance(0.5)) {
      obstacle = Obstacle.BLOCKED_PORT;
      operator.world().network().block(host, SERVER_PORT);
    } else {
      obstacle = Obstacle.DELETED_TOKEN;
      operator.retry(Request.delete("/v1/acl/token/" + accessor));
    }
    trace("cannot write: " + obstacle);
  }

  /// Also repairs the effect of a deletion that was delayed.
  void unmute() {
    operator.world().network().unblock(host, SERVER_PORT);
    createToken();
    obstacle = Obstacle.NONE;
    trace("can write");
  }

  boolean isBlocked() {
    return obstacle == Obstacle.BLOCKED_PORT;
  }

  /// Deregisters a service with the machine's token, and ends its program if the agent accepts
  /// that.
  boolean deregister(Target service) {
    Request request = Request.put("/v1/agent/service/deregister/" + service.id, "");
    operator.send(agent, request.withToken(secret), Duration.ofSeconds(30));
    var local = agent.process().orElseThrow().agent().orElseThrow().local();
    service.isDeregistered = local.services().stream().noneMatch(it -> it.id().equals(service.id));
    if (service.isDeregistered) {
      service.kill();
    }
    return service.isDeregistered;
  }

  void stop() {
    targets.forEach(Target::kill);
    agent.process().ifPresent(it -> it.process().kill());
  }

  boolean isListed() {
    return check(Check.SERF_HEALTH).filter(it -> it.status().equals(Check.PASSING)).isPresent();
  }

  String serfHealthOutput() {
    return check(Check.SERF_HEALTH).map(Check::output).orElse("");
  }

  String status(Target target) {
    Optional<String> status =
        target.kind == Kind.KEY
            ? state()
                .flatMap(it -> it.first(BindingTables.STATUS_ID, Key.of(target.id), WatchSet.NONE))
                .map(row -> row.history().status())
            : check(target.id).map(Check::status);
    return status.orElse("missing");
  }

  String output(Target target) {
    Optional<String> output =
        target.kind == Kind.KEY
            ? state()
                .flatMap(it -> it.first(BindingTables.OUTPUT_ID, Key.of(target.id), WatchSet.NONE))
                .map(BindingTables.OwnOutput::output)
            : check(target.id).map(Check::output);
    return output.orElse("");
  }

  private Optional<Check> check(String id) {
    return state()
        .flatMap(it -> it.first(CatalogTables.CHECK_ID, new NodeScopedId(NAME, id), WatchSet.NONE));
  }

  /// The most recent state of any server.
  private Optional<Snapshot> state() {
    return operator.cluster().servers().stream()
        .flatMap(node -> node.server().stream())
        .map(server -> server.store().snapshot())
        .max(Comparator.comparingLong(Snapshot::index));
  }

  private void trace(String event) {
    operator.world().trace().add(NAME, event);
  }
}
