package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A sync or a rollback destroys nothing that its caller has not named: all keys, a lock, a TTL.
@ProcessTier
class KvLossesTest {
  private final TestAgent agent = new TestAgent("");
  @TempDir private Path files;

  KvLossesTest() throws IOException {}

  @BeforeEach
  void prepare() throws IOException {
    Await.until(() -> agent.get("/v1/kv-history/a").startsWith("404"));
    agent.awaitRegistered();
    Files.writeString(files.resolve("color"), "blue");
  }

  @AfterEach
  void close() throws IOException {
    agent.close();
  }

  @Test
  void anEmptyNameDoesNotStandForAllKeys() {
    String at = "-at=" + index();
    agent.put("/v1/kv/other/key", "kept");
    for (String name : new String[] {"", "/", "//", "/."}) {
      assertThat(sync("-prune", files.toString(), name)).startsWith("1 ");
      assertThat(sync("-prune", "-expand", files.toString(), name)).startsWith("1 ");
      assertThat(agent.consul("kv", "rollback", "-recurse", at, name)).startsWith("1 ");
    }
    assertThat(agent.consul("kv", "rollback", "-recurse", at)).startsWith("1 ").contains("-all");
    assertThat(agent.put("/v1/kv-rollback/?recurse&" + at.substring(1), "")).startsWith("400");
    assertThat(agent.consul("kv", "get", "other/key")).isEqualTo("kept\n");

    assertThat(agent.consul("kv", "rollback", "-recurse", "-all", at)).contains("1 deleted");
    agent.put("/v1/kv/other/key", "kept");
    assertThat(sync("-prune", "-all", files.toString(), "/")).contains("2 deleted");
  }

  @Test
  void theKeysOfASharedWatchAreNeitherCopiedNorRolledBack() {
    String key = "_watches/alerts/position";
    agent.put("/v1/kv/" + key, "1");
    String at = "-at=" + index();
    agent.put("/v1/kv/" + key, "2");
    agent.put("/v1/kv/_watches/notes", "of a user");

    assertThat(agent.get("/v1/kv-history/?recurse")).contains("notes").doesNotContain(key);
    assertThat(agent.consul("kv", "export")).contains("notes").doesNotContain(key);
    agent.consul("kv", "import", "[{\"key\":\"" + key + "\",\"value\":\"Mw==\"}]");
    assertThat(agent.consul("kv", "rollback", at, key)).startsWith("1 ");
    assertThat(agent.consul("kv", "rollback", "-recurse", "-all", at)).contains("1 deleted");
    assertThat(sync("-prune", "-all", files.toString(), "/"))
        .contains("Success")
        .doesNotContain(key);
    assertThat(agent.consul("kv", "get", key)).isEqualTo("2\n");
  }

  @Test
  void aLockEndsOnlyOnRequest() {
    String at = "-at=" + index();
    String session = lock("app/leader");
    assertThat(sync("-prune", files.toString(), "app/"))
        .startsWith("1 ")
        .contains("\"app/leader\"", "-break-locks");
    assertThat(agent.consul("kv", "rollback", "-recurse", at, "app/"))
        .startsWith("1 ")
        .contains("\"app/leader\"", "-break-locks");
    assertThat(agent.consul("kv", "rollback", at, "app/leader")).startsWith("1 ");
    assertThat(agent.put("/v1/kv-sync/app/", "{\"Delete\":[\"app/leader\"]}")).startsWith("409");
    assertThat(agent.get("/v1/kv/app/?recurse")).contains(session).doesNotContain("app/color");

    assertThat(sync("-prune", "-break-locks", files.toString(), "app/")).contains("1 deleted");
    lock("app/leader");
    assertThat(agent.consul("kv", "rollback", "-break-locks", at, "app/leader"))
        .contains("1 deleted");
  }

  @Test
  void aSemaphoreKeepsItsHolders() {
    agent.put("/v1/kv/app/.lock", "{\"Limit\":1,\"Holders\":{}}");
    String at = "-at=" + index();
    String session = lock("app/contender");
    agent.put("/v1/kv/app/.lock", "{\"Limit\":1,\"Holders\":{\"" + session + "\":true}}");
    assertThat(agent.consul("kv", "rollback", at, "app/.lock")).startsWith("1 ");
    assertThat(sync("-prune", "-hidden", "-exclude=contender", files.toString(), "app/"))
        .contains("1 created, 0 changed, 0 deleted");
    assertThat(agent.consul("kv", "get", "app/.lock")).contains(session);

    agent.put("/v1/session/destroy/" + session, "");
    assertThat(agent.consul("kv", "rollback", at, "app/.lock")).startsWith("Success!");
  }

  @Test
  void aTransactionCanDeleteAFolderOnlyIfNothingInItIsLocked() {
    String delete =
        """
        [{"KV":{"Verb":"check-unlocked","Key":"app/"}},{"KV":{"Verb":"delete-tree","Key":"app/"}}]
        """;
    lock("apple");
    String session = lock("app/deep/leader");
    assertThat(agent.put("/v1/txn", delete)).startsWith("409").contains("app/deep/leader");
    agent.put("/v1/kv/app/deep/leader?release=" + session, "");
    assertThat(agent.put("/v1/txn", delete)).startsWith("200");
  }

  @Test
  void aRollbackDoesNotMakeALockExpire() {
    agent.put("/v1/kv/app/leader?ttl=1h", "former");
    String at = "-at=" + index();
    lock("app/leader");
    assertThat(agent.consul("kv", "rollback", at, "app/leader")).startsWith("1 ");
  }

  @Test
  void aSyncKeepsTheLockTheFlagsAndTheTtlOfAKeyThatItChanges() {
    String session = session();
    agent.put("/v1/kv/app/color?ttl=1h&flags=7&acquire=" + session, "red");
    assertThat(sync(files.toString(), "app/")).contains("1 changed");
    assertThat(agent.get("/v1/kv/app/color?details").replaceAll("\\s", ""))
        .contains(session, "\"Flags\":7", "\"TTL\":\"1h");
  }

  @Test
  void aRollbackThatChangesNothingIsNoSuccess() {
    assertThat(agent.consul("kv", "rollback", "-at=now", "misspelt")).startsWith("No changes");
  }

  private String sync(String... words) {
    String[] all = new String[words.length + 2];
    all[0] = "kv";
    all[1] = "sync";
    System.arraycopy(words, 0, all, 2, words.length);
    return agent.consul(all);
  }

  private String index() {
    agent.put("/v1/kv/mark", "");
    return agent
        .consul("kv", "get", "-detailed", "mark")
        .replaceAll("(?s).*ModifyIndex +(\\d+).*", "$1");
  }

  private String session() {
    return agent.put("/v1/session/create", "").replaceAll("(?s).*\"([0-9a-f-]{36})\".*", "$1");
  }

  private String lock(String key) {
    String session = session();
    assertThat(agent.put("/v1/kv/" + key + "?acquire=" + session, "held")).contains("true");
    return session;
  }
}
