package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Changes that remove the row from which a result had its index, or that affect another row.
class CatalogWaitersTest {
  private final RunningApi api = new RunningApi();

  @AfterEach
  void close() {
    api.close();
  }

  private void put(String path, String body) {
    assertThat(api.send("", "PUT", "/v1/" + path, body.replace('\'', '"')).status()).isEqualTo(200);
  }

  private void register(String service) {
    put("catalog/register", "{'Node':'x','Address':'10.0.0.1','Service':" + service + "}");
  }

  private void removeNode() {
    put("catalog/deregister", "{'Node':'x'}");
  }

  /// Asserts that a waiter gets the change with a greater index, also if it arrives afterwards.
  private void assertWakes(String path, Runnable change) throws IOException {
    RawClient.Answer before = api.send("", "GET", "/v1/" + path + "?index=1", "");
    String target = "/v1/" + path + "?wait=5s&index=" + index(before);
    try (RawClient waiter = api.client()) {
      waiter.get(target);
      Await.until(() -> api.parked() == 1);
      change.run();
      RawClient.Answer after = waiter.answer();
      assertThat(after.text()).isNotEqualTo(before.text());
      assertThat(index(after)).isGreaterThan(index(before));
    }
    assertThat(index(api.send("", "GET", target, ""))).isGreaterThan(index(before));
  }

  private static long index(RawClient.Answer answer) {
    return Long.parseLong(answer.header("X-Consul-Index"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"catalog/node/x", "catalog/node-services/x"})
  void theRemovalOfANodeWakesItsWaiters(String path) throws IOException {
    register("{'Service':'web'}");

    assertWakes(path, this::removeNode);

    assertThat(index(api.send("", "GET", "/v1/" + path, ""))).as("as in Consul").isOne();
  }

  @Test
  void aStreamReportsTheRemovalOfANode() throws IOException {
    register("{'Service':'web'}");
    try (var stream =
        new StreamClient(api.client(), "/v1/catalog/node/x?wait=5m", StreamClient.NDJSON)) {
      stream.next("result");
      removeNode();

      assertThat(stream.next().path("Result").isNull()).isTrue();
    }
  }

  @Test
  void aProxyWithAnotherNameWakesTheWaitersOfItsDestination() throws IOException {
    String proxy =
        "{'Service':'%s','Kind':'connect-proxy','Port':1,'Proxy':{'DestinationServiceName':'web'}}";
    register(proxy.formatted("a"));

    assertWakes("catalog/connect/web", () -> register(proxy.formatted("b")));
    assertWakes(
        "catalog/connect/web", () -> put("catalog/deregister", "{'Node':'x','ServiceID':'b'}"));
  }
}
