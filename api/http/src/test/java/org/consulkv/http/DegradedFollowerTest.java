package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.RawClient;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The follower's store stays empty, so an answer with the key comes from the leader.
class DegradedFollowerTest {
  private final ForwardingCluster agents = new ForwardingCluster();

  @BeforeEach
  void follow() {
    agents.log.follow(Duration.ZERO);
    agents.log.nameLeader("leader");
    agents.leader.send("", "PUT", "/v1/kv/a", "v");
  }

  @AfterEach
  void close() {
    agents.close();
  }

  private RawClient.Answer get(String target) throws IOException {
    try (RawClient client = agents.toFollower()) {
      return client.get(target).answer();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SLOW_DISK", "DIVERGED_STATE"})
  void passesReadsToTheLeaderUntilItIsHealthy(Cause cause) throws IOException {
    agents.log.health().set(new ServerCondition(cause, ""));
    for (String mode : List.of("", "&stale", "&consistent")) {
      assertThat(get("/v1/kv/a?raw" + mode).text()).isEqualTo("v");
    }

    agents.log.health().set(new ServerCondition(Cause.NONE, ""));
    assertThat(get("/v1/kv/a").status()).isEqualTo(404);
  }

  @Test
  void passesOnlyCurrentReadsToTheLeaderIfItIsHealthyButBehind() throws IOException {
    agents.log.fallBehind();

    assertThat(get("/v1/kv/a?stale").status()).isEqualTo(404);
    assertThat(get("/v1/kv/a?raw").text()).isEqualTo("v");
  }

  @Test
  void answersStaleReadsItselfIfTheLeaderCannotBeReached() throws IOException {
    agents.log.health().set(new ServerCondition(Cause.FULL_DISK, ""));
    agents.network.disconnect("leader");

    assertThat(get("/v1/kv/a?stale").status()).isEqualTo(404);
  }

  /// The leader may be back, or still be named, when the headers are written.
  @ParameterizedTest
  @ValueSource(ints = {0, 10})
  void reportsNoLeaderWithAReadThatGoesBack(int silentSeconds) throws IOException {
    agents.following.replica().recordRelayed(Long.MAX_VALUE);
    agents.log.follow(Duration.ofSeconds(silentSeconds));
    agents.log.failWith(LogException.Reason.NO_LEADER);
    agents.network.disconnect("leader");

    RawClient.Answer answer = get("/v1/kv/a?stale");

    assertThat(answer.status()).isEqualTo(404);
    assertThat(answer.header("X-Consul-Knownleader")).isEqualTo("false");
  }

  @Test
  void neverAnswersFromAnInvalidState() throws IOException {
    agents.log.health().set(new ServerCondition(Cause.DAMAGED_FILES, ""));
    agents.log.nameLeader(null);

    // The router finds the leader, as it would after an election.
    assertThat(get("/v1/kv/a?stale&raw").text()).isEqualTo("v");
    assertThat(get("/v1/catalog/nodes?stale").text()).contains("leader");
    assertThat(get("/v1/agent/ready").status()).isEqualTo(503);
  }

  @Test
  void endsBlockingQueriesOnceALeaderIsKnown() throws IOException {
    agents.log.nameLeader(null);
    agents.log.health().set(new ServerCondition(Cause.HUNG_DISK, ""));
    try (RawClient client = agents.toFollower()) {
      client.get("/v1/kv/a?stale&index=1");
      Await.until(() -> agents.following.blockingQueries().parked() == 1);

      agents.log.nameLeader("leader");

      assertThat(client.answer().status()).isEqualTo(404);
      assertThat(client.get("/v1/kv/a?stale&index=1&raw").answer().text()).isEqualTo("v");
    }
  }

  @Test
  void repeatsNoChangeOfAStreamWhoseWaitMovesToTheLeader() throws IOException {
    var image = new ByteArrayOutputStream();
    agents.leader.server.store().capture().writeTo(image);
    agents.following.store().restore(new ByteArrayInputStream(image.toByteArray()));
    try (var stream =
        new StreamClient(agents.toFollower(), "/v1/kv/s/?recurse&stale", StreamClient.NDJSON)) {
      assertThat(stream.nextState()).isEmpty();
      Await.until(() -> agents.following.blockingQueries().parked() == 1);
      putOnBothServers("s/first");
      assertThat(stream.next("put").path("Key").asString()).isEqualTo("s/first");

      agents.following.replica().recordRelayed(Long.MAX_VALUE);
      agents.log.fallBehind();
      agents.following.blockingQueries().expireAll();
      Await.until(() -> !agents.network.calls().isEmpty());
      putOnBothServers("s/second");

      assertThat(stream.next("put").path("Key").asString()).isEqualTo("s/second");
    }
  }

  private void putOnBothServers(String key) {
    List<Bytes> command =
        List.of(CommandCodec.encode(new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0)));
    agents.leader.server.store().apply(command);
    agents.following.store().apply(command);
  }

  @Test
  void doesNotWaitUntilItHasAppliedAWrite() throws IOException {
    agents.log.health().set(new ServerCondition(Cause.HUNG_DISK, ""));
    try (RawClient client = agents.toFollower()) {
      assertThat(client.put("/v1/kv/b", "v").answer().status()).isEqualTo(200);
    }
    assertThat(agents.log.awaited()).isZero();
  }

  @Test
  void divertsAgentsOnlyIfAnotherServerIsHealthy() {
    agents.log.health().set(new ServerCondition(Cause.HUNG_DISK, ""));
    agents.log.health().setPeer("leader", new ServerCondition(Cause.HUNG_DISK, ""));
    assertThat(agents.following.reads().divertsAgents()).isFalse();

    agents.log.health().setPeer("leader", new ServerCondition(Cause.NONE, ""));
    assertThat(agents.following.reads().divertsAgents()).isTrue();
  }

  /// The token may have been created after the follower was cut off.
  @Test
  void deniesNoDefaultReadFromAStateThatItCannotConfirm() throws IOException {
    var acl = new AclSettings(true, false, "dc1", RunningApi.MANAGEMENT);
    try (var secured = new ForwardingCluster(acl, acl);
        RawClient client = secured.toFollower()) {
      secured.log.follow(Duration.ofSeconds(10));
      secured.log.failWith(LogException.Reason.NO_LEADER);
      secured.network.disconnect("leader");

      assertThat(client.get("/v1/kv/a?token=new").answer().text()).isEqualTo("No cluster leader");
      assertThat(client.get("/v1/kv/a?token=new&stale").answer().text()).isEqualTo("ACL not found");
    }
  }

  @Test
  void authorizesItsOwnEndpointsThroughOtherServers() throws IOException {
    var acl = new AclSettings(true, false, "dc1", RunningApi.MANAGEMENT);
    try (var secured =
            new ForwardingCluster(acl, acl, "acl { tokens { agent_recovery = \"recovery\" } }");
        RawClient client = secured.toFollower()) {
      String path = "/v1/agent/metrics?token=";
      secured.log.health().set(new ServerCondition(Cause.DAMAGED_FILES, ""));
      assertThat(client.get(path + RunningApi.MANAGEMENT).answer().status()).isEqualTo(200);
      assertThat(client.get(path + "unknown").answer().text()).isEqualTo("ACL not found");

      secured.network.disconnect("leader");
      assertThat(client.get(path).answer().text()).contains("no valid state (damaged files)");
      assertThat(client.get(path + "recovery").answer().status()).isEqualTo(200);
    }
  }
}
