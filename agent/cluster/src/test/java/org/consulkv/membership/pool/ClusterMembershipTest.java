package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.environment.AgentException;
import org.consulkv.membership.Member;
import org.consulkv.membership.event.UserEvent;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest.KeyringAction;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.telemetry.metrics.MetricsDump;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

class ClusterMembershipTest {
  private static final String KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
  private static final String OTHER_KEY = "AAECAwQFBgcICQoLDA0ODw==";
  private static final String ENCRYPTED = "encrypt = \"" + KEY + "\"";

  @Test
  void agentsJoinBothPools() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two = new TestClusterMember("n2", "")) {
      assertThat(one.cluster.join(two.address(false), false)).isEqualTo(1);
      two.until(() -> names(two, true).contains("n1.dc1"));
      one.until(() -> names(one, true).contains("n2.dc1"));
      assertThat(names(one, false)).containsExactlyInAnyOrder("n1", "n2");
      assertThat(one.cluster.servers().servers()).hasSize(2);
      assertThat(one.cluster.self().status()).isEqualTo(1);
    }
  }

  @Test
  void refusesMembersOfAnotherDatacenter() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two = new TestClusterMember("n2", "datacenter = \"dc2\"")) {
      assertThatThrownBy(() -> one.cluster.join(two.address(false), false))
          .isInstanceOf(AgentException.class)
          .hasMessageContaining("Member 'n2' part of wrong datacenter 'dc2'");
      assertThat(names(one, false)).containsExactly("n1");
      assertThat(names(two, false)).containsExactly("n2");
      assertThat(one.cluster.join(two.address(true), true)).isEqualTo(1);
      one.until(() -> one.cluster.servers().datacenters().size() == 2);
      assertThat(one.cluster.datacenters().get(10, TimeUnit.SECONDS))
          .extracting(place -> place.datacenter())
          .containsExactly("dc1", "dc2");
    }
  }

  @Test
  void reportsAddressesThatCannotBeJoined() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "")) {
      assertThatThrownBy(() -> one.cluster.join("127.0.0.1:1", false))
          .hasMessage(
              "1 error occurred:\n\t* Failed to join 127.0.0.1:1: dial tcp 127.0.0.1:1: connect:"
                  + " connection refused\n\n");
      assertThat(one.cluster.join(one.address(false), false)).isZero();
      assertThat(one.cluster.forceLeave("n9", false, false)).isFalse();
    }
  }

  @Test
  void deliversEventsWithTheirFilters() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two = new TestClusterMember("n2", "")) {
      CompletableFuture<UserEvent> heard = new CompletableFuture<>();
      two.cluster.onEvent(heard::complete);
      one.cluster.join(two.address(false), false);
      UserEvent event =
          new UserEvent(UUID.randomUUID(), "deploy", Bytes.utf8("v1"), "n.", "web", "a", 0);
      one.cluster.fire(event).get(10, TimeUnit.SECONDS);
      UserEvent arrived = heard.get(30, TimeUnit.SECONDS);
      assertThat(arrived.lamportTime()).isPositive();
      assertThat(List.of(arrived.id(), arrived.name(), arrived.payload()))
          .containsExactly(event.id(), event.name(), event.payload());
      assertThat(List.of(arrived.nodeFilter(), arrived.serviceFilter(), arrived.tagFilter()))
          .containsExactly("n.", "web", "a");
    }
  }

  @Test
  void refusesEventsOfMoreThan512EncodedBytes() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "")) {
      one.cluster.fire(event("", 443)).get(10, TimeUnit.SECONDS);
      one.cluster.fire(event("n".repeat(20), 419)).get(10, TimeUnit.SECONDS);
      for (UserEvent large : List.of(event("", 444), event("n".repeat(20), 420))) {
        assertThatThrownBy(() -> one.cluster.fire(large).get(10, TimeUnit.SECONDS))
            .isInstanceOf(ExecutionException.class)
            .cause()
            .isInstanceOf(ApiException.class)
            .hasMessage(
                "1 error occurred:\n"
                    + "\t* error broadcasting event to segment \"\": user event exceeds configured"
                    + " limit of 512 bytes before encoding\n\n");
      }
    }
  }

  private static UserEvent event(String nodeFilter, int payloadBytes) {
    Bytes payload = Bytes.owning(new byte[payloadBytes]);
    return new UserEvent(UUID.randomUUID(), "p", payload, nodeFilter, "", "", 0);
  }

  @Test
  void changesTheKeysOfAllMembers() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", ENCRYPTED);
        TestClusterMember two = new TestClusterMember("n2", ENCRYPTED)) {
      one.cluster.join(two.address(false), false);
      one.until(() -> names(one, false).size() == 2);
      assertThat(keys(one, KeyringAction.LIST, "").keys()).containsExactly(entry(KEY, 2));
      assertThat(keys(one, KeyringAction.INSTALL, OTHER_KEY).error()).isEmpty();
      assertThat(keys(two, KeyringAction.USE, OTHER_KEY).error()).isEmpty();
      assertThat(keys(two, KeyringAction.REMOVE, KEY).error()).isEmpty();
      KeyringReport now = keys(one, KeyringAction.LIST, "");
      assertThat(now.keys()).containsExactly(entry(OTHER_KEY, 2));
      assertThat(now.primaries()).containsExactly(entry(OTHER_KEY, 2));
      KeyringReport refused = keys(one, KeyringAction.REMOVE, OTHER_KEY);
      assertThat(refused.error()).isEqualTo("2/2 nodes reported failure");
      assertThat(refused.messages()).containsOnlyKeys("n1", "n2");
    }
  }

  @Test
  void ignoresAgentsWithoutTheKey() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", ENCRYPTED);
        TestClusterMember two = new TestClusterMember("n2", "")) {
      assertThatThrownBy(() -> two.cluster.join(one.address(false), false))
          .isInstanceOf(AgentException.class);
      assertThat(names(one, false)).containsExactly("n1");
      assertThat(keys(two, KeyringAction.LIST, "").messages())
          .containsEntry("n2", "Keyring is empty (encryption not enabled)");
    }
  }

  @Test
  void acceptsUnencryptedAgentsWhileEncryptionIsIntroduced() throws Exception {
    try (TestClusterMember one =
            new TestClusterMember(
                "n1",
                ENCRYPTED + " encrypt_verify_incoming = false encrypt_verify_outgoing = false");
        TestClusterMember two = new TestClusterMember("n2", "")) {
      two.cluster.join(one.address(false), false);
      two.until(() -> names(two, false).size() == 2);
      one.until(() -> names(one, false).size() == 2);
    }
  }

  @Test
  @IntegrationTier
  void reportsAnAgentThatLeaves() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two = new TestClusterMember("n2", "")) {
      one.cluster.join(two.address(false), false);
      two.until(() -> names(two, false).size() == 2);
      CompletableFuture<Void> left = one.cluster.leave();
      two.until(() -> status(two, "n1") == 3);
      left.get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void publishesTheReconnectTimeout() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two =
            new TestClusterMember("n2", "server = false advertise_reconnect_timeout = \"15m\"")) {
      two.cluster.join(one.address(false), false);
      one.until(() -> names(one, false).size() == 2);
      Map<String, String> tags =
          one.cluster.members(false).stream()
              .filter(member -> member.name().equals("n2"))
              .findFirst()
              .orElseThrow()
              .tags();
      assertThat(tags).containsEntry("rc_tm", "15m0s");
      assertThat(MemberTags.reconnectTimeout(tags)).hasValue(Duration.ofMinutes(15));
      assertThat(MemberTags.reconnectTimeout(Map.of())).isEmpty();
    }
  }

  @Test
  void publishesGossipMetrics() throws Exception {
    try (TestClusterMember one = new TestClusterMember("n1", "");
        TestClusterMember two = new TestClusterMember("n2", "")) {
      one.cluster.join(two.address(false), false);
      one.until(() -> names(one, false).size() == 2);
      Map<String, Double> lan = new TreeMap<>();
      for (MetricsDump.Summary counter : one.metrics.dump().counters()) {
        if (counter.labels().equals(Map.of("network", "lan"))) {
          lan.put(counter.name(), counter.sum());
        }
      }
      assertThat(lan)
          .containsEntry("consul.serf.member.join", 2.0)
          .containsEntry("consul.memberlist.tcp.connect", 1.0)
          .containsKeys("consul.memberlist.tcp.sent", "consul.memberlist.msg.alive");
      assertThat(one.metrics.dump().gauges())
          .contains(
              new MetricsDump.Gauge("consul.memberlist.health.score", 0, Map.of("network", "wan")));
    }
  }

  private static Map.Entry<String, Integer> entry(String key, int count) {
    return Map.entry(key, count);
  }

  private static KeyringReport keys(TestClusterMember agent, KeyringAction action, String key)
      throws Exception {
    return agent
        .cluster
        .keyring(new KeyringRequest(action, key, 0, false, ""), false)
        .get(30, TimeUnit.SECONDS);
  }

  private static List<String> names(TestClusterMember agent, boolean wan) {
    return agent.cluster.members(wan).stream().map(Member::name).toList();
  }

  private static int status(TestClusterMember agent, String name) {
    return agent.cluster.members(false).stream()
        .filter(member -> member.name().equals(name))
        .mapToInt(Member::status)
        .findFirst()
        .orElse(0);
  }
}
