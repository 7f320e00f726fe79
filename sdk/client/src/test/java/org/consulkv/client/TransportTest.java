package org.consulkv.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class TransportTest {
  @Test
  void usesHttp1WithAClientThatPrefersHttp2() {
    URI address = URI.create("https://localhost");
    try (var transport =
        new Transport(address, "", "", Duration.ofSeconds(1), HttpClient.newHttpClient())) {
      assertThat(transport.request("/v1/kv/a").build().version())
          .contains(HttpClient.Version.HTTP_1_1);
    }
  }
}
