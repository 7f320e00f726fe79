package org.consulkv.faults.fuzz;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The requests and DNS queries of the recorded scenarios in `tests/conformance/`. They cover every
/// route, with bodies of every form.
///
/// @param requests of the HTTP API
/// @param questions of DNS
record Corpus(List<Request> requests, List<Question> questions) {
  private static final Path SCENARIOS = Path.of("..", "conformance", "scenarios");

  /// Excludes requests that stop the node, call other hosts, wait, stream without end, or change
  /// the state later.
  private static final Pattern EXCLUDED =
      Pattern.compile(
          "(?i)^/v1/agent/(leave|monitor|metrics/stream|join)|^/debug|[?&](index|hash|wait)="
              + "|\"(Interval|TTL|CheckInterval|CheckTTL)\"");

  /// A placeholder for a value from an earlier response.
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{[^}]*}");

  /// An HTTP API request. `${…}` is a placeholder for an existing id.
  ///
  /// @param headers without line ends
  record Request(String method, String target, List<String> headers, String body) {
    Request with(String id) {
      return new Request(method, replaceVariables(target, id), headers, replaceVariables(body, id));
    }

    private static String replaceVariables(String text, String id) {
      return VARIABLE.matcher(text).replaceAll(id);
    }
  }

  /// A question of DNS.
  ///
  /// @param type as `SRV`
  record Question(String name, String type) {}

  static Corpus read() {
    List<Request> requests = new ArrayList<>();
    List<Question> questions = new ArrayList<>();
    try (Stream<Path> files = Files.walk(SCENARIOS)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".json")).sorted().toList()) {
        for (JsonNode step : new ObjectMapper().readTree(file.toFile()).path("steps")) {
          request(step.path("http")).ifPresent(requests::add);
          if (step.has("dns")) {
            JsonNode dns = step.path("dns");
            questions.add(
                new Question(dns.path("name").asString(), dns.path("type").asString("A")));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the recorded scenarios", e);
    }
    return new Corpus(List.copyOf(requests), List.copyOf(questions));
  }

  private static Optional<Request> request(JsonNode http) {
    if (!http.has("path") || http.has("body_repeat") || http.has("body_from")) {
      return Optional.empty();
    }
    List<String> headers = new ArrayList<>();
    http.path("headers")
        .properties()
        .forEach(header -> headers.add(header.getKey() + ": " + header.getValue().asString()));
    String target = http.path("path").asString();
    String body = body(http);
    return EXCLUDED.matcher(target + body).find()
        ? Optional.empty()
        : Optional.of(new Request(http.path("method").asString(), target, headers, body));
  }

  private static String body(JsonNode http) {
    if (http.has("body_base64")) {
      byte[] decoded = Base64.getDecoder().decode(http.path("body_base64").asString());
      return Bytes.owning(decoded).toUtf8();
    }
    return http.has("json") ? http.path("json").toString() : http.path("body").asString("");
  }
}
