package org.consulkv.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.KvOperation;
import org.consulkv.differential.Probe.Report;
import org.consulkv.differential.Stack.Application;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// An agent, and the applications that run against it.
///
/// Threading: confined to the thread of its test.
final class Testbed {
  private static final int TRANSACTION_LIMIT = 64;
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Pattern CHECKED_URL = Pattern.compile("https?://[^/]+/[\\w/-]*");

  private final TestConsul consul;
  private final ConsulClient client;
  private final Path directory;

  Testbed(TestConsul consul, Path directory) {
    this.consul = consul;
    this.directory = directory;
    client = consul.client();
  }

  Application start(Stack stack, Launch launch) throws IOException {
    return stack.start(launch, consul.address(), directory);
  }

  /// Starts an application, and returns all its values.
  Map<String, String> values(Stack stack, Launch launch) throws IOException {
    try (Application application = start(stack, launch)) {
      return values(application);
    }
  }

  static Map<String, String> values(Application application) {
    Map<String, String> values = new TreeMap<>(application.report(Report.BEANS));
    values.putAll(application.report(Report.ENVIRONMENT));
    return values;
  }

  /// Replaces all keys, in as few transactions as possible.
  void write(Map<String, String> keys) {
    List<KvOperation> operations = new ArrayList<>();
    client.kv().keys("").stream()
        .filter(key -> !keys.containsKey(key))
        .forEach(key -> operations.add(KvOperation.delete(key)));
    keys.forEach((key, value) -> operations.add(KvOperation.put(key, value)));
    for (int from = 0; from < operations.size(); from += TRANSACTION_LIMIT) {
      int to = Math.min(operations.size(), from + TRANSACTION_LIMIT);
      assertThat(client.kv().transaction(operations.subList(from, to)).failures()).isEmpty();
    }
  }

  /// Registers an instance of the service that the probe looks up.
  ///
  /// @param status that of its check, which lasts longer than the test
  void addInstance(int number, String status, List<String> tags, Map<String, String> meta)
      throws IOException {
    Map<String, Object> definition =
        Map.of(
            "Name",
            Probe.CALLED_SERVICE,
            "ID",
            Probe.CALLED_SERVICE + "-" + number,
            "Address",
            number % 3 == 0 ? "" : "10.0.0." + number,
            "Port",
            9000 + number,
            "Tags",
            tags,
            "Meta",
            meta,
            "Check",
            Map.of("TTL", "1h", "Status", status));
    client.request("PUT", "/v1/agent/service/register", JSON.writeValueAsString(definition));
    Await.until(() -> get("/v1/health/checks/" + Probe.CALLED_SERVICE).size() == number);
  }

  /// Waits until the only running application has registered, and describes its services. The ports
  /// of its web servers are random, so they appear as `SERVER` and `MANAGEMENT`.
  ///
  /// @param withCheck whether to wait for the first result of an HTTP check, which has its URL
  Map<String, String> registration(Application application, boolean withCheck) {
    Await.until(() -> !ownEntries("services", "Service").isEmpty());
    Map<String, String> values = new TreeMap<>();
    for (JsonNode service : ownEntries("services", "Service")) {
      String name = service.path("Service").asString();
      for (String field : List.of("ID", "Address", "Port", "EnableTagOverride")) {
        values.put(name + " " + field, service.path(field).asString());
      }
      values.put(name + " Tags", service.path("Tags").valueStream().toList().toString());
      service
          .path("Meta")
          .forEachEntry((key, value) -> values.put(name + " Meta." + key, value.asString()));
    }
    if (withCheck) {
      Await.until(
          Duration.ofMinutes(1),
          () -> checkedUrl().isPresent(),
          () -> "no HTTP check has run: " + ownEntries("checks", "ServiceName"));
      values.put("check", checkedUrl().orElseThrow());
    }
    application
        .report(Report.PORTS)
        .forEach((server, port) ->
            values.replaceAll((_, value) -> value.replace(port, server.toUpperCase(Locale.ROOT))));
    return values;
  }

  /// Returns the types of the running application's checks, such as `http`.
  List<String> checkTypes() {
    return ownEntries("checks", "ServiceName").stream()
        .map(check -> check.path("Type").asString())
        .toList();
  }

  private Optional<String> checkedUrl() {
    return ownEntries("checks", "ServiceName").stream()
        .filter(check -> !check.path("ServiceName").asString().endsWith("-management"))
        .flatMap(check -> CHECKED_URL.matcher(check.path("Output").asString()).results())
        .map(MatchResult::group)
        .findFirst();
  }

  private List<JsonNode> ownEntries(String kind, String nameField) {
    return get("/v1/agent/" + kind)
        .valueStream()
        .filter(entry -> !entry.path(nameField).asString().equals(Probe.CALLED_SERVICE))
        .toList();
  }

  private JsonNode get(String path) {
    return JSON.readTree(client.request("GET", path, ""));
  }

  /// Names the mismatches before the input, which is long.
  static void assertSame(Map<String, String> expected, Map<String, String> actual, String input) {
    List<String> mismatches = mismatches(expected, actual);
    assertThat(mismatches)
        .withFailMessage(() -> String.join("\n", mismatches) + "\nfor " + input)
        .isEmpty();
  }

  /// Returns a line for each name that has another value in the two reports.
  static List<String> mismatches(Map<String, String> expected, Map<String, String> actual) {
    return Stream.concat(expected.keySet().stream(), actual.keySet().stream())
        .distinct()
        .filter(name -> !Objects.equals(expected.get(name), actual.get(name)))
        .map(name ->
            name + ": expected <" + expected.get(name) + "> but was <" + actual.get(name) + ">")
        .toList();
  }
}
