package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A guard whose requests fail. `KvGuardTest` of `app` has the cases with a real agent.
class GuardTest {
  private static final String INDEX = "X-Consul-Index: 7";
  private static final String HEALTH = "GET /v1/health/service/web?leader=";
  private static final String READ = "GET /v1/kv/a?details=";
  private static final String WRITE = "PUT /v1/kv/a?cas=0";
  private static final String WRITTEN = "[{\"Key\":\"a\",\"Value\":\"MQ==\",\"ModifyIndex\":9}]";

  private final FakeAgent agent = new FakeAgent().on(HEALTH, 200, instance("passing"), INDEX);
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void guardsAWriteWhoseResponseWasLost() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX);
    agent.onBytes(WRITE, "").on(WRITE, 200, "false");
    assertThat(put()).as(shell::err).isZero();
    assertThat(shell.out()).contains("Written at index 9", "Success!");
  }

  @Test
  void neitherBakesNorGivesUpTheUndoDuringAnOutage() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX).on(WRITE, 200, "true");
    agent.on(HEALTH, 500, "No cluster leader").on(HEALTH, 200, instance("passing"), INDEX);
    agent.on(
        HEALTH.replace("leader=", "index=7&leader=&wait=1000ms"), 200, instance("critical"), INDEX);
    agent.on("*", 404, "").on("*", 500, "No cluster leader").on("*", 200, "true");
    assertThat(put()).isOne();
    assertThat(shell.err())
        .containsSubsequence("does not count", "fails", "Waiting for the cluster", "was undone");
    assertThat(agent.requests().getLast()).startsWith("DELETE /v1/kv/a?cas=9&message=");
  }

  @Test
  void failsIfItsValueWasReplacedBeforeItHadBaked() {
    agent.on(READ, 404, "", INDEX).on(READ, 200, WRITTEN, INDEX).on(READ, 404, "", INDEX);
    agent.on(WRITE, 200, "true");
    assertThat(put()).isOne();
    assertThat(shell.err()).contains("Somebody else has changed \"a\"");
  }

  @Test
  void doesNotWriteAValueThatTheKeyHas() {
    agent.on(READ, 200, WRITTEN, INDEX);
    assertThat(put()).isZero();
    assertThat(agent.requests()).containsExactly(HEALTH, READ);
  }

  private int put() {
    return shell.run("kv", "put", "-guard=web", "-bake=1ns", "a", "1");
  }

  private static String instance(String status) {
    return "[{\"Node\":{\"Node\":\"n\"},\"Service\":{\"ID\":\"web\"},\"Checks\":[{\"Status\":\""
        + status
        + "\"}]}]";
  }
}
