package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;
import static org.consulkv.http.StreamClient.JSON;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.http.listener.RawClient;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/// Streams of the changes of a service.
@Timeout(60)
class ServiceStreamTest {
  private static final String WEB = "/v1/health/service/web?";

  private final RunningApi api = RunningApi.secured();

  @AfterEach
  void close() {
    api.close();
  }

  private static void write(RunningApi server, String path, String body) {
    RawClient.Answer answer =
        server.send(MANAGEMENT, "PUT", "/v1/" + path, body.replace('\'', '"'));
    assertThat(answer.status()).as(answer.text()).isEqualTo(200);
  }

  private static String instance(String node, String id, String tag, String status) {
    return """
    {'Node':'%s','Address':'10.0.0.1','NodeMeta':{'rack':'%3$s'},
     'Service':{'Service':'web','ID':'%2$s','Tags':['%3$s']},
     'Check':{'Name':'%2$s','ServiceID':'%2$s','Status':'%4$s'}}
    """
        .formatted(node, id, tag, status);
  }

  private void register(String node, String id, String tag, String status) {
    write(api, "catalog/register", instance(node, id, tag, status));
  }

  private StreamClient stream(String token, String parameters, String after) throws IOException {
    return new StreamClient(
        api.client(),
        WEB + "changes&token=" + token + "&" + parameters,
        NDJSON,
        "Last-Event-ID: " + after);
  }

  private static String name(JsonNode event) {
    return event.path("Node").asString() + "/" + event.path("ServiceID").asString();
  }

  /// @param events without heartbeats, each as its type and instance
  private record Group(List<String> events, String id) {}

  private static Group group(StreamClient stream) throws IOException {
    List<String> events = new ArrayList<>();
    while (true) {
      JsonNode event = stream.next();
      String type = event.path("Type").asString();
      if (!type.equals("heartbeat")) {
        events.add(event.has("Node") ? type + " " + name(event) : type);
        if (type.equals("sync") || event.path("Last").asBoolean()) {
          return new Group(events, event.path("ID").asString());
        }
        assertThat(event.path("ID").asString()).as("%s", event).isEqualTo("0");
      }
    }
  }

  private String position(String token, String parameters) throws IOException {
    try (StreamClient stream = stream(token, parameters, "0")) {
      return group(stream).id();
    }
  }

  @Test
  void sendsOnlyTheInstancesThatChangeAsTheyAreSpelled() throws IOException {
    register("Node-A", "Web1", "a", "passing");
    register("Node-A", "Web2", "a", "passing");
    register("b", "web3", "a", "passing");
    try (StreamClient stream = stream(MANAGEMENT, "", "0")) {
      assertThat(group(stream).events())
          .containsExactly("reset", "put b/web3", "put Node-A/Web1", "put Node-A/Web2", "sync");

      register("b", "web3", "a", "critical");
      JsonNode put = stream.next("put");
      assertThat(put.at("/Instance/Checks/0/Status").asString()).isEqualTo("critical");
      assertThat(put.path("Index").asLong()).isEqualTo(api.index());

      write(api, "catalog/deregister", "{'Node':'Node-A'}");
      assertThat(group(stream).events())
          .containsExactly("delete Node-A/Web1", "delete Node-A/Web2");
    }
  }

  @Test
  void resumesWithWhatItHasMissed() throws IOException {
    register("a", "web1", "a", "passing");
    register("b", "web2", "a", "passing");
    String position = position(MANAGEMENT, "passing");
    try (StreamClient stream = stream(MANAGEMENT, "passing", position)) {
      assertThat(stream.next().path("ID").asString()).isEqualTo(position);
    }

    register("a", "web1", "a", "warning");
    register("c", "web3", "a", "critical");
    register("d", "web4", "a", "passing");

    try (StreamClient stream = stream(MANAGEMENT, "passing", position)) {
      assertThat(group(stream).events()).containsExactly("delete a/web1", "put d/web4");
    }
  }

