package org.consulkv.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.simulator.cluster.LogCapture;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.driver.Calls;
import org.consulkv.simulator.fault.Fault;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Tokens;
import org.consulkv.simulator.workload.Workload;

/// Runs one cluster from a seed, in these phases:
///
/// 1. **Start.** The agents bootstrap a cluster, and the workloads start their callers.
/// 2. **Faults**, while the callers continue. Only safety is judged.
/// 3. **Healing.** Each fault is repaired, and the cluster must converge within [#CONVERGENCE].
/// 4. **Judgement.** The callers stop. The workloads judge their histories, and [ClusterJudge] the
///    agents.
///
/// Threading: confined to the thread that calls [#run].
final class Simulation {
  /// Gossip tries a failed member every 30 s, and anti-entropy runs about once a minute.
  private static final Duration CONVERGENCE = Duration.ofMinutes(3);

  /// The time for the last step of a caller, or the repair of a fault.
  private static final Duration LAST_STEP = Duration.ofMinutes(10);

  private final World world;
  private final Swarm swarm;
  private final SimulatedCluster cluster;
  private final Host callersHost;
  private final Caller operator;
  private boolean hasEnded;

  private Simulation(World world, Swarm swarm, SimulatedCluster cluster) {
    this.world = world;
    this.swarm = swarm;
    this.cluster = cluster;
    callersHost = world.network().addHost("callers");
    operator = new Caller(cluster, callersHost.start("operator"), cluster.managementToken());
  }

  static Result run(long seed) {
    return run(seed, "");
  }

  /// @param workload as for [Swarm#workloads(String)]
  static Result run(long seed, String workload) {
    return run(
        seed,
        workload.isEmpty() ? "" : " --workload " + workload,
        random -> Swarm.choose(random, workload));
  }

  /// @param options those that repeat this choice, besides the seed
  static Result run(long seed, String options, Function<SimulationRandom, Swarm> choice) {
    var world = new World(seed);
    Swarm swarm = choice.apply(world.random());
    swarm.workloads().forEach(workload -> world.situations().expect(workload.situations()));
    swarm.faults().forEach(fault -> world.situations().expect(fault.situations()));
    try (var _ = new LogCapture(world);
        var cluster = new SimulatedCluster(world, swarm.cluster())) {
      var simulation = new Simulation(world, swarm, cluster);
      simulation.operator.process().spawn(simulation::runPhases);
      Optional<Throwable> failure = world.scheduler().runUntil(() -> simulation.hasEnded);
      return new Result(
          seed,
          options,
          swarm,
          Duration.ofNanos(world.nowNanos()),
          world.trace(),
          world.situations(),
          failure);
    }
  }

  private void runPhases() {
    var judge = new ClusterJudge(operator);
    enter("start of " + swarm);
    cluster.nodes().forEach(Node::start);
    operator.await("the bootstrap", CONVERGENCE, judge::disagreement);
    createAgentTokens();
    operator.await("all nodes", CONVERGENCE, judge::outage);
    List<Callers> callers = swarm.workloads().stream().map(this::start).toList();

    enter("faults");
    var injectors = new Callers(cluster, callersHost, cluster.managementToken());
    swarm
        .faults()
        .forEach(fault ->
            injectors.start(callersHost, Swarm.nameOf(fault), it -> inject(fault, it, injectors)));
    operator.sleep(swarm.faultTime());

    enter("healing");
    stop(List.of(injectors));
    operator.await("convergence", CONVERGENCE, judge::outage);

    enter("judgement");
    stop(callers);
    swarm.workloads().forEach(workload -> workload.judge(operator));
    operator.await("the end of all work", CONVERGENCE, judge::unfinishedWork);
    judge.requireEqualReplicas();
    if (!swarm.hasStorm()) {
      judge.requireNoRefusals();
    }
    hasEnded = true;
  }

  private void enter(String phase) {
    world.trace().add(operator.name(), "PHASE " + phase);
  }

  private void createAgentTokens() {
    if (cluster.settings().acl()) {
      for (Node node : cluster.nodes()) {
        operator.require(
            Request.put(
                "/v1/acl/token",
                """
                {"SecretID": "%s", "NodeIdentities": [{"NodeName": "%s", "Datacenter": "dc1"}]}\
                """
                    .formatted(node.agentToken(), node.name())));
      }
    }
  }

  private Callers start(Workload workload) {
    String token =
        cluster.settings().acl() ? Tokens.create(operator, workload.rules()).secret() : "";
    var callers = new Callers(cluster, callersHost, token);
    workload.start(callers, operator);
    return callers;
  }

  /// The seed chooses how often each kind of fault occurs.
  private static void inject(Fault fault, Caller injector, Callers injectors) {
    Duration mean = injector.random().between(Duration.ofSeconds(1), Duration.ofSeconds(15));
    injector.sleep(injector.random().around(mean));
    while (!injectors.isStopping()) {
      if (injector.random().chance(0.5)) {
        awaitWrite(injector);
      }
      fault.inject(injector);
      injector.sleep(injector.random().around(mean));
    }
  }

  /// Waits until a write is on its way, which a fault at a random time would seldom meet.
  private static void awaitWrite(Caller injector) {
    CompletableFuture<Calls.Call> write =
        injector.cluster().calls().next(call -> call.method().equals(ApiCalls.API_ATTEMPT.name()));
    injector.process().completeOnTimeout(write, null, Duration.ofSeconds(1)).join();
    injector.sleep(injector.random().between(Duration.ofNanos(50_000), Duration.ofMillis(10)));
  }

  private void stop(List<Callers> groups) {
    groups.forEach(Callers::stop);
    operator.await(
        "the last steps",
        LAST_STEP,
        () ->
            groups.stream().allMatch(Callers::haveStopped)
                ? Optional.empty()
                : Optional.of("a caller still runs"));
  }
}
