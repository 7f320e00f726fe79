package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.testkit.discovery.DiscoveryContract;
import org.consulkv.testkit.discovery.DiscoveryContract.Reporter;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Backends that start, die, drain and reconnect, in every kind of [Registration]. Each agent is
/// asked for the passing instances every second, and its answers are judged by the contract of
/// discovery: also while faults last, if [Connectivity] says that they spare the agents involved.
///
/// Many instances change rarely, so that a wrong status stays until it is judged.
public final class Discovery implements Workload {
  private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(1);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(1);
  private static final String SERVICES = "/v1/health/service/" + Registration.SERVICE + "?passing";
  private static final String KEYS = "/v1/kv/" + Registration.KEY_PREFIX + "?recurse&passing";
  private static final String PREPARED_QUERY = "/v1/query/" + Registration.SERVICE + "/execute";

  private static final List<String> OTHER_LOOKUPS =
      List.of(
          SERVICES + "&stale",
          SERVICES + "&cached",
          SERVICES + "&consistent",
          PREPARED_QUERY,
          KEYS + "&stale",
          KEYS + "&cached");

  private final List<Instance> instances = new ArrayList<>();
  private final List<SimulatedProcess> processes = new ArrayList<>();
  private @Nullable Connectivity connectivity;
  private int lastPort = 20_000;

  /// Probes need `node:write` on the nodes that run them.
  @Override
  public String rules() {
    return """
    service "backend" { policy = "write" }
    key_prefix "backends/" { policy = "write" }
    node_prefix "server" { policy = "write" }
    node_prefix "client" { policy = "write" }
    node "_agentless" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    operator.require(
        Request.post("/v1/query", "{\"Name\":\"backend\",\"Service\":{\"Service\":\"backend\"}}"));
    var links = new Connectivity(operator.cluster());
    connectivity = links;
    Host host = operator.world().network().addHost("backends");
    var programs =
        new Instance.Programs() {
          @Override
          public int newPort() {
            return ++lastPort;
          }

          // It runs until the judgement, unlike the callers.
          @Override
          public Caller start(String name) {
            Caller program = callers.start(host, name, _ -> {});
            processes.add(program.process());
            return program;
          }
        };
    for (Node agent : operator.cluster().nodes()) {
      Caller observer = programs.start("lookup-" + agent);
      observer.process().spawn(() -> observe(observer, agent, links));
    }
    for (int i = operator.random().between(3, 10); i > 0; i--) {
      callers.start(host, "deployer" + i, deployer -> deploy(deployer, callers, links, programs));
    }
  }

  /// Changes one instance at a time, and sometimes leaves it as it is for good.
  private void deploy(
      Caller deployer, Callers callers, Connectivity links, Instance.Programs programs) {
    Duration longest = deployer.random().between(Duration.ofSeconds(2), Duration.ofMinutes(1));
    Instance instance = null;
    while (!callers.isStopping()) {
      if (instance == null || !instance.isUsable() || deployer.random().chance(0.1)) {
        instance = new Instance("backend-" + instances.size(), deployer, links, programs);
        instances.add(instance);
      }
      instance.change();
      long startNanos = deployer.world().nowNanos();
      Duration pause = deployer.random().between(Duration.ofMillis(200), longest);
      while (!links.hasPassed(pause, startNanos) && !callers.isStopping()) {
        deployer.sleep(Duration.ofMillis(200));
      }
    }
  }

  private void observe(Caller observer, Node agent, Connectivity links) {
    while (observer.process().isAlive()) {
      long sentNanos = observer.world().nowNanos();
      String linearizable = observer.random().chance(0.5) ? SERVICES : KEYS;
      Optional<List<Integer>> listed = lookUp(observer, agent, linearizable);
      links.sample(agent, listed.isPresent(), sentNanos);
      if (links.isConnected(agent)) {
        judge(observer, agent, linearizable, listed, links);
        String other = observer.random().pick(OTHER_LOOKUPS);
        judge(observer, agent, other, lookUp(observer, agent, other), links);
      } else if (observer.random().chance(0.3)) {
        lookUp(observer, agent, observer.random().pick(OTHER_LOOKUPS)); // fills the agent's cache
      }
      observer.sleep(LOOKUP_INTERVAL);
    }
  }

  /// Returns the listed ports; empty if the lookup has failed.
  private static Optional<List<Integer>> lookUp(Caller observer, Node agent, String target) {
    Reply reply = observer.send(agent, Request.get(target), LOOKUP_TIMEOUT);
    if (reply.status() == 404 && target.startsWith(KEYS)) {
      return Optional.of(List.of());
    }
    if (!reply.isOk()) {
      return Optional.empty();
    }
    JsonNode body = reply.json();
    return Optional.of(
        (body.isArray() ? body : body.path("Nodes")).valueStream().map(Discovery::port).toList());
  }

  private static int port(JsonNode row) {
    return row.has("Value")
        ? Integer.parseInt(
            Bytes.owning(Base64.getDecoder().decode(row.get("Value").asString())).toUtf8())
        : row.at("/Service/Port").asInt();
  }

  private void judge(
      Caller observer,
      Node agent,
      String target,
      Optional<List<Integer>> listed,
      Connectivity links) {
    if (listed.isEmpty()) {
      return;
    }
    World world = observer.world();
    List<Instance> asked =
        instances.stream().filter(it -> it.isKey() == target.startsWith(KEYS)).toList();
    List<Integer> wrong =
        DiscoveryContract.wrongPorts(listed.get(), asked.stream().map(Instance::expected).toList());
    if (!wrong.isEmpty()) {
      world.check(
          false,
          "%s lists the ports %s for %s, but %s",
          agent,
          listed.get(),
          target,
          asked.stream()
              .filter(it -> !Collections.disjoint(it.expected().ports(), wrong))
              .toList());
    }
    if (!observer.cluster().nodes().stream().allMatch(links::isReady)) {
      world.reached(Situation.LOOKUP_JUDGED_DURING_FAULT);
    }
    if (asked.stream().anyMatch(it -> it.reporter() == Reporter.FAILED)) {
      world.reached(Situation.SERVICE_OF_FAILED_AGENT_JUDGED);
    }
  }

  /// Lets the observers continue until the contract decides as much as it can.
  @Override
  public void judge(Caller operator) {
    Connectivity links = Objects.requireNonNull(connectivity);
    operator.sleep(Connectivity.BOUND);
    operator.await(
        "steady agents and backends",
        Duration.ofMinutes(1),
        () ->
            Stream.concat(
                    operator.cluster().nodes().stream()
                        .filter(node -> !links.isConnected(node))
                        .map(node -> node + " is not connected"),
                    instances.stream().filter(Instance::awaitsJudgement).map(Instance::toString))
                .findFirst());
    operator.sleep(LOOKUP_INTERVAL.multipliedBy(4));
    processes.forEach(SimulatedProcess::kill);
  }
}
