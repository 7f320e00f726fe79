package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.kv.Sessions;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Distribution;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.UpgradeOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Callers that never retry increment a counter by check-and-set, create sessions, and register and
/// deregister agentless instances, through a client agent and through the followers, while the
/// leader stops, is killed or freezes.
@Isolated
@FaultTier
class RetryableWritesTest {
  private static final int CALLERS = 8;

  /// Requests of all callers between two steps of the test.
  private static final int PROGRESS = 200;

  private final TestScale scale = TestScale.ofThisRun();
  private final AtomicLong increments = new AtomicLong();
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong answers = new AtomicLong();
  private final AtomicLong slowestNanos = new AtomicLong();
  private final Set<String> sessions = ConcurrentHashMap.newKeySet();
  private final List<String> failures = new CopyOnWriteArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private enum Loss {
    SIGTERM,
    SIGKILL,
    SIGSTOP
  }

  @Test
  void noRequestFailsAndNoneIsAppliedTwice() throws Exception {
    UnaryOperator<NodeSettings> settings =
        it -> it.withAccessControl().with("agentless", "{ enabled = true }");
    try (Cluster cluster = Cluster.start(folder, 3, settings)) {
      loseLeaders(cluster, cluster.startClientAgent(settings), this::registerAndDeregister);

      assertThat(failures).isEmpty();
      assertAppliedOnce(cluster);
    }
  }

  @UpgradeOnly
  @ParameterizedTest
  @CsvSource({"1, false", "3, false", "0, true"})
  void noRequestFailsInAClusterWithOlderAgents(int olderServers, boolean isClientOlder)
      throws Exception {
    Distribution older = Distribution.previous();
    var launched = new AtomicInteger();
    UnaryOperator<NodeSettings> server =
        it ->
            (launched.getAndIncrement() < olderServers ? it.running(older) : it)
                .withAccessControl();
    UnaryOperator<NodeSettings> client =
        it -> (isClientOlder ? it.running(older) : it).withAccessControl();
    try (Cluster cluster = Cluster.start(folder, 3, server)) {
      loseLeaders(cluster, cluster.startClientAgent(client), _ -> {});

      assertThat(failures).isEmpty();
      assertAppliedOnce(cluster);
    }
  }

  /// @param further what each caller does apart from counting and creating sessions
  private void loseLeaders(Cluster cluster, Node agent, Consumer<Node> further) throws Exception {
    WriteAvailability.untilAllTakeWrites(cluster.withClientAgents(cluster.nodes()));
    assertThat(new Kv(agent.client()).put("counter", "0").get()).isTrue();
    for (int _ :
        TimeSlice.ofThisRun()
            .repetitions(Integer.getInteger("faults.rounds", 1), scale.failovers())) {
      for (Loss loss : Loss.values()) {
        loseTheLeader(cluster, agent, loss, further);
      }
    }
  }

  /// Only a request that has failed may have had an effect of which its caller does not know.
  private void assertAppliedOnce(Cluster cluster) {
    Node leader = cluster.leader();
    long counter =
        Long.parseLong(counter(new Kv(leader.client())).get().entries().getFirst().value());
    assertThat(counter).isBetween(increments.get(), increments.get() + failures.size());
    assertThat(leader.client().get("/v1/session/list"))
        .isInstanceOfSatisfying(
            Answer.Reply.class,
            reply ->
                assertThat(KvJson.tree(reply.body()).findValuesAsString("ID"))
                    .containsAll(sessions)
                    .hasSizeLessThanOrEqualTo(sessions.size() + failures.size()));
    Replicas.assertAgree(cluster.nodes());
  }

  /// A deregistration that ran twice would not find its instance.
  private void registerAndDeregister(Node through) {
    String id = "web-" + numbers.incrementAndGet();
    String definition =
        "{\"Name\":\"web\",\"ID\":\""
            + id
            + "\",\"Address\":\"192.0.2.1\",\"Check\":{\"TTL\":\"1h\"}}";
    for (Answer answer :
        List.of(
            through.client().put("/v1/agent/service/register", definition),
            through.client().put("/v1/agent/service/deregister/" + id, ""))) {
      if (!(answer instanceof Answer.Reply reply && reply.status() == 200)) {
        failures.add(through.settings().name() + ": " + answer);
      }
    }
  }

  private void loseTheLeader(Cluster cluster, Node agent, Loss loss, Consumer<Node> further)
      throws Exception {
    Node leader = cluster.leader();
    List<Node> reached = cluster.withClientAgents(cluster.others(leader));
    var running = new AtomicBoolean(true);
    List<Future<?>> callers = new ArrayList<>();
    slowestNanos.set(0);
    try (var threads = Executors.newFixedThreadPool(CALLERS)) {
      try {
        for (int i = 0; i < CALLERS; i++) {
          Node through = i % 2 == 0 ? agent : reached.get(i / 2 % reached.size());
          callers.add(threads.submit(() -> call(through, running, further)));
        }
        awaitProgress();
        switch (loss) {
          case SIGTERM -> leader.terminate();
          case SIGKILL -> leader.kill();
          case SIGSTOP -> leader.pause();
        }
        awaitProgress();
        if (loss == Loss.SIGSTOP) {
          leader.resume(); // with attempts of the former term in its sockets
          awaitProgress();
        }
      } finally {
        running.set(false);
      }
      for (Future<?> caller : callers) {
        caller.get();
      }
    }
    System.out.printf(
        "%s: %d failures so far, slowest request %d ms%n",
        loss, failures.size(), Duration.ofNanos(slowestNanos.get()).toMillis());
    if (loss != Loss.SIGSTOP) {
      leader.start();
    }
    WriteAvailability.untilAllTakeWrites(cluster.nodes());
  }

  private void awaitProgress() {
    long wanted = answers.get() + PROGRESS;
    Await.until(() -> answers.get() >= wanted);
  }

  private void call(Node through, AtomicBoolean running, Consumer<Node> further) {
    var kv = new Kv(through.client());
    var creator = new Sessions(through.client());
    while (running.get()) {
      send(through, () -> counter(kv))
          .map(read -> read.entries().getFirst())
          .flatMap(old ->
              send(
                  through,
                  () ->
                      kv.cas(
                          "counter",
                          Long.toString(Long.parseLong(old.value()) + 1),
                          old.modifyIndex())))
          .filter(isSet -> isSet)
          .ifPresent(_ -> increments.incrementAndGet());
      send(through, () -> creator.create(Duration.ZERO)).ifPresent(sessions::add);
      writeAndReadBack(kv, through);
      further.accept(through);
    }
  }

  /// Most repeated check-and-sets are refused, so they would not show a damaged value.
  private void writeAndReadBack(Kv kv, Node through) {
    String value = "value-" + numbers.incrementAndGet();
    if (send(through, () -> kv.put(value, value)).isPresent()) {
      send(through, () -> kv.get(value, Kv.ReadConsistency.DEFAULT))
          .ifPresent(read -> assertThat(read.entries().getFirst().value()).isEqualTo(value));
    }
  }

  private static Outcome<Kv.ReadResult> counter(Kv kv) {
    return kv.get("counter", Kv.ReadConsistency.DEFAULT);
  }

  private <T> Optional<T> send(Node through, Supplier<Outcome<T>> request) {
    long startNanos = System.nanoTime();
    Outcome<T> outcome = request.get();
    slowestNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
    answers.incrementAndGet();
    if (outcome.done().isEmpty()) {
      failures.add(through.settings().name() + ": " + outcome);
    }
    return outcome.done();
  }
}
