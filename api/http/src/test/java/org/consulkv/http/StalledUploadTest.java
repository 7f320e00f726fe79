package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.listener.RawClient;
import org.consulkv.server.engine.settings.AclSettings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Uploads that never end must not take the connections that an agent needs for other callers.
@Timeout(50)
class StalledUploadTest {
  private static final String TOKEN = "?token=" + MANAGEMENT;

  private final ForwardingCluster agents =
      new ForwardingCluster(
          new AclSettings(true, false, "dc1", MANAGEMENT, false, Optional.empty()),
          "acl { enabled = true, default_policy = \"deny\" }");
  private final List<RawClient> stalled = new ArrayList<>();

  @AfterEach
  void close() throws IOException {
    for (RawClient client : stalled) {
      client.close();
    }
    agents.close();
  }

  private void stall(String target) throws IOException {
    for (int i = 0; i < 40; i++) {
      stalled.add(agents.toClientAgent());
      stalled
          .getLast()
          .send("PUT " + target + " HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n{");
    }
  }

  @Test
  void uploadsWithoutPermissionDelayNoPermittedRequest() throws IOException {
    stall("/v1/kv-sync/p/");
    stall("/v1/snapshot?dc=dc2&token=unknown");
    try (RawClient client = agents.toClientAgent()) {
      assertThat(client.put("/v1/kv/a" + TOKEN, "").answer().status()).isEqualTo(200);
      assertThat(client.put("/v1/kv-sync/p/" + TOKEN, "{}").answer().status()).isEqualTo(200);
      assertThat(client.get("/v1/snapshot" + TOKEN).answer().status()).isEqualTo(200);
    }
  }

  @Test
  void stalledSyncsOfOneTokenDoNotDelayThoseOfAnother() throws IOException {
    String secret = "5f1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11";
    try (RawClient client = agents.toClientAgent()) {
      String policy = "{'Name':'one','Rules':'key \\'p/a\\' { policy = \\'write\\' }'}";
      String token = "{'SecretID':'" + secret + "','Policies':[{'Name':'one'}]}";
      assertThat(put(client, "/v1/acl/policy" + TOKEN, policy)).isEqualTo(200);
      assertThat(put(client, "/v1/acl/token" + TOKEN, token)).isEqualTo(200);
      assertThat(put(client, "/v1/kv-sync/p/?token=" + secret, "{}")).isEqualTo(200);
      stall("/v1/kv-sync/p/?token=" + secret);
      assertThat(put(client, "/v1/kv/a" + TOKEN, "")).isEqualTo(200);
      assertThat(put(client, "/v1/kv-sync/p/" + TOKEN, "{}")).isEqualTo(200);
    }
  }

  private static int put(RawClient client, String target, String json) throws IOException {
    return client.put(target, json.replace('\'', '"')).answer().status();
  }

  @Test
  void syncsDelayNeitherLongResponsesNorRestores() throws IOException {
    stall("/v1/kv-sync/p/" + TOKEN);
    try (RawClient client = agents.toClientAgent()) {
      assertThat(client.put("/v1/kv/a" + TOKEN, "").answer().status()).isEqualTo(200);
      assertThat(client.get("/v1/snapshot" + TOKEN).answer().status()).isEqualTo(200);
      assertThat(client.put("/v1/snapshot" + TOKEN, "no archive").answer().status()).isEqualTo(500);
    }
  }
}
