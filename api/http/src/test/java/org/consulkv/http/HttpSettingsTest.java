package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawHttp2Client;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The effects of `http_config.*_timeout` and `disable_kv_key_validation`.
@Timeout(60)
class HttpSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "idle_timeout, ''",
    "read_timeout, 'PUT /v1/kv/a HTTP/1.1|Host: a|Content-Length: 9||abc'",
    "write_timeout, 'GET /v1/kv/a?index=999&wait=5m HTTP/1.1|Host: a||'"
  })
  void closesAConnectionThatExceedsATimeout(String key, String request) throws IOException {
    try (RunningApi api = new RunningApi("http_config { " + key + " = \"50ms\" }");
        RawClient client = api.client()) {
      assertThat(client.send(request.replace("|", "\r\n")).ended()).isTrue();
    }
  }

  @Test
  void announcesItsIdleTimeout() throws IOException {
    try (RunningApi api = new RunningApi("http_config { idle_timeout = \"2m\" }");
        RawClient client = api.client()) {
      assertThat(client.get("/v1/kv/a").answer().header("Keep-Alive")).isEqualTo("timeout=120");
    }
  }

  @Test
  @IntegrationTier
  void countsAWaitingQueryNeitherAsIdleNorAsReading() throws IOException {
    try (RunningApi api =
            new RunningApi("http_config { idle_timeout = \"1s\" read_timeout = \"1s\" }");
        RawClient client = api.client()) {
      assertThat(client.get("/v1/kv/a?index=999&wait=1200ms").answer().status()).isEqualTo(404);
      assertThat(client.ended()).isTrue();
    }
  }

  @Test
  @IntegrationTier
  void resetsAStreamAfterTheWriteTimeoutAndThenEndsTheIdleConnection() throws IOException {
    try (RunningApi api =
            new RunningApi("http_config { write_timeout = \"50ms\" idle_timeout = \"1s\" }");
        RawHttp2Client client = new RawHttp2Client(api.address(), 1 << 20)) {
      var _ = client.get("/v1/kv/a?index=999&wait=5m");
      assertThat(client.awaitGoAway()).isZero();
    }
  }

  @Test
  void validatesKeysOnlyOnRequest() throws IOException {
    try (RunningApi strict = new RunningApi("disable_kv_key_validation = false");
        RunningApi usual = new RunningApi()) {
      for (String key : List.of("%20a", "a%20", "a/%252E%252e/b", "..%252Fb")) {
        assertThat(put(strict, key)).as(key).isEqualTo(400);
        assertThat(put(usual, key)).as(key).isEqualTo(200);
      }
      assertThat(put(strict, "a/../b")).isEqualTo(400);
      for (String key : List.of("a%20b", "a..b", "a%252Fb", "a:b/")) {
        assertThat(put(strict, key)).as(key).isEqualTo(200);
      }
    }
  }

  private static int put(RunningApi api, String key) throws IOException {
    try (RawClient client = api.client()) {
      return client.put("/v1/kv/" + key, "1").answer().status();
    }
  }
}
