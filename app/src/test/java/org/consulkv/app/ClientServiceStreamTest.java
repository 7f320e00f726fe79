package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Streams of the changes of a service that a client agent serves from its view.
@Timeout(60)
@ProcessTier
class ClientServiceStreamTest {
  private static final String ROOT = "test-management-token";
  private static final String READER = "00000000-0000-4000-8000-000000000001";
  private static final String ACL =
      "acl { enabled = true, default_policy = \"deny\", tokens { %s } }\n";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<Response> responses = new ArrayList<>();
  private TestAgent server;
  private TestAgent client;

  @BeforeEach
  void start() throws IOException {
    server =
        new TestAgent(
            ACL.formatted("initial_management = \"" + ROOT + "\"")
                + "health_thresholds { services { web = \"50%\" } }");
    client =
        new TestAgent(
            ACL.formatted("")
                + "node_name = \"client\" server = false retry_join = [\"127.0.0.1:%d\"]"
                    .formatted(server.lanPort));
    Await.until(() -> client.get("/v1/acl/token/self?token=" + ROOT).startsWith("200"));
    register("a", "passing");
    register("b", "passing");
  }

  @AfterEach
  void stop() throws IOException {
    responses.forEach(Response::close);
    client.close();
    server.close();
  }

  private String put(String path, String body) {
    String answer = server.put("/v1/" + path + "?token=" + ROOT, body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return answer.substring("200 ".length());
  }

  private void register(String node, String status) {
    put(
        "catalog/register",
        """
        {'Node':'%s','Address':'10.0.0.1','Service':{'Service':'web','Tags':['%1$s']},
         'Check':{'Name':'alive','ServiceID':'web','Status':'%s'}}
        """
            .formatted(node, status));
  }

  private final class Events {
    private final BufferedReader lines;
    private String lastId;

    Events(TestAgent agent, String token, String parameters, String after) {
      this(
          agent, "/v1/health/service/web?changes&wait=5m&token=" + token + "&" + parameters, after);
    }

    Events(TestAgent agent, String target, String after) {
      Response response =
          agent
              .client()
              .get(target)
              .header("Accept", "application/x-ndjson")
              .header("Last-Event-ID", after)
              .send();
      responses.add(response);
      lines = new BufferedReader(new InputStreamReader(response.body(), UTF_8));
      lastId = after;
    }

    JsonNode next() throws IOException {
      JsonNode event = JSON.readTree(lines.readLine());
      lastId = event.path("ID").asString();
      return event;
    }

    /// The types and nodes of the next events that belong together, without heartbeats.
    String group() throws IOException {
      List<String> events = new ArrayList<>();
      do {
        JsonNode event = next();
        if (!event.path("Type").asString().equals("heartbeat")) {
          events.add((event.path("Type").asString() + " " + event.path("Node").asString()).strip());
        }
      } while (events.isEmpty() || lastId.equals("0"));
      return String.join(", ", events);
    }
  }

  @Test
  void streamsWithDifferentSelectionsShareOneSubscription() throws IOException {
    var passing = new Events(client, ROOT, "passing", "0");
    var tagged = new Events(client, ROOT, "tag=b", "0");
    assertThat(passing.group()).isEqualTo("reset, put a, put b, sync");
    assertThat(tagged.group()).isEqualTo("reset, put b, sync");

    register("a", "critical");
    assertThat(passing.group()).isEqualTo("delete a");
    put("catalog/deregister", "{'Node':'a'}");
    register("b", "warning");

    assertThat(tagged.group()).isEqualTo("put b");
    assertThat(client.agent.views().size()).isOne();
  }

  @Test
  void forwardsTheChangesOfKeysWhichAViewWouldMerge() throws IOException {
    var keys = new Events(client, "/v1/kv/app/?recurse&token=" + ROOT, "0");
    assertThat(keys.group()).isEqualTo("reset, sync");

    put("kv/app/a", "1");
    put("kv/app/a", "2");

    assertThat(List.of(keys.group(), keys.group())).containsExactly("put", "put");
    assertThat(client.agent.views().size()).isZero();
  }

  @Test
  void continuesOnAnotherAgent() throws IOException {
    var first = new Events(server, ROOT, "passing", "0");
    first.group();

    var second = new Events(client, ROOT, "passing", first.lastId);
    assertThat(second.next().path("Type").asString()).isEqualTo("heartbeat");
    register("c", "passing");

    assertThat(second.group()).isEqualTo("put c");
    assertThat(first.group()).isEqualTo("put c");
    assertThat(second.lastId).isEqualTo(first.lastId);
  }

  @Test
  void followsTheVerdictOfTheThreshold() throws IOException {
    register("a", "critical");
    List<Events> streams =
        List.of(new Events(server, ROOT, "passing", "0"), new Events(client, ROOT, "passing", "0"));
    expect(streams, "reset, put b, sync");

    register("b", "critical");
    expect(streams, "reset, put a, put b, threshold, sync");

    register("a", "passing");
    expect(streams, "reset, put a, sync");
  }

  private static void expect(List<Events> streams, String group) throws IOException {
    for (Events stream : streams) {
      assertThat(stream.group()).isEqualTo(group);
    }
  }

  @Test
  void resetsAfterARestore(@TempDir Path folder) throws IOException {
    String file = folder.resolve("saved.snap").toString();
    assertThat(server.consul("snapshot", "save", "-token", ROOT, file)).startsWith("Saved");
    register("c", "passing");
    List<Events> streams =
        List.of(new Events(server, ROOT, "", "0"), new Events(client, ROOT, "", "0"));
    expect(streams, "reset, put a, put b, put c, sync");

    assertThat(server.consul("snapshot", "restore", "-token", ROOT, file)).startsWith("Restored");

    expect(streams, "reset, put a, put b, sync");
  }

  private static String policy(String node) {
    return "{'Name':'reader','Rules':'service \\'web\\' { policy = \\'read\\' } node \\'%s\\' { policy = \\'read\\' }'}"
        .formatted(node);
  }

  @Test
  void resetsWhenThePermissionsChangeAndEndsWithTheToken() throws IOException {
    String policy = JSON.readTree(put("acl/policy", policy("a"))).path("ID").asString();
    String token = put("acl/token", "{'SecretID':'" + READER + "','Policies':[{'Name':'reader'}]}");
    List<Events> streams =
        List.of(new Events(server, READER, "", "0"), new Events(client, READER, "", "0"));
    expect(streams, "reset, put a, sync");
    String poll =
        "/v1/health/service/web?changes&index=1&token="
            + READER
            + "&stream-after="
            + streams.getLast().lastId;

    put("acl/policy/" + policy, policy("b"));
    expect(streams, "reset, put b, sync");
    assertThat(client.get(poll)).as("a wait that begins after the change").contains("reset");

    String accessor = JSON.readTree(token).path("AccessorID").asString();
    server.answer("DELETE", "/v1/acl/token/" + accessor + "?token=" + ROOT, "");
    expect(streams, "error");
  }
}
