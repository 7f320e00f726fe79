package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Agentless instances and the sessions of their node in snapshots of both formats.
@Timeout(120)
@ProcessTier
class AgentlessSnapshotTest {
  /// A name of 127.0.0.1 that only the resolver recognizes, so each probe fails without a packet.
  private static final String PROBE =
      """
      'HTTP':'http://2130706433:9/','Header':{'Authorization':['hunter2']},'Interval':'1s',
      'FailuresBeforeCritical':3,'FailuresBeforeWarning':3\
      """;

  @TempDir Path folder;

  private static String put(TestAgent agent, String path, String body) {
    String answer = agent.put("/v1/" + path, body.replace('\'', '"'));
    assertThat(answer).startsWith("200");
    return answer.substring(3);
  }

  private static JsonNode get(TestAgent agent, String path) {
    try {
      return JsonReader.read(
          agent.get("/v1/" + path).substring(3).getBytes(UTF_8), Integer.MAX_VALUE);
    } catch (JsonDecodeException e) {
      throw new AssertionError(path, e);
    }
  }

  private static void register(TestAgent agent, String name, String check) {
    agent.put("/v1/agent/service/deregister/" + name + "?agentless", "");
    put(
        agent,
        "agent/service/register?agentless",
        "{'Name':'%s','Address':'10.0.0.1','Check':{'Status':'passing',%s}}"
            .formatted(name, check));
  }

  /// Returns the session that holds the lock.
  private static String lock(TestAgent agent, String key, String session) {
    String id = ConsulCaller.json(put(agent, "session/create", session)).path("ID").asString();
    assertThat(put(agent, "kv/" + key + "?acquire=" + id, "value")).contains("true");
    return id;
  }

  private static String status(TestAgent agent, String service) {
    return get(agent, "health/checks/" + service).at("/0/Status").asString();
  }

  @Test
  void theLeaderRunsTheTimersAndProbesOfARestoredSnapshot() throws IOException {
    String file = folder.resolve("native.snap").toString();
    try (var source = new TestAgent("")) {
      source.awaitRegistered();
      register(source, "beating", "'TTL':'1h'");
      lock(source, "leader", "{'Node':'_agentless','ServiceChecks':[{'ID':'service:beating'}]}");
      // Repeated if a check fails before it is saved.
      Await.until(() -> {
        register(source, "silent", "'TTL':'2s'");
        register(source, "probed", PROBE);
        assertThat(source.consul("snapshot", "save", file)).startsWith("Saved");
        return !source.consul("snapshot", "decode", file).contains("\"critical\"");
      });
      assertThat(source.consul("snapshot", "decode", file))
          .contains(
              "\"Node\":\"_agentless\"", "service:probed", "3 definitions of agentless checks")
          .doesNotContain("hunter2", "rows of");
      assertThat(source.consul("snapshot", "inspect", file))
          .containsPattern("agentless-checks +3 ")
          .doesNotContain("hunter2");
    }

    try (var target = new TestAgent("")) {
      target.awaitRegistered();
      register(target, "replaced", "'TTL':'1h'");
      assertThat(target.consul("snapshot", "restore", file)).startsWith("Restored");

      Await.until(() -> status(target, "silent").equals("critical"));
      Await.until(() -> status(target, "probed").equals("critical"));
      assertThat(target.get("/v1/health/checks/probed")).contains("do not probe loopback");
      assertThat(target.put("/v1/agent/check/pass/service:replaced?agentless", ""))
          .startsWith("404");
      assertThat(status(target, "beating")).isEqualTo("passing");
      assertThat(get(target, "kv/leader").at("/0/Session").asString()).isNotEmpty();
      put(target, "agent/check/fail/service:beating?agentless", "");
      assertThat(get(target, "kv/leader").at("/0/Session").asString()).isEmpty();
    }
  }

  @Test
  void anExportForConsulOmitsTheVirtualNodeAndReportsThat() throws IOException {
    String file = folder.resolve("consul.snap").toString();
    try (var agent = new TestAgent("")) {
      agent.awaitRegistered();
      register(agent, "web", "'TTL':'1h'");
      put(
          agent,
          "catalog/register",
          "{'Node':'n','Address':'10.0.0.9','Service':{'Service':'web'}}");
      String session = lock(agent, "released", "{'Node':'_agentless','TTL':'1h'}");
      lock(agent, "deleted", "{'Node':'_agentless','TTL':'1h','Behavior':'delete'}");
      String kept = lock(agent, "kept", "{}");
      String query = "{'Session':'" + session + "','Service':{'Service':'web'}}";
      assertThat(agent.answer("POST", "/v1/query", query.replace('\'', '"'))).startsWith("200");
      long lockedIndex = get(agent, "kv/released").at("/0/ModifyIndex").asLong();

      assertThat(agent.consul("snapshot", "save", "-format=consul", file))
          .contains("1 agentless instances", "2 agentless sessions", "1 prepared queries");
      assertThat(agent.consul("snapshot", "decode", file))
          .doesNotContain("_agentless", "service:web", session)
          .containsPattern("\"Key\":\"deleted\".*\"Type\":\"Tombstone\"");

      assertThat(agent.consul("snapshot", "restore", file)).contains("Restored");
      assertThat(get(agent, "catalog/service/web").findValuesAsString("Node")).containsExactly("n");
      assertThat(get(agent, "kv/?recurse").findValuesAsString("Key"))
          .containsExactly("kept", "released");
      assertThat(get(agent, "kv/?recurse").findValuesAsString("Session")).containsExactly(kept);
      assertThat(get(agent, "kv/released").at("/0/ModifyIndex").asLong())
          .isGreaterThan(lockedIndex);
      register(agent, "web", "'TTL':'1h'");
    }
  }
}
