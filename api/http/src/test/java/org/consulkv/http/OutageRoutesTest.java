package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.util.List;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.http.listener.RawClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class OutageRoutesTest {
  private static final String NODES = " node_prefix \"\" { policy = \"read\" }";

  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private String send(String method, String path, String body) {
    RawClient.Answer answer = api.send(MANAGEMENT, method, "/v1/" + path, body);
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    return answer.text().strip();
  }

  private void check(String node, String service, String id, String status, String output) {
    String instance = service.isEmpty() ? "" : "\"Service\": {\"Service\": \"" + service + "\"},";
    send(
        "PUT",
        "catalog/register",
        """
        {"Node": "%s", "Address": "10.0.0.1", %s
         "Check": {"CheckID": "%s", "Name": "c", "ServiceID": "%s", "Status": "%s", "Output": "%s"}}
        """
            .formatted(node, instance, id, service, status, output));
  }

  private void register(String node, String service, String status) {
    check(node, service, service, status, "why");
  }

  /// @param service empty for the node
  private void remove(String node, String service) {
    send(
        "PUT",
        "catalog/deregister",
        "{\"Node\":\"%s\",\"ServiceID\":\"%s\"}".formatted(node, service));
  }

  private void kill(String service) {
    register("a", service, "critical");
    remove("a", service);
  }

  private void putKey(String key, String status) {
    send("PUT", "kv/" + key + "?check-ttl=1h", "1");
    send("PUT", "kv-heartbeat/" + key + "?status=" + status, "");
  }

  private void killKey(String key) {
    putKey(key, "critical");
    send("DELETE", "kv/" + key, "");
  }

  private List<String> down() {
    return down(MANAGEMENT, "");
  }

  private List<String> down(String token, String query) {
    RawClient.Answer answer = api.send(token, "GET", "/v1/health/outages" + query, "");
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
    JsonNode outages = StreamClient.JSON.readTree(answer.text()).path("Outages");
    return outages
        .valueStream()
        .map(it -> it.path("ServiceName").asString() + it.path("Key").asString())
        .toList();
  }

  private String dismiss(String token, String query) {
    RawClient.Answer answer = api.send(token, "PUT", "/v1/health/outages/dismiss?" + query, "");
    return answer.status() == 200 ? answer.text().strip() : "status " + answer.status();
  }

  @Test
  void aServiceIsDownFromTheRemovalOfItsLastInstanceUntilOneReturns() {
    register("b", "web", "critical");
    kill("web");
    assertThat(down()).isEmpty();

    remove("b", "web");
    assertThat(down(MANAGEMENT, "?service=WEB")).containsExactly("web");
    assertThat(send("GET", "catalog/services", "")).doesNotContain("web");

    register("c", "Web", "passing");
    assertThat(down()).isEmpty();
    remove("c", "Web");
    assertThat(down()).isEmpty();
  }

  @Test
  void aRemovalWithoutAFailureIsNoOutage() {
    register("a", "warns", "warning");
    check("a", "starts", "starts", "critical", StartingOutput.TEXT);
    register("a", "kept", "critical");
    check("a", "kept", "_service_maintenance:kept", "critical", "");
    register("b", "hosted", "critical");
    check("b", "", "_node_maintenance", "critical", "");
    check("c", "", "disk", "critical", "full");
    check("c", "", "disk", "passing", "");
    register("c", "recovered", "passing");

    List.of("a", "b", "c").forEach(node -> remove(node, ""));

    assertThat(down()).isEmpty();
  }

  @Test
  void aFailedCheckOfTheNodeCounts() {
    register("a", "web", "passing");
    register("a", "db", "passing");
    check("a", "", "serfHealth", "critical", "dead");

    remove("a", "web");
    assertThat(down()).containsExactly("web");
    remove("a", "");
    assertThat(down()).containsExactly("db", "web");
  }

  @Test
  void aKeyCountsIfItsFolderHasNoHealthyKeyWithChecks() {
    putKey("pool/b", "critical");
    putKey("pool/sub/c", "passing");
    send("PUT", "kv/pool/readme", "");
    killKey("pool/a");
    assertThat(down()).containsExactly("pool/a");

    send("DELETE", "kv/pool/b", "");
    assertThat(down()).containsExactly("pool/a", "pool/b");

    putKey("pool/d", "passing");
    send("DELETE", "kv/pool/d", "");
    assertThat(down()).isEmpty();
  }

  @Test
  void aKeyThatOnlyLosesItsCheckIsNotDown() {
    putKey("pool/a", "critical");

    send("PUT", "kv-health/pool/a", "{}");

    assertThat(down()).isEmpty();
  }

  @Test
  void aDismissalNeedsWritePermissionAndEndsOnlyThePresentOutage() {
    kill("web");
    kill("db");
    killKey("pool/a");
    String web = api.token("service \"web\" { policy = \"write\" }");
    String keys = api.token("key_prefix \"\" { policy = \"write\" }");

    assertThat(
            List.of(
                dismiss(web, "service=db"),
                dismiss(web, "key=pool/a"),
                dismiss(keys, "service=web")))
        .containsOnly("status 403");
    assertThat(dismiss(web, "service=web&key=pool/a")).isEqualTo("status 400");
    assertThat(
            List.of(
                dismiss(web, "service=web"),
                dismiss(keys, "key=pool/a"),
                dismiss(web, "service=web")))
        .containsExactly("true", "true", "false");
    assertThat(down()).containsExactly("db");

    kill("web");
    assertThat(down()).containsExactly("db", "web");
  }

  @Test
  void aTokenSeesOnlyTheOutagesThatItMayRead() {
    kill("web");
    kill("db");
    killKey("one/a");
    killKey("two/a");

    assertThat(down(api.token("service \"web\" { policy = \"read\" }" + NODES), ""))
        .containsExactly("web");
    assertThat(down(api.token("key_prefix \"one/\" { policy = \"read\" }"), ""))
        .containsExactly("one/a");
    assertThat(down("", "")).isEmpty();
  }
}
