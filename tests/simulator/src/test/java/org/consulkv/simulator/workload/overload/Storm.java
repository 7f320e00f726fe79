package org.consulkv.simulator.workload.overload;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.http.listener.ErrorHeaders;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;

/// Overloads the servers with a retry storm (ADR 0900). Each command gets a cost, so the cluster
/// has a capacity. Writes arrive at a multiple of it whatever the answers are, and their callers
/// time out, close the connection and retry. Then the rate falls to half of the capacity.
///
/// Each try writes a key of its own. That key must exist if the try was acknowledged, and must not
/// if it was reported to have had no effect. If the storm is [#alone], most of the capacity must
/// also go to callers that still wait, the cluster must recover, and the [Bystanders] must not
/// suffer.
public final class Storm implements Workload {
  private static final int ADDRESSES = 30;
  private static final int TRIES = 3;
  private static final Duration RETRY_PAUSE = ofMillis(100);

  /// At this capacity, the writes that a server admits at first take more than half a second.
  private static final Duration TIMEOUT = ofSeconds(2);

  private static final double MIN_GOODPUT = 0.6;

  /// A refusal within this time has not waited in a queue.
  private static final Duration AT_ONCE = ofMillis(1);

  private final boolean isAlone;
  private final List<Write> writes = new ArrayList<>();
  private final List<Consumer<Caller>> judges = new ArrayList<>();
  private int keys;
  private int open;

  enum Situation {
    REFUSED_ON_ARRIVAL,
    REFUSED_AFTER_WAIT,
    REFUSED_BY_FORWARDING_AGENT,
    REFUSED_BY_LEADER,

    /// A request did not start, because its caller had gone.
    ABANDONED_REQUEST_DROPPED,

    /// A dead holder has lost its lock while the storm continued.
    EXPIRED_DURING_STORM,

    /// A lock was acquired again right after a release whose caller had left.
    ACQUIRED_BEHIND_RELEASE
  }

  private record Write(String key, long startNanos, long endNanos, Reply reply) {}

  private Storm(boolean isAlone) {
    this.isAlone = isAlone;
  }

  /// For a simulation without faults and other workloads.
  public static Storm alone() {
    return new Storm(true);
  }

  /// Judges only the effects of its writes.
  public static Storm withFaults() {
    return new Storm(false);
  }

  @Override
  public String rules() {
    return """
    key_prefix "storm/" { policy = "write" }
    key_prefix "bystander/" { policy = "write" }
    session "bystanders" { policy = "write" }
    node_prefix "" { policy = "write" }
    service_prefix "bystander-" { policy = "write" }
    """;
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    World world = operator.world();
    var schedule =
        Schedule.choose(operator.random(), world.nowNanos() + ofSeconds(2).toNanos(), isAlone);
    world.trace().add(operator.name(), "STORM " + schedule);
    judges.add(this::judgeEffects);
    if (isAlone) {
      new Bystanders(schedule).start(callers, operator);
      judges.add(_ -> judgeRates(world, schedule));
    }
    List<Caller> senders = new ArrayList<>();
    for (int i = 1; i <= ADDRESSES; i++) {
      senders.add(callers.start(world.network().addHost("storm" + i), "storm" + i, _ -> {}));
    }
    callers.start(operator.process().host(), "storm", it -> generate(it, senders, schedule));
    callers.start(operator.process().host(), "queues", it -> traceQueues(it, schedule));
  }

  private static void traceQueues(Caller observer, Schedule schedule) {
    World world = observer.world();
    while (world.nowNanos() < schedule.endNanos()) {
      for (Node node : observer.cluster().nodes()) {
        node.process()
            .ifPresent(agent ->
                agent
                    .admission()
                    .forEach((name, queue) -> {
                      if (queue.running() > 0) {
                        world.trace().add(node.name(), "QUEUE " + name + " " + queue);
                      }
                    }));
      }
      observer.sleep(ofMillis(500));
    }
  }

