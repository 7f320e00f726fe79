package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Operations of running agents appear in their metrics.
@Timeout(120)
@ProcessTier
class TelemetryTest {
  @TempDir Path folder;

  private static TestAgent start(String settings) throws IOException {
    TestAgent agent = new TestAgent(TestAgent.TELEMETRY + settings);
    Await.until(() -> agent.get("/v1/health/node/node1?token=root").contains("serfHealth"));
    return agent;
  }

  private static void awaitRecorded(TestAgent agent, String... names) {
    for (String name : names) {
      Await.until(Duration.ofSeconds(60), () -> agent.metric(name) > 0, () -> "metric " + name);
    }
  }

  @Test
  void countsKeysThroughWritesRollbacksAndRestores() throws IOException {
    try (TestAgent agent = start("")) {
      List.of("a", "a", "b/1", "b/2", "c").forEach(key -> agent.put("/v1/kv/" + key, "x"));
      assertThat(
              agent.put(
                  "/v1/txn",
                  quoted("[{'KV':{'Verb':'set','Key':'d'}},{'KV':{'Verb':'get','Key':'e'}}]")))
          .startsWith("409");
      assertThat(agent.metric("state_kv_entries")).isEqualTo(4);
      String file = folder.resolve("snapshot").toString();
      assertThat(agent.consul("snapshot", "save", file)).startsWith("Saved");

      agent.answer("DELETE", "/v1/kv/b/?recurse", "");
      agent.answer("DELETE", "/v1/kv/c", "");
      assertThat(agent.metric("state_kv_entries")).isOne();

      assertThat(agent.consul("snapshot", "restore", file)).startsWith("Restored");
      assertThat(agent.metric("state_kv_entries")).isEqualTo(4);
      assertThat(agent.metric("raft_restore")).isOne();
    }
  }

  @Test
  void recordsRequestsAndTasksOfTheLeader() throws IOException {
    try (TestAgent agent = start("session_ttl_min = \"10ms\"")) {
      agent.put("/v1/session/create", quoted("{'TTL':'10ms'}"));
      agent.put("/v1/txn", quoted("[{'KV':{'Verb':'get-tree','Key':'a'}}]"));
      agent.put("/v1/config", quoted("{'Kind':'service-defaults','Name':'web'}"));
      agent.put(
          "/v1/agent/service/register",
          quoted("{'Name':'web','Port':1,'Connect':{'Native':true}}"));
      agent.dns("1.0.0.127.in-addr.arpa", "PTR");

      awaitRecorded(
          agent,
          "version{",
          "leader_reconcile_count",
          "leader_reconcileMember_count",
          "session_ttl_invalidate_count",
          "txn_read_count",
          "dns_ptr_query_count",
          quoted("state_config_entries{datacenter='dc1',kind='service-defaults'}"),
          quoted("state_connect_instances{datacenter='dc1',kind='connect-native'}"));
      assertThat(agent.metric("state_config_entries")).isOne();
      assertThat(agent.metric("state_billable_service_instances")).isOne();
      assertThat(
              agent.metric(quoted("memberlist_node_instances{network='lan',node_state='alive'}")))
          .isOne();
      assertThat(agent.get("/v1/agent/metrics?format=prometheus"))
          .containsPattern("\nprocess_resident_memory_bytes [1-9]")
          .containsPattern("\nprocess_open_fds [1-9]");
      Await.until(() -> {
        agent.put("/v1/kv/busy", "x");
        return agent.metric("raft_thread_fsm_saturation_count") > 0;
      });
      assertThat(agent.metric("state_connect_instances")).isOne();
      assertThat(agent.metric("dns_domain_query_count")).isZero();
      assertThat(agent.get("/v1/agent/metrics")).doesNotContain("cert.expiry");
      agent.dns("node1.node.consul", "A");
      awaitRecorded(agent, "dns_domain_query_count");
    }
  }

  @Test
  void reportsTheExpiryOfWhicheverRootIsActive() throws IOException {
    try (TestAgent agent = start("")) {
      assertThat(agent.get("/v1/agent/metrics?format=prometheus")).doesNotContain("ca_expiry");
      agent.get("/v1/connect/ca/roots");
      assertThat(agent.metric("mesh_active_root_ca_expiry") / 3600).isBetween(87_599.0, 87_600.0);

      agent.put(
          "/v1/connect/ca/configuration",
          quoted("{'Provider':'consul','Config':{'RootCertTTL':'300h','PrivateKeyBits':384}}"));
      assertThat(agent.metric("mesh_active_root_ca_expiry") / 3600).isBetween(299.0, 300.0);
      assertThat(agent.metric("mesh_active_signing_ca_expiry") / 3600).isBetween(299.0, 300.0);
    }
  }

  @Test
  void countsRegistrationsThatAccessControlRefuses() throws IOException {
    try (TestAgent agent =
        start(
            """
            acl { enabled = true default_policy = "deny" tokens { initial_management = "root" } }
            services { name = "web" }
            checks { name = "disk" ttl = "1h" }
            """)) {
      awaitRecorded(
          agent,
          "acl_blocked_service_registration",
          "acl_blocked_check_registration",
          "acl_token_cache_miss",
          "acl_ResolveToken_count");
    }
  }

  @Test
  void recordsCallsBetweenAgents() throws IOException {
    try (TestCluster cluster = new TestCluster(folder)) {
      TestAgent leader =
          cluster.start(
              "s1",
              "server = true bootstrap = true autopilot { server_stabilization_time = \"200ms\" }"
                  + TestAgent.TELEMETRY);
      TestAgent replica = cluster.start("s2", TestCluster.REPLICA + TestAgent.TELEMETRY);
      TestAgent client = cluster.start("c1", TestCluster.CLIENT + TestAgent.TELEMETRY);
      Await.until(() -> client.get("/v1/catalog/service/consul?cached").contains("s1"));
      Await.until(() -> leader.get("/v1/catalog/service/Consul").startsWith("200"));
      Await.until(() -> leader.get("/v1/catalog/service/none").startsWith("200"));
      leader.agent.server().orElseThrow().compact().join();

      awaitRecorded(replica, "raft_rpc_processHeartBeat_count", "rpc_accept_conn");
      awaitRecorded(client, "cache_fetch_success", "cache_entries_count");
      awaitRecorded(client, "memberlist_size_local_sum", "memberlist_size_remote_sum");
      awaitRecorded(
          leader,
          "raft_snapshot_takeSnapshot_count",
          quoted("catalog_service_not_found{service='none'}"));
      assertThat(leader.metric(quoted("catalog_service_not_found{service='Consul'}"))).isZero();
      assertThat(client.metric("catalog_service_not_found")).isZero();
      assertThat(client.metric("rpc_cross_dc")).isZero();
    }
  }

  /// Replaces single quotes by double quotes.
  private static String quoted(String text) {
    return text.replace('\'', '"');
  }
}
