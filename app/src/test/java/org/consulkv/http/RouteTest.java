package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.http.route.RequestOrigin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTest {
  @Test
  void returnsItsMethods() throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      Answer options = client.send("OPTIONS /v1/kv/x HTTP/1.1\r\nHost: x\r\n\r\n").answer();
      assertThat(options.status()).isEqualTo(200);
      assertThat(options.header("Allow")).isEqualTo("OPTIONS,GET,PUT,DELETE");
      Answer post = client.send("POST /v1/kv/x HTTP/1.1\r\nHost: x\r\n\r\n").answer();
      assertThat(post.status()).isEqualTo(405);
      assertThat(post.text()).isEqualTo("method POST not allowed");
      assertThat(post.header("Allow")).isEqualTo("OPTIONS,GET,PUT,DELETE");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "//v1/status/leader, /v1/status/leader",
    "/v1/./status/leader, /v1/status/leader",
    "/v1/x/../status/leader?a=b, /v1/status/leader?a=b",
    "/v1/kv, /v1/kv/",
    "/v1/kv//a%20b, /v1/kv/a%20b",
    "/v1/health/service//web, /v1/health/service/web",
    "/, /ui/"
  })
  void redirectsToTheCleanedPath(String requested, String cleaned) throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      Answer answer = client.get(requested).answer();
      assertThat(answer.status()).isEqualTo(301);
      assertThat(answer.header("Location")).isEqualTo(cleaned);
    }
  }

  @Test
  void returnsAPageForTheWebInterface() throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      assertThat(client.get("/ui/").answer().status()).isEqualTo(200);
      assertThat(client.get("/ui/dc1/services").answer().status()).isEqualTo(200);
      assertThat(client.get("/uix").answer().status()).isEqualTo(404);
    }
  }

  @Test
  void saysHowToEnableTheWebInterface() throws IOException {
    try (RunningApi api = new RunningApi("ui_config { enabled = false }");
        RawClient client = api.client()) {
      for (String path : List.of("/ui", "/ui/", "/ui/dc1/services")) {
        Answer answer = client.get(path).answer();
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.text()).contains("ui_config { enabled = true }");
      }
      assertThat(client.get("/uix").answer().text()).isEmpty();
    }
  }

  @Test
  void refusesBlockedEndpointsAndForbiddenWriters() throws IOException {
    try (RunningApi api =
            new RunningApi(
                "http_config { block_endpoints = [\"/v1/agent\"] allow_write_http_from ="
                    + " [\"10.0.0.0/8\"] response_headers { X-More = \"1\" } }");
        RawClient client = api.client()) {
      assertThat(client.get("/v1/agent/self").answer().status()).isEqualTo(403);
      Answer write = client.put("/v1/kv/a", "x").answer();
      assertThat(write.status()).isEqualTo(403);
      assertThat(write.text()).isEqualTo("Access is restricted");
      Answer read = client.get("/v1/kv/a").answer();
      assertThat(read.status()).isEqualTo(404);
      assertThat(read.header("X-More")).isEqualTo("1");
    }
  }

  @Test
  void blockingTheKeysAlsoBlocksOurOtherPathsToThem() throws IOException {
    try (RunningApi api = new RunningApi("http_config { block_endpoints = [\"/v1/kv/\"] }");
        RawClient client = api.client()) {
      for (String path :
          List.of("internal/ui/folder", "internal/ui/entries", "kv-history/a", "kv-health/a")) {
        assertThat(client.get("/v1/" + path).answer().status()).as(path).isEqualTo(403);
      }
      assertThat(client.get("/v1/internal/ui/services").answer().status()).isEqualTo(200);
    }
  }

  /// The port for other agents is open to the network, the HTTP API often to this machine only.
  @Test
  void thatConcernsTheAgentIsNotOpenToOtherAgents() {
    // These only read what /v1/connect returns too.
    Set<String> replicated = Set.of("/v1/agent/connect/authorize", "/v1/agent/connect/ca/roots");
    try (RunningApi api = new RunningApi()) {
      ApiDispatcher dispatcher = HttpServer.api(api.agent);
      RequestOrigin origin =
          new RequestOrigin(
              "node2", "", dispatcher.api().config().answers(), false, 1, "dc1", Optional.empty());
      dispatcher
          .routes()
          .all()
          .forEach(route -> {
            String method = route.methods().getFirst().name();
            boolean local =
                route.path().startsWith("/v1/agent/") && !replicated.contains(route.path());
            assertThat(
                    dispatcher.openForwarded(
                        method, route.path(), EmptyHttpHeaders.INSTANCE, origin))
                .as(route.path())
                .matches(opened -> opened.isEmpty() == local);
          });
    }
  }

  @Test
  void returns501ForTheEndpointsOfExcludedFeatures() {
    try (RunningApi api = new RunningApi()) {
      for (String request :
          List.of(
              "GET internal/federation-states",
              "GET internal/federation-states/mesh-gateways",
              "POST peering/token",
              "DELETE peering/other",
              "GET peerings",
              "GET exported-services",
              "PUT namespace",
              "GET namespaces",
              "GET partition/a",
              "GET operator/area/x/members",
              "GET operator/features",
              "PUT operator/feature/localized-dns",
              "GET operator/license",
              "GET operator/segment")) {
        String[] words = request.split(" ", 2);
        Answer answer = api.send("", words[0], "/v1/" + words[1], "");
        assertThat(answer.status()).as(request).isEqualTo(501);
        assertThat(answer.text())
            .matches("/v1/\\S+ is not available: consul-kv excludes [a-z ]+\\s*");
      }
      assertThat(api.send("", "GET", "/v1/peeringx", "").status()).isEqualTo(404);
    }
  }

  @Test
  void startsTheLogStreamImmediately() throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      client.get("/v1/agent/monitor?loglevel=debug");
      assertThat(client.line()).startsWith("HTTP/1.1 200");
    }
  }
}