  private void generate(Caller generator, List<Caller> senders, Schedule schedule) {
    World world = generator.world();
    SimulatedCluster cluster = generator.cluster();
    generator.sleep(Duration.ofNanos(schedule.startNanos() - world.nowNanos()));
    cluster.logs().setCommandCost(ofSeconds(1).dividedBy(Schedule.CAPACITY));
    List<Node> agents = generator.random().some(cluster.nodes());
    while (world.nowNanos() < schedule.endNanos()) {
      Caller sender = generator.random().pick(senders);
      Node agent = generator.random().pick(agents);
      open++;
      sender
          .process()
          .spawn(() -> {
            writeWithRetries(sender, agent);
            open--;
          });
      generator.sleep(
          generator.random().around(ofSeconds(1).dividedBy(schedule.rateAt(world.nowNanos()))));
    }
    while (open > 0) {
      generator.sleep(RETRY_PAUSE);
    }
    cluster.logs().setCommandCost(Duration.ZERO);
    countSituations(cluster);
  }

  private void writeWithRetries(Caller sender, Node agent) {
    for (int i = 0; i < TRIES && !write(sender, agent).isOk(); i++) {
      sender.sleep(RETRY_PAUSE);
    }
  }

  private Reply write(Caller sender, Node agent) {
    World world = sender.world();
    String key = "storm/" + ++keys;
    long startNanos = world.nowNanos();
    Reply reply = sender.send(agent, request(key, sender.random()), TIMEOUT);
    writes.add(new Write(key, startNanos, world.nowNanos(), reply));
    if (reply.header(ErrorHeaders.KIND).equals("overloaded")) {
      // An agent that holds too many requests without a leader is only busy, and names no time.
      boolean namesTime = !reply.header("Retry-After").isEmpty();
      world.check(
          reply.hadNoEffect() && (namesTime || reply.text().contains("held already")),
          "the refusal of %s has the headers %s",
          key,
          reply.headerLines());
      world.reached(
          world.nowNanos() - startNanos < AT_ONCE.toNanos()
              ? Situation.REFUSED_ON_ARRIVAL
              : Situation.REFUSED_AFTER_WAIT);
    }
    return reply;
  }

  /// Some writes look as if they might have priority. Only the leader refuses those, after it has
  /// parsed them.
  private static Request request(String key, SimulationRandom random) {
    if (random.chance(0.8)) {
      return Request.put("/v1/kv/" + key, "");
    }
    return Request.put(
        "/v1/txn",
        "[{\"KV\": {\"Verb\": \"set\", \"Key\": \"%s\", \"Value\": \"%s\"}}]"
            .formatted(key, random.pick(List.of("", "Node"))));
  }

  private static void countSituations(SimulatedCluster cluster) {
    World world = cluster.world();
    for (Node node : cluster.nodes()) {
      node.process()
          .ifPresent(agent ->
              agent
                  .admission()
                  .forEach((name, queue) -> {
                    if (queue.dropped() > 0) {
                      world.reached(Situation.ABANDONED_REQUEST_DROPPED);
                    }
                    if (queue.refused() > 0) {
                      world.reached(
                          name.startsWith("forwarded")
                              ? Situation.REFUSED_BY_FORWARDING_AGENT
                              : Situation.REFUSED_BY_LEADER);
                    }
                  }));
    }
  }

  @Override
  public void judge(Caller operator) {
    judges.forEach(judge -> judge.accept(operator));
  }

  private void judgeEffects(Caller operator) {
    Set<String> stored = new HashSet<>();
    Reply listed = operator.retry(Request.get("/v1/kv/storm/?keys&consistent"));
    if (listed.status() != 404) {
      listed.json().forEach(key -> stored.add(key.asString()));
    }
    for (Write write : writes) {
      Reply reply = write.reply();
      boolean isStored = stored.contains(write.key());
      operator
          .world()
          .check(
              isStored ? !reply.hadNoEffect() : !reply.isOk(),
              "%s %s despite the reply %s",
              write.key(),
              isStored ? "exists" : "is missing",
              reply);
    }
  }

  private void judgeRates(World world, Schedule schedule) {
    long served =
        writes.stream()
            .filter(it -> it.reply().isOk() && it.endNanos() < schedule.calmNanos())
            .count();
    double possible =
        (double) (schedule.calmNanos() - schedule.startNanos()) / 1e9 * Schedule.CAPACITY;
    world.check(
        (double) served >= MIN_GOODPUT * possible,
        "the storm had %d answers in time, at a capacity of %.0f",
        served,
        possible);
    for (Write write : writes) {
      world.check(
          write.reply().isOk() || write.startNanos() < schedule.recoveredNanos(),
          "the cluster has not recovered: the reply for %s is %s",
          write.key(),
          write.reply());
    }
  }
}
