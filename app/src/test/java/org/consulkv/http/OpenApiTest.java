package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.Parameter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Keeps the description complete. `tests/interop/openapi/check` compares it with the recorded
/// scenarios.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class OpenApiTest {
  /// Routes that only report that an endpoint of Consul is missing here.
  private static final Pattern UNAVAILABLE =
      Pattern.compile(
          "\\w+ /v1/(acl/(clone/|create|destroy/|info/|list|update)|internal/(federation-states|ui/metrics-proxy/))|GET"
              + " /v1/operator/raft/transfer-leader");

  /// The parameters that follow from the properties of a route.
  private static final Set<String> COMMON =
      Set.of(
          "dc",
          "hash",
          "index",
          "wait",
          "stale",
          "max_stale",
          "consistent",
          "leader",
          "cached",
          "pretty");

  /// The packages that handle the requests of all routes, and contain no endpoint.
  private static final Set<String> SHARED_STAGES = Set.of("http", "route", "read", "forward");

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

    assertThat(missing).as("methods without Route.describe").isEmpty();
    assertThat(paths.findValuesAsString("operationId")).isNotEmpty().doesNotHaveDuplicates();
  }

  @Test
  void endpointsReadParametersByTheirConstants() throws IOException {
    Set<String> names = new TreeSet<>();
    sources()
        .forEach((file, source) -> {
          if (!SHARED_STAGES.contains(file.getName(file.getNameCount() - 2).toString())) {
            names.addAll(
                find("query(?:\\(\\))?\\s*\\.(?:has|first|value|all)\\(\"([^\"]+)\"", source));
          }
        });

    assertThat(names).as("parameters that are read by name").isEmpty();
  }

  @Test
  void aFileWithRoutesReadsOnlyTheParametersThatTheyTake() throws IOException {
    String constant = "\\bParameter\\.([A-Z_]+)\\b";
    Set<String> undeclared = new TreeSet<>();
    sources()
        .forEach((file, source) -> {
          if (source.contains(".describe(") && source.contains("addTo(Routes")) {
            Set<String> used = find(constant, source);
            for (String list : find("(?:\\.takes\\(|Parameter\\[] \\w+ =)([^);]*)", source)) {
              used.removeAll(find(constant, list));
            }
            used.removeIf(name -> COMMON.contains(Parameter.valueOf(name).key()));
            used.forEach(name -> undeclared.add(file.getFileName() + " " + name));
          }
        });

    assertThat(undeclared).as("parameters without Route.takes").isEmpty();
  }

  @Test
  void everyParameterIsTakenByARoute() {
    assertThat(paths.findValuesAsString("description"))
        .containsAll(Stream.of(Parameter.values()).map(Parameter::description).toList());
  }

  private static Map<Path, String> sources() throws IOException {
    Map<Path, String> sources = new HashMap<>();
    for (Path folder : List.of(Path.of("../api/http"), Path.of("../extensions"))) {
      try (Stream<Path> files = Files.walk(folder)) {
        for (Path file :
            files
                .filter(it -> it.toString().matches(".*/src/main/java/.*/(http|routes)/.*java"))
                .toList()) {
          sources.put(file, Files.readString(file));
        }
      }
    }
    return sources;
  }

  /// The first group of each match.
  private static Set<String> find(String pattern, String text) {
    return Pattern.compile(pattern)
        .matcher(text)
        .results()
        .map(match -> match.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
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
            stream.next(target.equals("/v1/activity") ? "activity" : "result");
            assertThat(path.getValue().findValue("text/event-stream")).as(target).isNotNull();
          } else if (Set.of(200, 404).contains(stream.head.status())
              && stream.head.headers().containsKey("x-consul-index")) {
            withoutStream.add(path.getKey());
          }
        }
      }
    }

    assertThat(withoutStream)
        .as("reads that do not block")
        .containsExactly("/v1/health/outages", "/v1/kv-locks/{key}", "/v1/snapshot");
  }
}
