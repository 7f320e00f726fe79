package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.faults.cluster.Cluster;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.KvJson;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.Retry;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.consulkv.testkit.tier.LongFaultsOnly;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// An agent is paused for longer than a TTL, while a holder sends it a renewal every second (ADR
/// 0880).
@FaultTier
class PausedExpiryTest {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String SERVICE =
      "{\"Name\":\"web\",\"Check\":{\"TTL\":\"10s\",\"Status\":\"passing\"}}";

  /// Sends no heartbeat during the pause. Those that wait may win the race with the timers by luck.
  private static final String LATE_SERVICE = SERVICE.replace("web", "late");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void anAgentlessInstanceKeepsItsLockThroughAPauseOfTheOnlyServer() {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node server = cluster.leader();
      put(server, "/v1/agent/service/register?agentless", SERVICE);
      String session =
          lock(server, "{\"Node\":\"_agentless\",\"ServiceChecks\":[{\"ID\":\"service:web\"}]}");
      put(server, "/v1/agent/service/register?agentless", LATE_SERVICE);

      renewThroughPause(server, "/v1/agent/check/pass/service:web?agentless", 12);

      assertThat(get(server, "/v1/health/checks/late?details")).doesNotContain("critical");
      assertThat(get(server, "/v1/health/checks/web?details")).doesNotContain("critical");
      assertThat(get(server, "/v1/kv/lock")).contains(session);
      awaitRelease(server, session);
    }
  }

  @Test
  @LongFaultsOnly
  void aSessionSurvivesAPauseOfTheFollowerThatForwardsItsRenewals() {
    try (Cluster cluster = Cluster.start(folder, 3, it -> it)) {
      Node leader = cluster.leader();
      Node follower = cluster.others(leader).getFirst();
      String session = lock(follower, "{\"NodeChecks\":[],\"TTL\":\"10s\"}");

      renewThroughPause(follower, "/v1/session/renew/" + session, 25);

      assertThat(get(leader, "/v1/kv/lock")).contains(session);
      awaitRelease(leader, session);
    }
  }

  @Test
  @LongFaultsOnly
  void aTtlCheckSurvivesAPauseOfItsClientAgent() {
    try (Cluster cluster = Cluster.start(folder, 1, it -> it)) {
      Node agent = cluster.startClientAgent(it -> it);
      agent.awaitRegistered();
      put(agent, "/v1/agent/service/register", SERVICE);
      String session =
          lock(agent, "{\"NodeChecks\":[],\"ServiceChecks\":[{\"ID\":\"service:web\"}]}");
      put(agent, "/v1/agent/service/register", LATE_SERVICE);

      renewThroughPause(agent, "/v1/agent/check/pass/service:web", 12);

      assertThat(get(agent, "/v1/agent/checks")).doesNotContain("critical");
      assertThat(get(agent, "/v1/health/checks/web?details")).doesNotContain("critical");
      assertThat(get(agent, "/v1/kv/lock")).contains(session);
      awaitRelease(agent, session);
    }
  }

  /// Each renewal during the pause times out after a second, and so measures it.
  private static void renewThroughPause(Node agent, String renewal, int seconds) {
    put(agent, renewal, "");
    agent.pause();
    for (int i = 0; i < seconds; i++) {
      var _ = agent.client().put(renewal, "", INTERVAL);
    }
    agent.resume();
    var answered = new AtomicInteger();
    try (var holder = new Repeater()) {
      holder.repeat(
          INTERVAL,
          () -> {
            put(agent, renewal, "");
            answered.incrementAndGet();
          });
      Await.until(TimeLimits.RESPONSE, () -> answered.get() >= 3, () -> "renewals succeed again");
    }
  }

  private static String lock(Node agent, String definition) {
    String session =
        KvJson.tree(put(agent, "/v1/session/create", definition)).path("ID").asString();
    assertThat(new Kv(agent.client()).acquire("lock", session, "").get()).isTrue();
    return session;
  }

  private static void awaitRelease(Node agent, String session) {
    Await.until(
        TimeLimits.HANG,
        () -> !get(agent, "/v1/kv/lock").contains(session),
        () -> "the lock is released without renewals");
  }

  private static String put(Node agent, String target, String body) {
    return Retry.succeed(target, () -> agent.client().put(target, body));
  }

  private static String get(Node agent, String target) {
    return Retry.succeed(target, () -> agent.client().get(target));
  }
}
