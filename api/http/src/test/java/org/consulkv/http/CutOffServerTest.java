package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.listener.RawClient;
import org.consulkv.ports.LogException;
import org.consulkv.ports.Startup;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A server that has lost its leader while the others continue. The follower's store stays empty,
/// so an answer with the key comes from the leader.
@IntegrationTier
class CutOffServerTest {
  private final ForwardingCluster agents = new ForwardingCluster();

  /// The client agent begins with the follower, because it cannot reach the leader at first.
  @BeforeEach
  void useTheFollower() throws IOException {
    agents.log.follow(Duration.ZERO);
    agents.log.nameLeader("leader");
    agents.announceFollower();
    agents.leader.send("", "PUT", "/v1/kv/a", "v");
    agents.network.disconnect("leader");
    assertThat(atClientAgent("/v1/kv/a").status()).isEqualTo(404);
    agents.network.reconnect("leader");
  }

  @AfterEach
  void close() {
    agents.close();
  }

  private RawClient.Answer atClientAgent(String target) throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      return client.get(target).answer();
    }
  }

  private RawClient.Answer atFollower(String target) throws IOException {
    try (RawClient client = agents.toFollower()) {
      return client.get(target).answer();
    }
  }

  private void cutOff() {
    agents.log.nameLeader(null);
    agents.log.failWith(LogException.Reason.NO_LEADER);
    agents.log.follow(Duration.ofSeconds(4));
  }

  private void awaitWaiter() {
    Await.until(() -> agents.following.waitingQueries() == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a?consistent", "a?keys", "a?keys&stale"})
  void aClientAgentContinuesAWaitOnAServerWithALeader(String query) throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      client.get("/v1/kv/" + query + "&index=1&wait=8s");
      awaitWaiter();

      cutOff();

      assertThat(client.answer().status()).isEqualTo(200);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "a?stale", "a?keys&stale"})
  void aClientAgentReadsFromAServerWithALeader(String query) throws IOException {
    cutOff();

    assertThat(atClientAgent("/v1/kv/" + query).status()).isEqualTo(200);
  }

  @Test
  void staleReadsAndWaitsWorkIfNoServerHasALeader() throws IOException {
    agents.network.disconnect("leader");
    cutOff();

    assertThat(atClientAgent("/v1/kv/a?stale").status()).isEqualTo(404);
    assertThat(atClientAgent("/v1/kv/a?keys&stale&index=1&wait=4s").status()).isEqualTo(404);
  }

  @Test
  void onlyTheStaleWaitsOfItsOwnClientsStay() throws IOException {
    try (RawClient current = agents.toFollower();
        RawClient stale = agents.toFollower()) {
      stale.get("/v1/kv/a?stale&index=1");
      awaitWaiter();
      current.get("/v1/kv/a?index=1&wait=8s");
      Await.until(() -> agents.following.waitingQueries() == 2);

      cutOff();

      assertThat(current.answer().text()).isEqualTo("No cluster leader");
      assertThat(agents.following.waitingQueries()).isOne();
    }
  }

  /// Returns the index of an answer that the follower has relayed while it had no state.
  private String relayOneAnswer() throws IOException {
    agents.log.health().set(new Startup(Startup.Phase.REPLAYING, 0, 0));
    String index = atFollower("/v1/kv/a?stale").header("X-Consul-Index");
    agents.log.health().set(Startup.LOADED);
    return index;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aServerDoesNotGoBackFromARelayedAnswerToItsOwnState(boolean hasLeader) throws IOException {
    String index = relayOneAnswer();
    if (hasLeader) {
      agents.log.fallBehind();
    } else {
      cutOff();
    }

    RawClient.Answer timedOut = atFollower("/v1/kv/a?stale&wait=10ms&index=" + index);

    assertThat(timedOut.header("X-Consul-Index")).isEqualTo(index);
    assertThat(atFollower("/v1/kv/a?stale&raw").text()).isEqualTo("v");
  }

  @Test
  void aServerThatCannotCatchUpRefusesOnlyTheWatcherThatWouldGoBack() throws IOException {
    String index = relayOneAnswer();
    cutOff();
    agents.network.disconnect("leader");

    assertThat(atFollower("/v1/kv/a?stale&wait=10ms&index=" + index).status()).isEqualTo(500);
    assertThat(atFollower("/v1/kv/a?stale").status()).isEqualTo(404);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientAgentDoesNotGoBackWhenItChangesToAServerThatIsBehind(boolean hasWritten)
      throws IOException {
    agents.network.disconnect("follower");
    try (RawClient client = agents.toClientAgent()) {
      (hasWritten ? client.put("/v1/kv/b", "v") : client.get("/v1/kv/a?stale")).answer();
    }
    String index = agents.leader.send("", "GET", "/v1/kv/a?keys", "").header("X-Consul-Index");
    agents.network.reconnect("follower");
    agents.network.disconnect("leader");
    agents.log.fallBehind();
    agents.log.beforeBarrier(() -> {
      agents.network.reconnect("leader");
      agents.log.beforeBarrier(() -> CompletableFuture.completedFuture(null));
      return CompletableFuture.completedFuture(null);
    });

    RawClient.Answer timedOut = atClientAgent("/v1/kv/a?keys&stale&wait=10ms&index=" + index);

    assertThat(timedOut.header("X-Consul-Index")).isEqualTo(index);
  }
}
