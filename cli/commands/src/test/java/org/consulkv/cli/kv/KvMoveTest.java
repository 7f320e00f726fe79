package org.consulkv.cli.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.cli.CliRunner;
import org.consulkv.cli.FakeAgent;
import org.junit.jupiter.api.Test;

class KvMoveTest {
  @Test
  void comparesTheIndexOfTheValuesIfALaggingServerHasSentThem() {
    String old = "[{\"Key\":\"a/k\",\"Value\":\"MQ==\",\"ModifyIndex\":5}]";
    try (var agent = new FakeAgent()) {
      agent
          .on("GET /v1/kv/a/?keys=&limit=1&stale=", 200, "[\"a/k\"]", "X-Consul-Index: 9")
          .on("GET /v1/kv/a/?details=&recurse=&stale=", 200, old, "X-Consul-Index: 5")
          .on("GET /v1/kv/b/?keys=&limit=1&stale=", 404, "", "X-Consul-Index: 3")
          .on("GET /v1/kv/b/?details=&recurse=&stale=", 404, "", "X-Consul-Index: 4")
          .otherwise(409, "changed");
      CliRunner shell = CliRunner.of(agent);

      assertThat(shell.run("kv", "mv", "-stale", "a/", "b/")).isOne();

      assertThat(agent.requests().getLast()).contains("?cas=3&", "source-cas=5");
      assertThat(shell.err()).contains("has changed meanwhile");
    }
  }
}
