package org.consulkv.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.IntPredicate;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.routing.router.Timelines;
import org.consulkv.server.engine.view.Provenance;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class RequestForwarderTest {
  private final ForwardingCluster agents = new ForwardingCluster();

  @AfterEach
  void close() {
    agents.close();
  }

  private String atLeader(String key) throws IOException {
    try (RawClient client = agents.leader.client()) {
      return client.get("/v1/kv/" + key + "?raw").answer().text();
    }
  }

  @Test
  void forwardsWritesOfAFollowerToTheLeader() throws IOException {
    try (RawClient client = agents.toFollower()) {
      Answer answer = client.put("/v1/kv/a%20b?flags=7", "v").answer();
      assertThat(answer.text()).isEqualTo("true\n");
      assertThat(answer.header("Content-Type")).isEqualTo("application/json");
    }
    assertThat(atLeader("a%20b")).isEqualTo("v");
  }

  @Test
  void bindsAKeyToTheNodeOfTheAgentThatReceivedTheRequest() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      client.put("/v1/kv/a?dc=dc1&tcp=h:1&check=disk", "v").answer();
    }
    Binding binding =
        agents
            .leader
            .store
            .snapshot()
            .first(BindingTables.ID, Key.of("a"), WatchSet.NONE)
            .orElseThrow()
            .binding();
    assertThat(binding.checks()).containsExactly(new Binding.CheckRef("client", "disk"));
    assertThat(binding.own()).extracting("node").isEqualTo("client");
  }

  @Test
  void bindsAKeyOfAnotherDatacenterOnlyToChecksWithANode() throws IOException {
    try (RawClient client = agents.toFollower()) {
      assertThat(client.put("/v1/kv/a?dc=dc2&tcp=h:1", "v").answer().status()).isEqualTo(400);
      assertThat(client.put("/v1/kv/a?dc=dc2&check=disk", "v").answer().status()).isEqualTo(400);
      assertThat(client.put("/v1/kv/a?dc=dc2&check=n/disk", "v").answer().status()).isEqualTo(200);
    }
  }

  @Test
  void respondsAfterTheFollowerAppliedTheWrite() throws IOException {
    try (RawClient client = agents.toFollower()) {
      client.put("/v1/kv/a", "v").answer();
      assertThat(agents.log.awaited()).isPositive().isEqualTo(agents.leader.server.appliedIndex());
    }
  }

  @Test
  void returnsTheServersResponseThroughAClientAgent() throws IOException {
    try (RawClient client = agents.toClientAgent();
        RawClient server = agents.leader.client()) {
      client.put("/v1/kv/a", "1").answer();
      Answer here = client.get("/v1/kv/a").answer();
      Answer there = server.get("/v1/kv/a").answer();
      assertThat(here.status()).isEqualTo(200);
      assertThat(here.text()).isEqualTo(there.text());
      assertThat(here.header("X-Consul-Index")).isEqualTo(there.header("X-Consul-Index"));
      assertThat(client.get("/v1/kv/missing").answer().status()).isEqualTo(404);
    }
  }

  @Test
  void returnsTheErrorOfTheOtherAgent() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      Answer answer = client.put("/v1/kv/a?cas=1&acquire=x", "v").answer();
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).startsWith("Conflicting flags: ");
      Answer tooLong = client.put("/v1/kv/a", "x".repeat(600_000)).answer();
      assertThat(tooLong.status()).isEqualTo(413);
      assertThat(tooLong.text()).contains("Request body(600000 bytes) too large");
    }
  }

  @Test
  void cancelsABlockingQueryOnTheServerWhenTheClientDisconnects() throws IOException {
    try (RawClient client = agents.toClientAgent();
        RawClient waiting = agents.toClientAgent()) {
      client.put("/v1/kv/a", "old").answer();
      String index = client.get("/v1/kv/a").answer().header("X-Consul-Index");
      waiting.get("/v1/kv/a?raw&consistent&wait=60s&index=" + index);
      try (RawClient leaving = agents.toClientAgent()) {
        leaving.get("/v1/kv/a?raw&consistent&wait=60s&index=" + index);
        awaitParked(parked -> parked == 2);
      }
      awaitParked(parked -> parked == 1);
      client.put("/v1/kv/a", "new").answer();
      assertThat(waiting.answer().text()).isEqualTo("new");
    }
  }

  @Test
  void aReplacedHistoryEndsTheWaitAlsoIfTheNextCallFails() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      client.put("/v1/kv/a", "v").answer();
      client.get("/v1/kv/a?raw&consistent&wait=600s&index=1000");
      awaitParked(parked -> parked == 1);
      agents.network.disconnect("leader");
      agents.network.calls().clear();

      Timelines timelines = agents.agent("client").cluster().timelines();
      timelines.remember("", restoredAt(1));
      var _ = timelines.answered("", timelines.known(""), restoredAt(2), false);
      Await.until(() -> !agents.network.calls().isEmpty());
      agents.network.reconnect("leader");

      assertThat(client.answer().text()).isEqualTo("v");
    }
  }

  private static Provenance restoredAt(long index) {
    return new Provenance(1, index, index, 0, 0, 0, 0, Provenance.NONE.contact(), 0);
  }

  @Test
  void waitsForAsLongAsTheLimitsAllow() throws IOException {
    try (ForwardingCluster impatient =
            new ForwardingCluster("limits { rpc_client_timeout = \"9s\" }");
        RawClient client = impatient.toClientAgent()) {
      client.put("/v1/kv/a", "v").answer();
      assertThat(impatient.network.timeout()).isEqualTo(Duration.ofSeconds(9));
      client.get("/v1/kv/a?consistent&index=1&wait=160s").answer();
      assertThat(impatient.network.timeout()).isEqualTo(Duration.ofSeconds(9 + 170));
    }
  }

  @Test
  void usesTheNameAndSettingsOfTheFirstAgent() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      String check = "\"Check\":{\"CheckID\":\"serfHealth\",\"Status\":\"passing\"}";
      String node = "{\"Node\":\"client\",\"Address\":\"10.0.0.1\"," + check + "}";
      client.put("/v1/catalog/register", node).answer();
      client.put("/v1/session/create", "").answer();
      assertThat(client.get("/v1/session/node/client").answer().text())
          .contains("\"Node\": \"client\"");
    }
  }

  @Test
  void streamsSnapshotsInBothDirections() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      client.put("/v1/kv/a", "kept").answer();
      byte[] archive = client.get("/v1/snapshot").answer().bytes();
      client.put("/v1/kv/a", "lost").answer();
      assertThat(client.send(restore(archive)).answer().status()).isEqualTo(200);
      assertThat(atLeader("a")).isEqualTo("kept");
      archive[archive.length / 2] ^= 1;
      assertThat(client.send(restore(archive)).answer().status()).isEqualTo(500);
    }
    try (RawClient client = agents.toFollower()) {
      byte[] archive = client.get("/v1/snapshot?stale").answer().bytes();
      assertThat(client.send(restore(archive)).answer().status()).isEqualTo(200);
    }
  }

  @Test
  void anUploadAndAWriteThroughAFollowerOutlastAnElection() throws IOException {
    try (HttpServer agent = agents.startAgentOfFollower();
        RawClient client = RawClient.to(agent.addresses().getFirst())) {
      byte[] archive = client.get("/v1/snapshot?stale").answer().bytes();

      agents.election.set(3);
      assertThat(client.send(restore(archive)).answer().status()).isEqualTo(200);
      agents.election.set(3);
      assertThat(client.put("/v1/kv/a", "1").answer().status()).isEqualTo(200);
    }
  }

  private static byte[] restore(byte[] archive) {
    String length = "Content-Length: " + archive.length;
    byte[] head =
        ("PUT /v1/snapshot HTTP/1.1\r\nHost: x\r\n" + length + "\r\n\r\n").getBytes(ISO_8859_1);
    byte[] all = Arrays.copyOf(head, head.length + archive.length);
    System.arraycopy(archive, 0, all, head.length, archive.length);
    return all;
  }

  @Test
  void forwardsToTheDatacenterInParametersOrBody() throws IOException {
    try (RawClient client = agents.toClientAgent();
        RawClient otherDatacenter = agents.otherDatacenter.client()) {
      client.put("/v1/kv/a?dc=dc2", "far").answer();
      assertThat(otherDatacenter.get("/v1/kv/a?raw").answer().text()).isEqualTo("far");
      String body = "{\"Datacenter\":\"dc2\",\"Node\":\"n\",\"Address\":\"10.0.0.9\"}";
      assertThat(client.put("/v1/catalog/register", body).answer().status()).isEqualTo(200);
      assertThat(otherDatacenter.get("/v1/catalog/node/n").answer().text()).contains("10.0.0.9");
      assertThat(client.get("/v1/catalog/node/n").answer().text()).doesNotContain("10.0.0.9");
    }
  }

  @Test
  void countsTheUsageOfOneDatacenterOrOfAll() throws IOException {
    String body =
        """
        {"Node": "n", "Address": "10.0.0.9", "Service": {"Service": "p", "Kind": "mesh-gateway", "Port": 1}}\
        """;
    assertThat(agents.otherDatacenter.send("", "PUT", "/v1/catalog/register", body).status())
        .isEqualTo(200);
    try (RawClient client = agents.toClientAgent()) {
      assertThat(client.get("/v1/operator/usage").answer().text())
          .contains("dc1")
          .doesNotContain("dc2");

      Answer all = client.get("/v1/operator/usage?global").answer();

      assertThat(all.header("X-Consul-Index")).isNotEmpty();
      JsonNode usage = new ObjectMapper().readTree(all.text()).path("Usage");
      assertThat(usage.at("/dc1/ConnectServiceInstances/mesh-gateway").asString()).isEqualTo("0");
      assertThat(usage.at("/dc2/ConnectServiceInstances/mesh-gateway").asString()).isEqualTo("1");
      assertThat(usage.at("/dc2/BillableServiceInstances").asString()).isEqualTo("0");
    }
  }

  @Test
  void refusesAnUnknownDatacenter() throws IOException {
    try (RawClient client = agents.toClientAgent()) {
      Answer answer = client.get("/v1/kv/a?dc=nowhere").answer();
      assertThat(answer.status()).isEqualTo(500);
      assertThat(answer.text()).isEqualTo("No path to datacenter");
      String body = "{\"Datacenter\":\"dc1\",\"Node\":\"n\",\"Address\":\"10.0.0.9\"}";
      assertThat(client.put("/v1/catalog/register?dc=nowhere", body).answer().text())
          .isEqualTo("No path to datacenter");
    }
  }

  private void awaitParked(IntPredicate wanted) {
    Await.until(() -> wanted.test(agents.leader.parked()));
  }
}
