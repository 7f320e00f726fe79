package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Running agents probe the checks of keys.
@Timeout(120)
@ProcessTier
class KeyProbesTest {
  @TempDir Path folder;

  @Test
  void aCheckFollowsTheValueAndAFixedTargetGetsAWarning() throws IOException {
    try (var agent = new TestAgent("")) {
      agent.awaitRegistered();
      String address = "127.0.0.1:" + agent.port;
      assertThat(agent.consul("kv", "put", "-tcp=" + address, "fixed", address))
          .contains("Warning", "{value}");
      assertThat(agent.consul("kv", "put", "-tcp={value}", "remote", "192.0.2.1:9"))
          .contains("-probe-from=servers");
      assertThat(agent.consul("kv", "put", "-tcp={value}", "p/a", address))
          .isEqualTo("Success! Data written to: p/a\n");
      Await.until(() -> passes(agent, "p/a"));

      agent.consul("kv", "put", "p/a", "127.0.0.1:9");

      assertThat(passes(agent, "p/a")).isFalse();
      Await.until(() -> agent.get("/v1/kv-health/p/a").contains("refused"));
    }
  }

  /// The number is a name of 127.0.0.1 that only the resolver recognizes.
  @ParameterizedTest
  @ValueSource(strings = {"-tcp={value}", "-http=http://{value}/", "-grpc={value}"})
  void theServersRefuseANameOfLoopbackAlsoAfterAnImport(String check) throws IOException {
    try (var agent = new TestAgent("")) {
      agent.awaitRegistered();
      agent.consul("kv", "put", check, "-probe-from=servers", "k", "2130706433:" + agent.port);
      String exported = agent.consul("kv", "export");
      agent.consul("kv", "delete", "k");

      assertThat(agent.consul("kv", "import", exported)).isEqualTo("Imported: k\n");

      Await.until(() -> agent.get("/v1/kv-health/k").contains("do not probe loopback"));
      assertThat(agent.get("/v1/kv-health/k")).doesNotContain("serfHealth");
    }
  }

  @Test
  void heartbeatsOutliveAnAgentAndItsProbesFollowItsName() throws IOException {
    try (var server = new TestAgent("")) {
      String address = "127.0.0.1:" + server.port;
      try (var first = client(server, "first")) {
        first.put("/v1/kv/probed?tcp=127.0.0.1:" + server.port, "");
        first.put("/v1/kv/beating?check-ttl=1h", "");
        first.put(
            "/v1/agent/check/register",
            "{\"Name\":\"c\",\"TCP\":\"" + address + "\",\"Interval\":\"1s\"}");
        for (int i = 0; i < 40; i++) { // more than one batch
          server.put("/v1/kv/named/" + i + "?check=first/c", "");
        }
        server.put("/v1/kv/mixed?check=first/c&tcp=%7Bvalue%7D&interval=1s", address);
        Await.until(() -> passes(server, "mixed"));
        Await.until(() -> passes(server, "probed"));
        first.terminate();
      }
      Await.until(() -> !passes(server, "probed"));

      assertThat(server.put("/v1/kv-heartbeat/beating", "")).isEqualTo("200 true");
      assertThat(passes(server, "beating")).isTrue();

      try (var second = client(server, "second")) {
        Await.until(() -> passes(second, "probed"));
        Await.until(() -> passes(second, "mixed") && passes(second, "named/9"));
        assertThat(server.get("/v1/kv-health/?recurse")).doesNotContain("not in the catalog");
      }
    }
  }

  @Test
  void theServersRefuseTheAddressOfAMetadataService() throws IOException {
    try (var agent = new TestAgent("")) {
      for (String check :
          List.of("tcp=100.100.100.200:80", "http=http://%5Bfd00:ec2::254%5D/latest")) {
        assertThat(agent.put("/v1/kv/k?probe-from=servers&" + check, ""))
            .startsWith("400")
            .contains("metadata");
      }
    }
  }

  private TestAgent client(TestAgent server, String name) throws IOException {
    var client =
        new TestAgent(
            false,
            """
            node_name = "%s"
            data_dir = "%s"
            bind_addr = "127.0.0.1"
            retry_join = ["127.0.0.1:%d"]
            """
                .formatted(name, folder, server.lanPort));
    client.awaitRegistered();
    return client;
  }

  private static boolean passes(TestAgent agent, String key) {
    return agent.get("/v1/kv/" + key + "?passing").startsWith("200");
  }
}
