package org.consulkv.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@ProcessTier
class SemaphoreTest {
  private static final String FLAGS = "16210313421097356768";
  private static final String LIST = "GET /v1/kv/pool/?consistent=&recurse=";
  private static final String WATCH = "GET /v1/kv/pool/?consistent=&index=9&recurse=&wait=1000ms";
  private static final String CONTEND = "PUT /v1/kv/pool/s1?acquire=s1&flags=" + FLAGS;
  private static final String PROBE = "PUT /v1/kv/pool/s2?acquire=s1&flags=" + FLAGS;
  private static final String TXN = "PUT /v1/txn";
  private static final String ENTER = TXN + "?details=";
  private static final String ENTERED = "{\"Results\":[{\"KV\":{\"Fence\":77}}]}";
  private static final String INDEX = "X-Consul-Index: 9";

  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @BeforeEach
  void prepare() {
    shell.with("PATH", System.getenv("PATH"));
    agent
        .on("PUT /v1/session/create", 200, "{\"ID\":\"s1\"}")
        .on("PUT /v1/session/destroy/s1", 200, "true")
        .on(CONTEND, 200, "true")
        .on("DELETE /v1/kv/pool/s1", 200, "true");
  }

  @AfterEach
  void close() {
    agent.close();
  }

  private static String pair(String key, String session, String value) {
    String base64 = Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8));
    return "{\"Key\":\"pool/%s\",\"Flags\":%s,\"Session\":\"%s\",\"Value\":\"%s\",\"ModifyIndex\":7}"
        .formatted(key, FLAGS, session, base64);
  }

  private static String contender(String session) {
    return pair(session, session, "");
  }

  private static String list(String... pairs) {
    return "[" + String.join(",", pairs) + "]";
  }

  /// The part of a transaction that sets the list.
  private static String write(String content) {
    String base64 = Base64.getEncoder().encodeToString(content.getBytes(StandardCharsets.UTF_8));
    return "\"Key\":\"pool/.lock\",\"Flags\":" + FLAGS + ",\"Value\":\"" + base64;
  }

  @Test
  void runsTheProgramIfTheSemaphoreIsFree() {
    String mine = pair(".lock", "", "{\"Limit\":2,\"Holders\":{\"s1\":true}}");
    agent
        .on(LIST, 404, "", INDEX)
        .on(ENTER, 200, ENTERED)
        .on(TXN, 200, "{}")
        .on(LIST, 200, list(mine, contender("s1")), INDEX)
        .on(WATCH, 200, list(mine, contender("s1")), INDEX);
    assertThat(shell.run("lock", "-n=2", "pool", "test $CONSUL_LOCK_FENCE = 77")).isZero();
    assertThat(String.join("\n", agent.requests()))
        .containsSubsequence(
            CONTEND,
            "check-not-exists",
            write("{\"Limit\":2,\"Holders\":{\"s1\":true}}"),
            "{\"Verb\":\"delete\",\"Key\":\"pool/.lock\"}",
            "DELETE /v1/kv/pool/s1",
            "PUT /v1/session/destroy/s1");
  }

  @Test
  void replacesAHolderThatLostItsSession() {
    String others = pair(".lock", "", "{\"Limit\":2,\"Holders\":{\"s2\":true,\"s3\":true}}");
    String mine = pair(".lock", "", "{\"Limit\":2,\"Holders\":{\"s3\":true,\"s1\":true}}");
    agent
        .on(LIST, 200, list(others, pair("s2", "", ""), contender("s3"), contender("s1")), INDEX)
        .on(PROBE, 200, "true")
        .on("DELETE /v1/kv/pool/s2", 200, "true")
        .on(ENTER, 200, ENTERED)
        .on(TXN, 200, "{}")
        .on(LIST, 200, list(mine, contender("s3"), contender("s1")), INDEX)
        .on(WATCH, 200, list(mine, contender("s3"), contender("s1")), INDEX);
    assertThat(shell.run("lock", "-n=2", "pool", "true")).isZero();
    assertThat(String.join("\n", agent.requests()))
        .containsSubsequence(
            "\"check-index\",\"Key\":\"pool/.lock\",\"Index\":7",
            write("{\"Limit\":2,\"Holders\":{\"s3\":true,\"s1\":true}}"),
            "\"check-index\",\"Key\":\"pool/.lock\",\"Index\":7",
            write("{\"Limit\":2,\"Holders\":{\"s3\":true}}"));
  }

  @Test
  void leavesALostHolderItsPlaceDuringTheLockDelay() {
    String others = pair(".lock", "", "{\"Limit\":2,\"Holders\":{\"s2\":true,\"s3\":true}}");
    agent
        .on(LIST, 200, list(others, contender("s3"), contender("s1")), INDEX)
        .on(PROBE, 200, "false");
    assertThat(shell.run("lock", "-n=2", "-try=200ms", "pool", "true")).isEqualTo(1);
    assertThat(agent.requests()).noneMatch(request -> request.startsWith(TXN));
  }

  @Test
  void explainsThatOnlyTheListIsDenied() {
    agent
        .on(LIST, 404, "", INDEX)
        .on(ENTER, 409, "{\"Errors\":[{\"OpIndex\":1,\"What\":\"Permission denied\"}]}");
    assertThat(shell.run("lock", "-token=t", "-n=2", "pool", "true")).isEqualTo(1);
    assertThat(shell.err()).contains("cannot write pool/.lock", "consul acl token read -self");
  }

  @Test
  void acceptsAListOfHolders() {
    String others = pair(".lock", "", "{\"Limit\":2,\"Holders\":[\"s2\",\"s3\"]}");
    agent.on(LIST, 200, list(others, contender("s2"), contender("s3"), contender("s1")), INDEX);
    assertThat(shell.run("lock", "-n=2", "-try=20ms", "pool", "true")).isEqualTo(1);
  }

  @Test
  void refusesALimitThatDiffersFromTheStoredOne() {
    String others = pair(".lock", "", "{\"Limit\":5,\"Holders\":{\"s2\":true}}");
    agent.on(LIST, 200, list(others, contender("s2"), contender("s1")), INDEX);
    assertThat(shell.run("lock", "-n=2", "pool", "true")).isEqualTo(1);
    assertThat(shell.err())
        .isEqualTo("Lock acquisition failed: semaphore limit conflict (lock: 5, local: 2)\n");
  }

  @Test
  void refusesTheKeyOfAMutex() {
    agent.on(LIST, 200, list(pair(".lock", "", "").replace(FLAGS, "3304740253564472344")), INDEX);
    assertThat(shell.run("lock", "-n=2", "pool", "true")).isEqualTo(1);
    assertThat(shell.err()).contains("Existing key does not match semaphore use");
  }
}
