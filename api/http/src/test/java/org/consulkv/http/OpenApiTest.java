package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Keeps the description complete. `tests/interop/openapi/check` compares it with the recorded
/// scenarios.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenApiTest {
  /// Routes that only report that an endpoint of Consul is missing here.
  private static final Pattern UNAVAILABLE =
      Pattern.compile(
          "\\w+ /v1/(acl/(clone/|create|destroy/|info/|list|update)|internal/(federation-states|ui/metrics-proxy/))|GET"
              + " /v1/operator/raft/transfer-leader");

  private final RunningApi api = RunningApi.secured();
  private final JsonNode paths;

  OpenApiTest() throws IOException {
    paths =
        new ObjectMapper()
            .readTree(api.send("", "GET", "/v1/agent/openapi.json", "").text())
            .path("paths");
  }

  @AfterAll
  void stop() {
    api.close();
  }

  @Test
  void describesEveryMethodOfEveryRoute() {
    Routes routes = HttpServer.api(api.agent).routes();
    List<String> missing = new ArrayList<>();
    for (Route route : routes.all().toList()) {
      for (Route.Method method : route.methods()) {
        String name = method.name().toLowerCase(Locale.ROOT);
        if (paths.properties().stream()
            .noneMatch(
                path -> route.equals(routes.find(path.getKey())) && path.getValue().has(name))) {
          missing.add(method.name() + " " + route.path());
        }
      }
    }
    missing.removeIf(UNAVAILABLE.asMatchPredicate());

    assertThat(missing).as("routes that openapi/operations.txt lacks").isEmpty();
    assertThat(paths.findValuesAsText("operationId")).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void describesEveryParameterThatTheSourcesReadByName() throws IOException {
    Pattern read = Pattern.compile("query(?:\\(\\))?\\s*\\.(?:has|first|value|all)\\(\"([^\"]+)\"");
    Set<String> names = new TreeSet<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        read.matcher(Files.readString(file)).results().forEach(name -> names.add(name.group(1)));
      }
    }
    names.removeAll(Set.copyOf(paths.findValuesAsText("name")));

    // These two are alternatives to ?dc and to the header with the token.
    assertThat(names)
        .as("parameters that openapi/operations.txt lacks")
        .containsExactly("datacenter", "token");
  }

  @Test
  void everyReadWithAnIndexIsDescribedAndServedAsAStream() throws IOException {
    Set<String> withoutStream = new TreeSet<>();
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      if (path.getValue().has("get")) {
        String target =
            path.getKey()
                .replace("{kind}", "service-defaults")
                .replaceAll("\\{\\w+}", RunningApi.NODE_ID);
        try (var stream =
            new StreamClient(
                api.client(),
                target,
                StreamClient.NDJSON,
                "X-Consul-Token: " + RunningApi.MANAGEMENT)) {
          if (stream.head.headers().containsValue("application/x-ndjson")) {
            stream.next("result");
            assertThat(path.getValue().findValue("text/event-stream")).as(target).isNotNull();
          } else if (Set.of(200, 404).contains(stream.head.status())
              && stream.head.headers().containsKey("x-consul-index")) {
            withoutStream.add(path.getKey());
          }
        }
      }
    }

    assertThat(withoutStream).as("reads that do not block").containsExactly("/v1/snapshot");
  }
}
