package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;
import static org.consulkv.http.StreamClient.NDJSON;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class PassingStreamTest {
  private final RunningApi api = RunningApi.secured();
  private final CheckedKeys keys = new CheckedKeys(api);

  @BeforeEach
  void fill() {
    keys.check("c", "passing", "");
    keys.put("p/a?check=n/c");
    keys.put("p/b?check=n/c");
    keys.put("p/plain");
  }

  @AfterEach
  void close() {
    api.close();
  }

  private StreamClient stream(String token, String after) throws IOException {
    String target = "/v1/kv/p/?recurse&passing&token=" + token + "&index=" + after;
    return new StreamClient(api.client(), target, NDJSON);
  }

  @Test
  void reportsAFailureAsDeletionsAndARecoveryAsWrites() throws IOException {
    try (StreamClient stream = stream(MANAGEMENT, "0")) {
      assertThat(stream.nextState()).containsExactly("p/a", "p/b", "p/plain");

      keys.check("c", "critical", "");
      JsonNode first = stream.next("delete");
      JsonNode last = stream.next("delete");
      assertThat(first.path("Key").asString()).isEqualTo("p/a");
      assertThat(first.path("Last").asBoolean()).isFalse();
      assertThat(first.path("ID").asString()).isEqualTo("0");
      assertThat(last.path("Last").asBoolean()).isTrue();
      assertThat(last.path("Index").asLong()).isEqualTo(api.index());

      keys.send("DELETE", "kv/p/a", "");
      keys.check("c", "passing", "");
      JsonNode recovered = stream.next("put");
      assertThat(recovered.path("Key").asString()).isEqualTo("p/b");
      assertThat(recovered.path("PrevIndex").asLong()).isZero();
    }
  }

  @Test
  void reportsTheIndexThatTheStreamHasOfEachChangedKey() throws IOException {
    try (StreamClient stream = stream(MANAGEMENT, "0")) {
      assertThat(stream.nextState()).hasSize(3);
      long written = api.index();

      keys.send("PUT", "kv/p/plain", "other");
      JsonNode put = stream.next("put");
      keys.send("DELETE", "kv/p/plain", "");

      assertThat(put.path("PrevIndex").asLong()).isEqualTo(written);
      assertThat(stream.next("delete").path("PrevIndex")).isEqualTo(put.path("ModifyIndex"));
    }
  }

  private String positionOf(String token) throws IOException {
    try (StreamClient stream = stream(token, "0")) {
      JsonNode event = stream.next();
      while (!event.path("Type").asString().equals("sync")) {
        event = stream.next();
      }
      return event.path("ID").asString();
    }
  }

  @Test
  void resumesWithWhatHasChanged() throws IOException {
    String position = positionOf(MANAGEMENT);
    try (StreamClient stream = stream(MANAGEMENT, position)) {
      stream.next("heartbeat");
    }
    keys.put("p/plain?check=n/missing");
    try (StreamClient stream = stream(MANAGEMENT, position)) {
      assertThat(stream.next("delete").path("Key").asString()).isEqualTo("p/plain");
    }
  }

  @Test
  void thePositionOfAnotherTokenRevealsNoKey() throws IOException {
    String position = positionOf(MANAGEMENT);
    try (StreamClient stream = stream(api.token("key \"p/b\" { policy = \"read\" }"), position)) {
      assertThat(stream.nextState()).containsExactly("p/b");
    }
  }

  @Test
  void aStreamOfResultsFollowsTheHealth() throws IOException {
    try (var stream =
        new StreamClient(api.client(), "/v1/kv/p/a?passing&token=" + MANAGEMENT, NDJSON)) {
      assertThat(stream.next("result").path("Status").asInt()).isEqualTo(200);
      keys.check("node", "warning", "");
      assertThat(stream.next("result").path("Status").asInt()).isEqualTo(404);
      keys.removeCheck("node");
      assertThat(stream.next("result").path("Status").asInt()).isEqualTo(200);
    }
  }

  @Test
  void followsThroughAClientAgent() throws IOException {
    try (var cluster = new ForwardingCluster()) {
      var remote = new CheckedKeys(cluster.leader);
      remote.put("p/a?check=n/c");
      try (var stream =
          new StreamClient(cluster.toClientAgent(), "/v1/kv/p/?recurse&passing", NDJSON)) {
        assertThat(stream.nextState()).isEmpty();
        remote.check("c", "passing", "");
        assertThat(stream.next("put").path("Key").asString()).isEqualTo("p/a");
      }
    }
  }
}
