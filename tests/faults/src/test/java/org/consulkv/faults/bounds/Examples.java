package org.consulkv.faults.bounds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.consulkv.faults.node.Credentials;
import tools.jackson.databind.JsonNode;

/// Builds at least one [Example] for each operation in the server's OpenAPI document, with the
/// table `examples.txt`, and creates the objects that they refer to.
final class Examples {
  private static final Map<String, String> USUAL_VALUES =
      Map.of(
          "key", "load/1",
          "node", "load-1",
          "service", "web",
          "state", "any",
          "gateway", "gateway");

  private static final Pattern OBJECT = Pattern.compile("\\$[a-zA-Z]{2,}");

  private final LoadedServer server;
  private final List<Line> lines = read();

  private record Line(List<String> words, String body) {}

  private Examples(LoadedServer server) {
    this.server = server;
  }

  static List<Example> of(LoadedServer server, JsonNode document) {
    createNamedObjects(server);
    var table = new Examples(server);
    List<Example> examples = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        String id = method.getValue().get("operationId").stringValue();
        List<Line> own =
            table.lines.stream().filter(it -> id.matches(it.words.getFirst())).toList();
        for (Line line : own.isEmpty() ? List.of(new Line(List.of(id), "")) : own) {
          examples.add(table.example(method.getKey(), path.getKey(), method.getValue(), line));
        }
      }
    }
    return examples;
  }

  private static void createNamedObjects(LoadedServer server) {
    for (String name : List.of("local", "local-check", "removed", "removed-check")) {
      // The check of "local" stays critical, so its health does not depend on other examples.
      String check = name.equals("removed") ? "" : ",\"Check\":{\"TTL\":\"1h\"}";
      server.put("/v1/agent/service/register", "{\"Name\":\"" + name + "\"" + check + "}");
    }
    for (String source : List.of("a", "removed")) {
      server.put(
          "/v1/connect/intentions/exact?destination=web&source=" + source,
          "{\"Action\":\"allow\"}");
    }
    server.put("/v1/kv/expiring?ttl=24h", "");
    server.put("/v1/kv/beating?check-ttl=24h", "");
    server.put(
        "/v1/config", "{\"Kind\":\"service-defaults\",\"Name\":\"http\",\"Protocol\":\"http\"}");
    server.put(
        "/v1/acl/auth-method",
        """
        {"Name":"jwt","Type":"jwt",
         "Config":{"JWKSURL":"http://127.0.0.1:1/","ClaimMappings":{"a":"a"}}}
        """);
  }

  private Example example(String method, String path, JsonNode operation, Line line) {
    Map<String, String> values = new LinkedHashMap<>();
    for (JsonNode parameter : operation.get("parameters")) {
      String name = parameter.get("name").stringValue();
      if (parameter.get("in").stringValue().equals("path")) {
        values.put(name, USUAL_VALUES.getOrDefault(name, ""));
      } else if (name.equals("wait")) {
        values.put(name, "1ms");
      }
    }
    Set<String> marks = new HashSet<>();
    for (String word : line.words.subList(1, line.words.size())) {
      String[] parts = word.split("=", 2);
      if (parts.length == 2) {
        values.put(parts[0], withObjects(parts[1]));
      } else {
        marks.add(word);
      }
    }
    boolean isJson = operation.at("/requestBody/content").has("application/json");
    String body = line.body.isEmpty() && isJson ? "{}" : withObjects(line.body);
    return new Example(method.toUpperCase(Locale.ROOT), path, operation, values, marks, body);
  }

  private String withObjects(String text) {
    return OBJECT.matcher(text).replaceAll(name -> create(name.group()));
  }

  private String create(String name) {
    Line line = lines.stream().filter(it -> it.words.contains(name)).findFirst().orElseThrow();
    String path = line.words.get(1);
    String method = path.matches(".*/(query|intentions)") ? "POST" : "PUT";
    Request.Response response =
        new Request(method, path, Example.numbered(line.body))
            .send(server.httpPort(), Credentials.TOKEN);
    assertThat(response.status()).as(name + ": " + response.text()).isEqualTo(200);
    return LoadedServer.parse(response.text()).get(line.words.get(2)).stringValue();
  }

  private static List<Line> read() {
    try (InputStream in =
        Objects.requireNonNull(Examples.class.getResourceAsStream("examples.txt"))) {
      return new String(in.readAllBytes(), UTF_8)
          .replace("\n  ", "")
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" -- ", 2))
          .map(
              parts -> new Line(List.of(parts[0].split(" ", -1)), parts.length > 1 ? parts[1] : ""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
