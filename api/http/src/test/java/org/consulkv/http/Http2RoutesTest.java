package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.consulkv.http.listener.RawHttp2Client;
import org.consulkv.http.listener.RawHttp2Client.Stream;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The routes that depend on their connection, over HTTP/2.
class Http2RoutesTest {
  private static final String TOKEN = "x-consul-token";

  private final RunningApi api = RunningApi.secured("limits { http_max_conns_per_client = 10 }");
  private final RawHttp2Client client =
      new RawHttp2Client(api.http.addresses().getFirst(), 1 << 30);

  Http2RoutesTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    client.close();
    api.close();
  }

  private Stream put(String target, byte[] body) throws IOException {
    return client.request("PUT", target, false, TOKEN, RunningApi.MANAGEMENT).send(body, true);
  }

  @Test
  void keepsMoreBlockingQueriesThanConnectionsOnlyForCallersWithPermissions() throws IOException {
    String target = "/v1/kv/a?recurse&index=" + api.index();
    List<Stream> queries = new ArrayList<>();
    for (int i = 0; i < 500; i++) {
      queries.add(client.get(target, TOKEN, RunningApi.MANAGEMENT));
    }
    for (int i = 0; i < 9; i++) {
      client.get(target);
    }
    assertThat(client.get(target).status()).isEqualTo(429);
    assertThat(client.get(target, TOKEN, "unknown").status()).isEqualTo(429);
    Await.until(() -> api.parked() == 509);
    queries.removeFirst().reset();
    Await.until(() -> api.parked() == 508);

    assertThat(put("/v1/kv/a", new byte[5000]).status()).isEqualTo(200);
    for (Stream query : queries) {
      assertThat(query.status()).isEqualTo(200);
      assertThat(query.text()).contains("A".repeat(6000));
    }
  }

  @Test
  void forwardsMoreBlockingQueriesThanConnectionsForATokenThatTheClientAgentHasNeverSeen()
      throws IOException {
    var acl = new AclSettings(true, false, "dc1", RunningApi.MANAGEMENT);
    String settings = "acl { enabled = true } limits { http_max_conns_per_client = 10 }";
    try (var cluster = new ForwardingCluster(acl, settings);
        RawHttp2Client forwarded = cluster.toClientAgentWithHttp2()) {
      for (int i = 0; i < 50; i++) {
        forwarded.get("/v1/kv/" + i + "?index=1000", TOKEN, RunningApi.MANAGEMENT);
      }
      assertThat(forwarded.get("/v1/kv/a", TOKEN, RunningApi.MANAGEMENT).status()).isEqualTo(404);
      Await.until(() -> cluster.leader.parked() == 50);
    }
  }

  @Test
  void streamsShortAndLongChanges() throws IOException {
    Stream events =
        client.get("/v1/kv/?recurse", TOKEN, RunningApi.MANAGEMENT, "accept", "text/event-stream");
    client.readUntil(() -> events.text().contains("event: sync"));
    for (int length : List.of(1, 200_000, 2000, 2)) {
      put("/v1/kv/k" + length, new byte[length]);
      client.readUntil(() -> events.text().contains("\"k" + length + "\""));
    }
    events.reset();
    Await.until(() -> api.parked() == 0);
  }

  @Test
  @IntegrationTier
  void forwardsSnapshotsAndCancellations() throws IOException {
    try (var cluster = new ForwardingCluster();
        RawHttp2Client forwarded = cluster.toClientAgentWithHttp2()) {
      byte[] value = new byte[400_000];
      for (int i = 0; i < 6; i++) {
        new Random(i).nextBytes(value);
        assertThat(forwarded.request("PUT", "/v1/kv/" + i, false).send(value, true).status())
            .isEqualTo(200);
      }
      Stream saved = forwarded.get("/v1/snapshot");
      assertThat(saved.status()).isEqualTo(200);
      assertThat(forwarded.request("DELETE", "/v1/kv/5", true).status()).isEqualTo(200);
      assertThat(forwarded.request("PUT", "/v1/snapshot", false).send(saved.bytes(), true).status())
          .isEqualTo(200);
      Stream restored = forwarded.get("/v1/kv/5?raw");
      assertThat(restored.status()).isEqualTo(200);
      assertThat(restored.bytes()).isEqualTo(value);

      Stream blocked = forwarded.get("/v1/kv/5?index=" + cluster.leader.index());
      Await.until(() -> cluster.leader.parked() == 1);
      blocked.reset();
      Await.until(() -> cluster.leader.parked() == 0);
    }
  }

  @Test
  void refusesLargeRequestsWithoutPermissionsAndForeignWebPages() throws IOException {
    Stream large = client.request("PUT", "/v1/txn", false).send(new byte[100_000], true);
    assertThat(large.status()).isEqualTo(403);
    assertThat(client.get("/v1/status/leader", "origin", "http://evil").status()).isEqualTo(403);
  }
}
