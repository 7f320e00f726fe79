package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Creates malformed variants of every write of the API. None of them may change anything.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MalformedWriteTest {
  private static final ObjectMapper JSON = new ObjectMapper();

  /// Fields that may also be numbers, such as durations.
  private static final Set<String> TEXTS_OR_NUMBERS = Set.of("TTL", "Interval");

  /// Maps whose keys are chosen by the user.
  private static final Set<String> MAPS = Set.of("Meta", "NodeMeta", "TaggedAddresses", "Header");

  private static final String ID = "8b2e5c7a-1111-2222-3333-444455557777";

  private final RunningApi api = new RunningApi();
  private final RawClient witness = connect();

  record Write(String method, String target, String body) {
    String request(String separator, String more) {
      return method
          + " "
          + target
          + more
          + " HTTP/1.1\r\nHost: x\r\n"
          + separator
          + "Content-Length: "
          + body.length()
          + "\r\n\r\n"
          + body;
    }

    Write withBody(String other) {
      return new Write(method, target, other);
    }

    boolean isJson() {
      return body.startsWith("{") || body.startsWith("[");
    }
  }

  static List<Write> writes() {
    return List.of(
        new Write("PUT", "/v1/kv/a", "v"),
        new Write("DELETE", "/v1/kv/seed", ""),
        new Write("DELETE", "/v1/kv/?recurse", ""),
        new Write(
            "PUT",
            "/v1/txn",
            """
            [{"KV":{"Verb":"set","Key":"t","Value":"dg==","Flags":1}},
             {"Node":{"Verb":"set","Node":{"ID":"%s","Node":"t","Address":"1.2.3.4","Meta":{"a":"b"}}}},
             {"Service":{"Verb":"set","Node":"t","Service":{"ID":"s","Service":"s","Port":1,
               "Tags":["x"],"Weights":{"Passing":1,"Warning":1}}}},
             {"Check":{"Verb":"set","Check":{"Node":"t","CheckID":"c","Name":"c","Status":"passing",
               "Definition":{"HTTP":"http://x","Interval":"1s","IntervalDuration":1}}}}]\
            """
                .formatted(ID)),
        new Write(
            "PUT", "/v1/session/create", "{\"Name\":\"x\",\"TTL\":\"10s\",\"NodeChecks\":[]}"),
        new Write(
            "PUT",
            "/v1/catalog/register",
            """
            {"Node":"r","Address":"1.2.3.4","TaggedAddresses":{"lan":"1.2.3.4"},"NodeMeta":{"a":"b"},
             "Service":{"Service":"w","Tags":["x"],"TaggedAddresses":{"lan":{"Address":"a","Port":1}}},
             "Checks":[{"CheckID":"c","Name":"c","Status":"passing"}]}\
            """),
        new Write("PUT", "/v1/catalog/deregister", "{\"Node\":\"node1\",\"CheckID\":\"x\"}"),
        new Write(
            "POST",
            "/v1/query",
            """
            {"Name":"q","Service":{"Service":"w","Failover":{"NearestN":1,"Datacenters":["dc2"]}},
             "DNS":{"TTL":"1s"}}\
            """),
        new Write(
            "PUT",
            "/v1/coordinate/update",
            "{\"Node\":\"node1\",\"Coord\":{\"Vec\":[0,0,0,0,0,0,0,0],\"Error\":1,\"Height\":1}}"),
        new Write(
            "PUT",
            "/v1/operator/autopilot/configuration",
            "{\"CleanupDeadServers\":true,\"UpgradeVersionTag\":\"\"}"),
        new Write(
            "PUT",
            "/v1/agent/service/register",
            """
            {"ID":"s1","Name":"s","Tags":["x"],"Meta":{"a":"b"},"Weights":{"Passing":1,"Warning":1},
             "TaggedAddresses":{"lan":{"Address":"a","Port":1}},
             "Checks":[{"CheckID":"sc","TTL":"9s"}]}\
            """),
        new Write(
            "PUT", "/v1/agent/check/register", "{\"ID\":\"c1\",\"Name\":\"c\",\"TTL\":\"9s\"}"),
        new Write("PUT", "/v1/agent/maintenance?enable=true", ""),
        new Write("PUT", "/v1/event/fire/e", "payload"));
  }

  private RawClient connect() {
    try {
      RawClient client = api.client();
      client.put("/v1/kv/seed", "value").answer();
      return client;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @AfterAll
  void close() throws IOException {
    witness.close();
    api.close();
  }

  private String state() throws IOException {
    return api.index()
        + witness.get("/v1/agent/services").answer().text()
        + witness.get("/v1/agent/checks").answer().text()
        + witness.get("/v1/event/list").answer().text();
  }

  private void refuses(String request, Integer... statuses) throws IOException {
    String before = state();
    try (RawClient client = api.client()) {
      Answer answer = client.send(request).answer();
      assertThat(answer.status()).as(request + "\n" + answer.text()).isIn((Object[]) statuses);
    }
    assertThat(state()).as("the state after %s", request).isEqualTo(before);
  }

  @ParameterizedTest
  @MethodSource("writes")
  void refusesAMalformedHead(Write write) throws IOException {
    String more = write.target().contains("?") ? "&" : "?";
    refuses(write.request("", more + "x=\1"), 400);
    refuses(write.request("", more + "x=\t"), 400);
    refuses(write.request("Host: y\r\n", ""), 400);
    refuses(write.request("", more + "x=%zz"), 500);
    refuses(write.request("", more + "x;y"), 500);
    if (write.target().startsWith("/v1/kv/")) {
      refuses(write.request("Cache-Control: max-age=x\r\n", ""), 400);
      refuses(write.request("Cache-Control: no-cache, stale-if-error=-1\r\n", ""), 400);
    }
  }

  static Stream<Write> jsonWrites() {
    return writes().stream().filter(Write::isJson);
  }

  @ParameterizedTest
  @MethodSource("jsonWrites")
  void refusesATruncatedBody(Write write) throws IOException {
    for (int end = 0; end < write.body().length(); end += 7) {
      if (end > 0 || !write.target().equals("/v1/session/create")) {
        refuses(write.withBody(write.body().substring(0, end)).request("", ""), 400);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("jsonWrites")
  void refusesUnknownFieldsAtEveryDepth(Write write) throws IOException {
    if (write.target().equals("/v1/session/create")) {
      return; // the only write that accepts unknown fields
    }
    for (Write broken : variants(write, MalformedWriteTest::withUnknownField)) {
      refuses(broken.request("", ""), 400);
    }
  }

  @ParameterizedTest
  @MethodSource("jsonWrites")
  void refusesValuesOfTheWrongType(Write write) throws IOException {
    for (Write broken : variants(write, MalformedWriteTest::withNumbersForTexts)) {
      refuses(broken.request("", ""), 400);
    }
  }

  /// An unpaired surrogate is replaced by U+FFFD, like malformed UTF-8.
  @ParameterizedTest
  @ValueSource(strings = {"\\ud800", "\\udc00", "\\udc00\\ud800", "a\\uD83Db", "\u00ff", "\u00c3"})
  void replacesUnpairedSurrogates(String text) throws IOException {
    String key = "half/" + text.length() + text.charAt(text.length() - 1);
    String body = "[{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + key + "/" + text + "\"}}]";
    assertThat(witness.put("/v1/txn", body).answer().status()).isEqualTo(200);
    String keys = witness.get("/v1/kv/half/?keys").answer().text();
    assertThat(keys).contains("\uFFFD").doesNotContain("?");
    assertThat(
            witness
                .send("DELETE /v1/kv/half/?recurse HTTP/1.1\r\nHost: x\r\n\r\n")
                .answer()
                .status())
        .isEqualTo(200);
  }

  @Test
  void refusesACheckOfAnotherNode() throws IOException {
    String body =
        "{\"Node\":\"n\",\"Address\":\"a\",\"Check\":{\"Node\":\"node1\",\"CheckID\":\"c\"}}";
    refuses(new Write("PUT", "/v1/catalog/register", body).request("", ""), 500);
  }

  @Test
  void acceptsEachWriteWithoutTheFault() throws IOException {
    try (RunningApi other = new RunningApi();
        RawClient client = other.client()) {
      client.put("/v1/kv/seed", "value").answer();
      for (Write write : writes()) {
        Answer answer = client.send(write.request("", "")).answer();
        assertThat(answer.status()).as(write + "\n" + answer.text()).isEqualTo(200);
      }
    }
  }

  private interface Breaker {
    /// Adds a malformed variant of the object for each field.
    void broken(ObjectNode object, Runnable addVariant);
  }

  /// All variants of the body with one malformed field.
  private static List<Write> variants(Write write, Breaker breaker) {
    List<Write> variants = new ArrayList<>();
    JsonNode body = JSON.readTree(write.body());
    visit(body, breaker, () -> variants.add(write.withBody(body.toString())));
    assertThat(variants).isNotEmpty();
    return variants;
  }

  private static void visit(JsonNode node, Breaker breaker, Runnable addVariant) {
    if (node instanceof ObjectNode object) {
      breaker.broken(object, addVariant);
      object
          .properties()
          .forEach(field -> {
            if (!MAPS.contains(field.getKey())) {
              visit(field.getValue(), breaker, addVariant);
            }
          });
    } else if (node instanceof ArrayNode list) {
      list.forEach(element -> visit(element, breaker, addVariant));
    }
  }

  private static void withUnknownField(ObjectNode object, Runnable addVariant) {
    object.put("Frob", 1);
    addVariant.run();
    object.remove("Frob");
  }

  private static void withNumbersForTexts(ObjectNode object, Runnable addVariant) {
    List<String> names = object.propertyStream().map(Map.Entry::getKey).toList();
    for (String name : names) {
      JsonNode value = object.get(name);
      if (value instanceof StringNode && !TEXTS_OR_NUMBERS.contains(name)) {
        object.put(name, 7);
        addVariant.run();
        object.set(name, value);
      }
    }
  }
}
