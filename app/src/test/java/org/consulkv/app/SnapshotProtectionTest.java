package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Saving and restoring a snapshot must not open keys, or make them permanent, unless forced.
@ProcessTier
class SnapshotProtectionTest {
  private static final String ROOT = "-token=root";
  private static final String OF_CONSUL = "../tests/conformance/snapshots/consul-1.10.12.snap";

  @TempDir private Path folder = Path.of("");

  private static String acl(String policy) {
    return """
    acl { enabled = true default_policy = "%s"
          tokens { initial_management = "root" default = "root" } }
    """
        .formatted(policy);
  }

  private static TestAgent server(TestCluster cluster, String settings) throws IOException {
    TestAgent server = cluster.start("s1", "server = true bootstrap = true " + settings);
    server.awaitRegistered();
    return server;
  }

  private String save(String policy, String format) throws IOException {
    String file = folder.resolve(policy + "." + format).toString();
    try (var agent = new TestAgent(acl(policy))) {
      agent.awaitRegistered();
      assertThat(agent.consul("kv", "put", ROOT, "password", "secret")).startsWith("Success");
      assertThat(agent.consul("snapshot", "save", ROOT, "-format=" + format, file))
          .contains("Saved");
    }
    return file;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOpenClusterRestoresTheSnapshotOfAClosedOneOnlyIfForced(boolean hasAcls) throws Exception {
    String open = save("allow", "native");
    List<String> closed = List.of(save("deny", "native"), save("deny", "consul"));
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = server(cluster, hasAcls ? acl("allow") : "");
      for (String file : closed) {
        assertThat(server.consul("snapshot", "restore", ROOT, file))
            .startsWith("1 ")
            .contains("acl.default_policy", "-force");
      }
      assertThat(server.get("/v1/kv/password")).startsWith("404");

      assertThat(server.consul("snapshot", "restore", ROOT, open)).startsWith("Restored");
      assertThat(server.consul("snapshot", "restore", ROOT, "-force", closed.getFirst()))
          .startsWith("Restored");
      assertThat(server.get("/v1/kv/password?raw")).isEqualTo("200 secret");
    }
  }

  @Test
  void aClosedClusterAndADevelopmentAgentNeedNoForce() throws Exception {
    String file = save("deny", "native");
    try (var cluster = new TestCluster(folder);
        var dev = new TestAgent("")) {
      dev.awaitRegistered();
      assertThat(dev.consul("snapshot", "restore", file)).startsWith("Restored");
      assertThat(server(cluster, acl("deny")).consul("snapshot", "restore", ROOT, file))
          .startsWith("Restored");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'', true",
    "client_addr = \"127.0.0.2 ::1\", true",
    "client_addr = \"0.0.0.0\", false",
    "addresses { http = \"127.0.0.1 192.0.2.1\" }, false",
    "bind_addr = \"192.0.2.1\", false"
  })
  void aDevelopmentAgentIsExemptOnlyOnLoopback(String settings, boolean exempt) {
    var input = new ConfigInput(true, List.of(), Optional.empty(), List.of(settings), List.of());
    assertThat(ConfigLoader.check(input).config().addresses().isLocalOnly()).isEqualTo(exempt);
  }

  @Test
  void aFileThatStatesNoPolicyButHasTokensNeedsAcls() throws Exception {
    try (var cluster = new TestCluster(folder)) {
      TestAgent server = server(cluster, "");
      assertThat(server.consul("snapshot", "restore", OF_CONSUL))
          .startsWith("1 ")
          .contains("acl.default_policy", "-force");
      assertThat(server.consul("snapshot", "restore", "-force", OF_CONSUL)).contains("Restored");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-ttl=1h", "-check=node1/serfHealth"})
  void savesExpiringAndHealthCheckedKeysForConsulOnlyIfForced(String option) throws Exception {
    Path file = folder.resolve("back.snap");
    try (var agent = new TestAgent("")) {
      agent.awaitRegistered();
      assertThat(agent.consul("kv", "put", option, "worker", "1")).startsWith("Success");

      assertThat(agent.consul("snapshot", "save", "-format=consul", file.toString()))
          .startsWith("1 ")
          .contains("permanent", "-force");
      assertThat(folder).isEmptyDirectory();
      assertThat(agent.get("/v1/snapshot?format=consul-1.7&force=false")).startsWith("409");

      assertThat(agent.consul("snapshot", "save", "-format=consul", "-force", file.toString()))
          .contains("Warning: the snapshot omits", "Saved and verified");
    }
  }
}
