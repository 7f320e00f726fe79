package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No undo brings back a key that ends with its session.
@ProcessTier
class EphemeralKeysTest {
  private final TestAgent agent = new TestAgent("");

  EphemeralKeysTest() throws IOException {}

  @BeforeEach
  void prepare() throws IOException {
    Await.until(() -> agent.get("/v1/kv-history/a").startsWith("404"));
    agent.awaitRegistered();
  }

  @AfterEach
  void close() throws IOException {
    agent.close();
  }

  /// Returns the session.
  private String lock(String key, String behavior) {
    String created = agent.put("/v1/session/create", "{\"Behavior\": \"" + behavior + "\"}");
    String session = created.replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
    assertThat(agent.put("/v1/kv/" + key + "?acquire=" + session, "1")).isEqualTo("200 true");
    return session;
  }

  private void end(String session) {
    assertThat(agent.put("/v1/session/destroy/" + session, "")).isEqualTo("200 true");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-message=undo", "-exclude=other"})
  void aRollbackSkipsThem(String option) {
    String died = lock("w/died", "delete");
    String edited = lock("w/edited", "delete");
    lock("w/deleted", "delete");
    String released = lock("w/released", "release");
    agent.put("/v1/kv/w/plain", "1");
    String at = agent.get("/v1/kv/w/plain").replaceAll("(?s).*\"ModifyIndex\": ?(\\d+).*", "$1");
    end(died);
    agent.put("/v1/kv/w/edited", "2");
    end(edited);
    agent.consul("kv", "delete", "-recurse", "w/");
    end(released);
    lock("w/new", "delete");

    assertThat(agent.consul("kv", "rollback", "-recurse", option, "-at=" + at, "w/"))
        .contains("2 written", "0 deleted");

    assertThat(agent.consul("kv", "get", "-keys", "w/")).isEqualTo("w/new\nw/plain\nw/released\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-stale=false", "-format=consul"})
  void anExportOfASnapshotOmitsThem(String option, @TempDir Path folder) {
    lock("w/worker", "delete");
    lock("w/leader", "release");
    String file = folder.resolve("backup.snap").toString();
    agent.consul("snapshot", "save", option, file);

    assertThat(agent.consul("kv", "export", "-snapshot=" + file))
        .contains("w/leader")
        .doesNotContain("w/worker");
  }
}
