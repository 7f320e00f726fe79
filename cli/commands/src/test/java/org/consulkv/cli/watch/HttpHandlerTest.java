package org.consulkv.cli.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.FakeAgent;
import org.consulkv.cli.client.Client;
import org.consulkv.watch.HttpHandler;
import org.consulkv.watch.WatchResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpHandlerTest {
  @Test
  void sendsConfiguredHeadersInPlaceOfItsOwn(@TempDir Path folder) throws IOException {
    Map<String, List<String>> headers =
        Map.of(
            "host", List.of("a.example", "b.example"),
            "content-type", List.of("text/plain"),
            "User-Agent", List.of("mine"),
            "Authorization", List.of("Bearer t"),
            "x-KEY", List.of("1", "2"),
            "Content-Length", List.of("99"),
            "Transfer-Encoding", List.of("chunked"));
    List<String> errors = new ArrayList<>();
    try (FakeAgent server = new FakeAgent().otherwise(200, "");
        var result = new WatchResult(folder)) {
      String url = "http://u:p@" + server.address() + "/hook";
      result.write("{}");
      new HttpHandler(
              Client.requestsTo(url, "POST", true), headers, Duration.ofSeconds(20), errors::add)
          .handle("7", result);
      assertThat(errors).isEmpty();
      assertThat(server.lastHead().strip().lines())
          .containsExactlyInAnyOrder(
              "POST /hook HTTP/1.1",
              "Host: a.example",
              "User-Agent: mine",
              "Authorization: Bearer t",
              "Connection: close",
              "Content-Length: 2",
              "Content-Type: text/plain",
              "X-Consul-Index: 7",
              "X-Key: 1",
              "X-Key: 2");
    }
  }

  @Test
  void showsTheReasonWithoutSecretsOrControlCharacters(@TempDir Path folder) throws IOException {
    List<String> errors = new ArrayList<>();
    String body = "<h1>No\u001b webhook</h1>\nxq7secret for token-123 " + "long ".repeat(9000);
    try (FakeAgent server = new FakeAgent().on("*", 429, body, "Retry-After: 60");
        var result = new WatchResult(folder)) {
      new HttpHandler(
              Client.requestsTo("http://" + server.address() + "/hooks/xq7secret", "POST", true),
              Map.of("Authorization", List.of("Bearer token-123")),
              Duration.ofSeconds(20),
              errors::add)
          .handle("7", result);
    }

    assertThat(errors)
        .singleElement()
        .asString()
        .contains("status 429 (retry after 60s): No webhook ... for ... long")
        .hasSizeLessThan(300);
  }

  @Test
  void showsOnlyTheHostOfItsUrlInErrors(@TempDir Path folder) throws IOException {
    List<String> errors = new ArrayList<>();
    try (var result = new WatchResult(folder)) {
      new HttpHandler(
              Client.requestsTo(
                  "http://me:secret@127.0.0.1:1/hooks/secret?key=secret", "POST", true),
              Map.of(),
              Duration.ofSeconds(20),
              errors::add)
          .handle("7", result);
    }

    assertThat(errors).singleElement().asString().contains("127.0.0.1:1").doesNotContain("secret");
  }
}
