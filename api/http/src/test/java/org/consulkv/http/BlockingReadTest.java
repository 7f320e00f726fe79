package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BlockingReadTest {
  private final RunningApi api = new RunningApi("limits { http_max_conns_per_client = 0 }");

  @AfterEach
  void close() {
    api.close();
  }

  private String put(String key, String value) throws IOException {
    try (RawClient writer = api.client()) {
      writer.put("/v1/kv/" + key, value).answer();
      return writer.get("/v1/kv/" + key).answer().header("X-Consul-Index");
    }
  }

  @Test
  void returnsToAllClientsWhenTheKeyChanges() throws IOException {
    String index = put("watched", "old");
    List<RawClient> waiting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      waiting.add(api.client().get("/v1/kv/watched?raw&wait=60s&index=" + index));
    }
    awaitParked(100);
    put("elsewhere", "x");
    put("watched", "new");
    for (RawClient client : waiting) {
      try (client) {
        Answer answer = client.answer();
        assertThat(answer.text()).isEqualTo("new");
        assertThat(Long.parseLong(answer.header("X-Consul-Index")))
            .isGreaterThan(Long.parseLong(index));
      }
    }
  }

  @Test
  void returnsTheCurrentValueWhenTheWaitIsOver() throws IOException {
    String index = put("still", "same");
    try (RawClient client = api.client()) {
      long start = System.nanoTime();
      Answer answer = client.get("/v1/kv/still?raw&wait=50ms&index=" + index).answer();
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(49));
      assertThat(answer.text()).isEqualTo("same");
      assertThat(answer.header("X-Consul-Index")).isEqualTo(index);
    }
  }

  @Test
  void returns404WhenTheKeyIsDeleted() throws IOException {
    String index = put("going", "x");
    try (RawClient client = api.client();
        RawClient writer = api.client()) {
      client.get("/v1/kv/going?wait=60s&index=" + index);
      awaitParked(1);
      writer.send("DELETE /v1/kv/going HTTP/1.1\r\nHost: x\r\n\r\n").answer();
      assertThat(client.answer().status()).isEqualTo(404);
    }
  }

  @Test
  void isRemovedWhenTheClientDisconnects() throws IOException {
    String index = put("left", "x");
    try (RawClient client = api.client()) {
      client.get("/v1/kv/left?wait=60s&index=" + index);
      awaitParked(1);
    }
    awaitParked(0);
  }

  @Test
  void returnsWhenTheAgentStops() throws IOException {
    String index = put("stopping", "x");
    try (RawClient client = api.client()) {
      client.get("/v1/kv/stopping?raw&wait=60s&index=" + index);
      awaitParked(1);
      api.http.stop(Duration.ofSeconds(10));
      assertThat(client.answer().text()).isEqualTo("x");
    }
  }

  private void awaitParked(int count) {
    Await.until(
        Duration.ofSeconds(20),
        () -> api.parked() == count,
        () -> api.parked() + " parked, not " + count);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "catalog/services",
        "catalog/service/web",
        "health/service/web",
        "health/checks/web",
        "health/state/any"
      })
  void wakesWhenANodeGainsOrLosesTheRequiredMetadata(String path) throws IOException {
    String target = "/v1/" + path + "?node-meta=rack:r1";
    registerInRack("r0");

    for (String rack : List.of("r1", "r2")) {
      try (RawClient waiting = api.client()) {
        String index = waiting.get(target).answer().header("X-Consul-Index");
        waiting.get(target + "&index=" + index);
        awaitParked(1);
        registerInRack(rack);

        assertThat(waiting.answer().text().contains("web")).isEqualTo(rack.equals("r1"));
        awaitParked(0);
      }
    }
  }

  private void registerInRack(String rack) {
    String body =
        """
        {"Node":"n","Address":"10.0.0.1","NodeMeta":{"rack":"%s"},
         "Service":{"Service":"web"},"Check":{"Name":"c","ServiceID":"web"}}
        """
            .formatted(rack);
    assertThat(api.send("", "PUT", "/v1/catalog/register", body).status()).isEqualTo(200);
  }
}
