package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class KvLocksTest {
  private final FakeAgent agent = new FakeAgent();
  private final CliRunner shell = CliRunner.of(agent);

  @AfterEach
  void close() {
    agent.close();
  }

  @Test
  void printsOneLineForEachLock() {
    agent.on(
        "GET /v1/kv-locks/a/",
        200,
        """
        {"Truncated": true, "Locks": [
          {"Key": "a/1", "Status": "held", "Session": "s1", "Name": "x\\ny", "Node": "n1", "Waiters": 2},
          {"Key": "a/2", "Status": "revoked", "Session": "s2", "Waiters": 0}]}
        """);

    assertThat(shell.run("kv", "locks", "a/")).isZero();
    assertThat(shell.out().lines())
        .containsExactly(
            "KEY  STATUS   WAITERS  SESSION  NODE  NAME",
            "a/1  held     2        s1       n1    x\\ny",
            "a/2  revoked  0        s2");
    assertThat(shell.err()).contains("There are more locks");
  }

  @Test
  void succeedsWithoutLocks() {
    agent.on("GET /v1/kv-locks/", 200, "{\"Locks\": [], \"Truncated\": false}");

    assertThat(shell.run("kv", "locks")).isZero();
    assertThat(shell.out()).isEmpty();
    assertThat(shell.err()).contains("No locks found");
  }

  @Test
  void namesAnotherCommandIfTheAgentLacksTheRoute() {
    agent.on("GET /v1/kv-locks/", 404, "");

    assertThat(shell.run("kv", "locks")).isOne();
    assertThat(shell.err()).contains("consul-kv 3.0", "consul kv get -recurse -detailed");
  }
}