  @Test
  void resetsAPositionOfOtherParametersOrPermissionsAndAPlainIndex() throws IOException {
    register("a", "web1", "x", "passing");
    register("b", "web2", "y", "passing");
    String position = position(MANAGEMENT, "");
    String reader =
        api.token("service \"web\" { policy = \"read\" } node \"a\" { policy = \"read\" }");

    try (StreamClient tagged = stream(MANAGEMENT, "tag=x", position);
        StreamClient restricted = stream(reader, "", position);
        StreamClient plain = stream(MANAGEMENT, "tag=x", position.split("-", 2)[0])) {
      for (StreamClient stream : List.of(tagged, restricted, plain)) {
        assertThat(group(stream).events()).containsExactly("reset", "put a/web1", "sync");
      }
    }
  }

  @Test
  void endsAWaitThatBeginsAfterThePermissionsHaveChanged() throws IOException {
    register("a", "web1", "x", "passing");
    String poll = WEB + "changes&index=1&stream-after=" + position(MANAGEMENT, "");

    assertThat(api.send("", "GET", poll, "").text()).contains("reset").doesNotContain("web1");
  }

  @ParameterizedTest
  @CsvSource({
    "service/web?changes&near=a, ?near",
    "service/web?changes&details, ?details",
    "connect/web?changes, /v1/health/service"
  })
  void refusesWhatChangesCannotHave(String target, String reason) throws IOException {
    try (RawClient client = api.client()) {
      RawClient.Answer answer =
          client
              .send("GET /v1/health/" + target + " HTTP/1.1\r\nHost: a\r\n" + NDJSON + "\r\n\r\n")
              .answer();
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.text()).contains(reason);
    }
  }

  @Test
  void refusesChangesWithoutAStream() {
    assertThat(api.send(MANAGEMENT, "GET", WEB + "changes", "").text())
        .contains("send the header Accept");
  }

  @ParameterizedTest
  @CsvSource({"dc1", "dc2"})
  void followsThroughAnAgentThatForwards(String datacenter) throws IOException {
    try (var cluster = new ForwardingCluster();
        var stream =
            new StreamClient(
                cluster.toClientAgent(), WEB + "changes&cached&dc=" + datacenter, NDJSON)) {
      assertThat(group(stream).events()).containsExactly("reset", "sync");
      for (String id : List.of("web1", "web2")) {
        write(
            datacenter.equals("dc1") ? cluster.leader : cluster.otherDatacenter,
            "catalog/register",
            instance("a", id, "x", "passing"));
        assertThat(group(stream).events()).containsExactly("put a/" + id);
      }
    }
  }

  /// The client reads and reconnects at random times. Each event must change its copy.
  @SeededTest(runs = 12)
  void aCopyEqualsTheResultOfARead(Gen gen) throws IOException {
    String selection =
        gen.oneOf(
            List.of(
                "", "passing", "tag=x&passing", "node-meta=rack:x", "filter=y+in+Service.Tags"));
    Map<String, JsonNode> copy = new HashMap<>();
    String position = position(MANAGEMENT, selection);
    for (int connection = 0; connection < 5; connection++) {
      change(gen);
      try (StreamClient stream = stream(MANAGEMENT, selection, position)) {
        for (int round = 0; round < 5; round++) {
          change(gen);
          RawClient.Answer read = api.send(MANAGEMENT, "GET", WEB + selection, "");
          while (!position.startsWith(read.header("X-Consul-Index") + "-")) {
            position = apply(stream.next(), copy);
          }
          assertThat(copy.values()).containsExactlyInAnyOrderElementsOf(JSON.readTree(read.text()));
        }
      }
    }
  }

  private void change(Gen gen) {
    for (int i = 0; i < 3; i++) {
      String node = gen.oneOf(List.of("a", "B", "c"));
      String id = gen.oneOf(List.of("web1", "Web2"));
      if (!gen.onceIn(3)) {
        register(node, id, gen.oneOf(List.of("x", "y")), gen.oneOf(List.of("passing", "critical")));
      } else {
        register(node, id, "x", "passing");
        write(api, "catalog/deregister", "{'Node':'%s','ServiceID':'%s'}".formatted(node, id));
      }
    }
  }

  private static String apply(JsonNode event, Map<String, JsonNode> copy) {
    switch (event.path("Type").asString()) {
      case "put" ->
          assertThat(copy.put(name(event), event.path("Instance")))
              .isNotEqualTo(event.path("Instance"));
      case "delete" -> assertThat(copy.remove(name(event))).as("%s", event).isNotNull();
      default -> assertThat(event.path("Type").asString()).isEqualTo("heartbeat");
    }
    return event.path("ID").asString();
  }
}
