package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.http.RunningApi.MANAGEMENT;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

@Timeout(60)
class KvSyncRoutesTest {
  private static final String BODY =
      "{\"Set\":[{\"Key\":\"p/a\",\"Value\":\"eA==\",\"Flags\":7}],\"Delete\":[\"p/b\"]}";

  @Test
  void comparesWithTheIndexOfTheListAndKeepsTheMessage() {
    try (RunningApi api = RunningApi.secured()) {
      var retention = new HistoryRetention(Duration.ofDays(1), 10, 1 << 20);
      api.server.writes().propose(new HistoryCommand.Configure(retention, 1)).join();
      api.send(MANAGEMENT, "PUT", "/v1/kv/p/b", "");
      long listed = api.index();
      api.send(MANAGEMENT, "PUT", "/v1/kv/other", "");
      String target = "/v1/kv-sync/p/?message=commit+1&cas=" + listed;

      assertThat(api.send(MANAGEMENT, "PUT", target, BODY).text())
          .isEqualToIgnoringWhitespace(
              "{\"Index\":" + api.index() + ",\"Written\":1,\"Deleted\":1}");
      assertThat(api.send(MANAGEMENT, "PUT", target, BODY).status()).isEqualTo(409);
      assertThat(api.send(MANAGEMENT, "GET", "/v1/kv-history/p/a", "").text())
          .containsIgnoringWhitespaces("\"Message\":\"commit 1\"", "\"Flags\":7");
      assertThat(api.send(MANAGEMENT, "GET", "/v1/kv-history/p/?recurse&limit=1", "").text())
          .containsIgnoringWhitespaces("\"Message\":\"commit 1\"");
      for (String query :
          new String[] {
            "cas=", "cas=x", "ttl=1s", "check=db", "no-checks", "message=" + "m".repeat(1025)
          }) {
        assertThat(api.send(MANAGEMENT, "PUT", "/v1/kv-sync/p/?" + query, BODY).status())
            .isEqualTo(400);
      }
    }
  }

  @Test
  void needsWriteOnEveryKeyThatItNames() {
    try (RunningApi api = RunningApi.secured()) {
      String a = "key \"p/a\" { policy = \"write\" }\n";
      String b = "key \"p/b\" { policy = \"write\" }\n";
      assertThat(api.send(api.token(a), "PUT", "/v1/kv-sync/p/", BODY).status()).isEqualTo(403);
      assertThat(api.send(api.token(b), "PUT", "/v1/kv-sync/p/", BODY).status()).isEqualTo(403);
      assertThat(api.store.keys()).isZero();
      assertThat(api.send(api.token(a + b), "PUT", "/v1/kv-sync/p/", BODY).status()).isEqualTo(200);
    }
  }

  @Test
  void forwardsABodyThatIsLargerThanACommand() throws IOException {
    String body =
        IntStream.range(0, 1000)
            .mapToObj(i -> "{\"Key\":\"p/" + i + "\",\"Value\":\"" + "AAAA".repeat(1000) + "\"}")
            .collect(Collectors.joining(",", "{\"Set\":[", "]}"));
    try (var agents = new ForwardingCluster();
        RawClient client = agents.toClientAgent()) {
      Answer answer = client.put("/v1/kv-sync/p/?cas=0", body).answer();
      assertThat(answer.text()).containsIgnoringWhitespaces("\"Written\":1000");
      assertThat(agents.leader.store.keys()).isEqualTo(1000);
      assertThat(client.put("/v1/kv-sync/p/?cas=0", BODY).answer().status()).isEqualTo(409);
      assertThat(client.put("/v1/kv-sync/p/?dc=dc2", body).answer().status()).isEqualTo(200);
      assertThat(agents.otherDatacenter.store.keys()).isEqualTo(1000);
      assertThat(client.put("/v1/kv-sync/q/", body).answer().text())
          .contains("does not start with the prefix");
    }
  }

  @Test
  void watchersSeeTenThousandKeysAtOnce() throws IOException {
    int count = 10_000;
    String body =
        IntStream.range(0, count)
            .mapToObj(i -> "{\"Key\":\"p/" + i + "\",\"Value\":\"" + "AAAA".repeat(25) + "\"}")
            .collect(Collectors.joining(",", "{\"Delete\":[\"p/old\"],\"Set\":[", "]}"));
    try (var agents = new ForwardingCluster();
        RawClient writer = agents.toClientAgent();
        RawClient blocking = agents.toClientAgent()) {
      writer.put("/v1/kv/p/old", "").answer();
      long before = agents.leader.index();
      try (var changes = stream(agents, "recurse");
          var passing = stream(agents, "recurse&passing");
          var results = stream(agents, "keys")) {
        assertThat(changes.nextState()).containsExactly("p/old");
        assertThat(passing.nextState()).containsExactly("p/old");
        assertThat(results.next("result").path("Result")).hasSize(1);
        blocking.get("/v1/kv/p/?recurse&index=" + before);

        String synced = writer.put("/v1/kv-sync/p/?cas=" + before, body).answer().text();
        long index = StreamClient.JSON.readTree(synced).path("Index").asLong();
        assertThat(index).as("parts were staged").isGreaterThan(before + 2);
        Answer list = blocking.answer();
        assertThat(list.header("X-Consul-Index")).isEqualTo(Long.toString(index));
        assertThat(StreamClient.JSON.readTree(list.text()).size()).isEqualTo(count);
        assertThat(results.next("result").path("Result").size()).isEqualTo(count);
        assertOneGroup(changes, count + 1, index);
        assertOneGroup(passing, count + 1, index);
      }
    }
  }

  private static StreamClient stream(ForwardingCluster agents, String query) throws IOException {
    return new StreamClient(
        agents.toClientAgent(), "/v1/kv/p/?wait=5m&" + query, StreamClient.NDJSON);
  }

  private static void assertOneGroup(StreamClient stream, int size, long index) throws IOException {
    for (int position = 0; position < size; position++) {
      JsonNode event = stream.next();
      assertThat(event.path("Index").asLong()).isEqualTo(index);
      assertThat(event.path("Position").asInt(-1)).isEqualTo(position);
      assertThat(event.path("Last").asBoolean()).isEqualTo(position == size - 1);
    }
  }
}
