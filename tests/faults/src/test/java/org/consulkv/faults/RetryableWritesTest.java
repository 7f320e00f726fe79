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
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.cluster.Replicas;
import org.consulkv.faults.cluster.WriteAvailability;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.kv.Sessions;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.sampling.TimeSlice;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// Callers that never retry increment a counter by check-and-set and create sessions, through a
/// client agent and through the followers, while the leader stops, is killed or freezes.
@Isolated
@FaultTier
class RetryableWritesTest {
  private static final int CALLERS = 8;

  /// Requests of all callers between two steps of the test.
  private static final int PROGRESS = 200;

  private final TestScale scale = TestScale.ofThisRun();
  private final AtomicLong increments = new AtomicLong();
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
    try (Cluster cluster = Cluster.start(folder, 3, NodeSettings::withAccessControl)) {
      Node agent = cluster.startClientAgent(NodeSettings::withAccessControl);
      WriteAvailability.untilAllTakeWrites(cluster.withClientAgents(cluster.nodes()));
      var kv = new Kv(agent.client());
      assertThat(kv.put("counter", "0").get()).isTrue();

      for (int _ :
          TimeSlice.ofThisRun()
              .repetitions(Integer.getInteger("faults.rounds", 1), scale.failovers())) {
        for (Loss loss : Loss.values()) {
          loseTheLeader(cluster, agent, loss);
        }
      }

      assertThat(failures).isEmpty();
      assertThat(counter(kv).get().entries().getFirst().value()).isEqualTo(increments.toString());
      assertThat(agent.client().get("/v1/session/list"))
          .isInstanceOfSatisfying(
              Answer.Reply.class,
              reply ->
                  assertThat(KvJson.tree(reply.body()).findValuesAsText("ID"))
                      .containsExactlyInAnyOrderElementsOf(sessions));
      Replicas.assertAgree(cluster.nodes());
    }
  }

  private void loseTheLeader(Cluster cluster, Node agent, Loss loss) throws Exception {
    Node leader = cluster.leader();
    List<Node> reached = cluster.withClientAgents(cluster.others(leader));
    var running = new AtomicBoolean(true);
    List<Future<?>> callers = new ArrayList<>();
    slowestNanos.set(0);
    try (var threads = Executors.newFixedThreadPool(CALLERS)) {
      try {
        for (int i = 0; i < CALLERS; i++) {
          Node through = i % 2 == 0 ? agent : reached.get(i / 2 % reached.size());
          callers.add(threads.submit(() -> call(through, running)));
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

  private void call(Node through, AtomicBoolean running) {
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
