package org.consulkv.app;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@ProcessTier
class FormerValuesTest {
  private static final String SECRET = "former-secret";
  private static final String READER = "11111111-2222-3333-4444-555555555555";

  private final List<TestAgent> agents = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stopAgents() throws IOException {
    for (TestAgent agent : agents.reversed()) {
      agent.close();
    }
  }

  private TestAgent start(String name, String settings) throws IOException {
    String join =
        agents.isEmpty() ? "" : " retry_join = [\"127.0.0.1:" + agents.getFirst().lanPort + "\"]";
    var agent =
        new TestAgent(
            false,
            """
            node_name = "%s" data_dir = "%s" bind_addr = "127.0.0.1"
            performance { raft_multiplier = 1 }
            acl { enabled = true default_policy = "deny"
                  tokens { initial_management = "root" agent = "root" default = "root" } }
            """
                    .formatted(name, folder.resolve(name))
                + settings
                + join);
    agents.add(agent);
    return agent;
  }

  private Path plant(String name) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, SECRET);
  }

  @Test
  void aNewReaderCannotReadThemAndAPurgeLeavesThemOnlyInBackups() throws IOException {
    plant("one/tmp/restore1.state");
    Path backup = plant("two/snapshots/consul-00000001-20260101T000000Z.snap");
    String server = "server = true bootstrap_expect = 2 kv_history { enabled = true }";
    start("one", server);
    start("two", server);
    TestAgent client = start("client", "");
    Await.until(() -> client.get("/v1/kv-history/pw").startsWith("404"));
    assertThat(client.put("/v1/kv/pw", SECRET)).isEqualTo("200 true");
    String index = client.get("/v1/kv/pw").replaceFirst("(?s).*\"ModifyIndex\": ?(\\d+).*", "$1");
    assertThat(client.put("/v1/kv/pw", "current")).isEqualTo("200 true");
    String token =
        "{\"SecretID\":\"%s\",\"Policies\":[{\"Name\":\"builtin/global-read-only\"}]}"
            .formatted(READER);
    assertThat(client.put("/v1/acl/token", token)).startsWith("200");

    assertThat(client.consul("kv", "get", "-at=" + index, "pw")).contains(SECRET);
    assertThat(client.consul("kv", "get", "-at=" + index, "-token=" + READER, "pw"))
        .contains("before it had access");
    assertThat(client.consul("kv", "history", "-token=" + READER, "pw"))
        .contains("current")
        .doesNotContain(SECRET);

    assertThat(client.consul("kv", "purge", "pw"))
        .contains("two: " + backup)
        .doesNotContain("unknown");
    Await.until(
        Duration.ofSeconds(60),
        () ->
            Stream.of("one", "two")
                .allMatch(it -> Files.exists(folder.resolve(it + "/raft/erased"))),
        () -> "the erasure on both servers");
    for (TestAgent agent : agents.reversed()) {
      agent.stop();
    }
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file, ISO_8859_1).contains(SECRET))
            .as("%s has the secret", file)
            .isEqualTo(file.equals(backup));
      }
    }
  }
}
