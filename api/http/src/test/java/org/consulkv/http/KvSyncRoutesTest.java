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
      assertThat(agents.abroad.store.keys()).isEqualTo(1000);
      assertThat(client.put("/v1/kv-sync/q/", body).answer().text())
          .contains("does not start with the prefix");
    }
  }
}
