package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The leader saves the state before a large delete and before a restore. The commands go through a
/// client agent.
@Timeout(120)
@ProcessTier
class SafetySnapshotTest {
  private static final String ACL =
      " acl { enabled = true default_policy = \"deny\" tokens { %s } }";
  private static final String ROOT = "-token=root";
  private static final String DELETE_ALL = "[{\"KV\": {\"Verb\": \"delete-tree\", \"Key\": \"\"}}]";

  @TempDir Path folder;

  private TestCluster cluster;
  private TestAgent client;

  @BeforeEach
  void start() throws IOException {
    cluster = new TestCluster(folder);
    cluster.start(
        "s1",
        "server = true bootstrap_expect = 1 kv_history { enabled = true }"
            + ACL.formatted("initial_management = \"root\" agent = \"root\""));
    client = cluster.start("c1", TestCluster.CLIENT + ACL.formatted("agent = \"root\""));
    Await.until(() -> client.get("/v1/kv-history/a?token=root").startsWith("404"));
  }

  @AfterEach
  void close() throws IOException {
    cluster.close();
  }

  private void put(String value) {
    assertThat(client.put("/v1/kv/a?token=root", value)).isEqualTo("200 true");
  }

  private String value() {
    return client.get("/v1/kv/a?raw&token=root");
  }

  private Path directory() {
    return cluster.data("s1").resolve("safety-snapshots");
  }

  private List<Path> files() throws IOException {
    if (Files.notExists(directory())) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory())) {
      return files.sorted().toList();
    }
  }

  private static String savedFile(String output) {
    Matcher command =
        Pattern.compile("(?s)run on s1,.*  consul snapshot restore (\\S+)\n").matcher(output);
    assertThat(command.find()).as(output).isTrue();
    return command.group(1);
  }

  @Test
  void theCommandsSayHowToGoBack() throws IOException {
    String empty = folder.resolve("empty.snap").toString();
    client.consul("snapshot", "save", ROOT, empty);
    assertThat(client.consul("snapshot", "restore", ROOT, empty)).isEqualTo("Restored snapshot\n");
    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "")).hasLineCount(1);
    assertThat(files()).isEmpty();

    put("precious");
    String beforeDelete = savedFile(client.consul("kv", "delete", ROOT, "-recurse", ""));
    assertThat(value()).startsWith("404");
    assertThat(Files.getPosixFilePermissions(Path.of(beforeDelete)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(client.consul("kv", "export", "-snapshot=" + beforeDelete)).contains("\"a\"");
    client.consul("snapshot", "restore", ROOT, beforeDelete);
    assertThat(value()).isEqualTo("200 precious");

    put("newer");
    String beforeRestore = savedFile(client.consul("snapshot", "restore", ROOT, empty));
    client.consul("snapshot", "restore", ROOT, beforeRestore);
    assertThat(value()).isEqualTo("200 newer");

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "/"))
        .contains("  consul snapshot restore " + files().getLast(), "3 earlier files");
    List<Path> beforePurge = files();
    assertThat(client.consul("kv", "purge", ROOT, "a")).contains(beforeDelete, beforeRestore);
    assertThat(files()).isEqualTo(beforePurge);
  }

  @Test
  void savesOnlyForAPermittedDeleteOfAllKeys() throws IOException {
    put("1");
    assertThat(client.put("/v1/txn", DELETE_ALL)).startsWith("409");
    assertThat(client.consul("kv", "delete", "-recurse", "")).contains("403");
    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "other/")).hasLineCount(1);
    assertThat(files()).isEmpty();

    assertThat(client.put("/v1/txn?token=root", DELETE_ALL)).startsWith("200");

    assertThat(value()).startsWith("404");
    assertThat(files()).hasSize(1);
    assertThat(client.consul("kv", "export", "-snapshot=" + files().getFirst())).contains("\"a\"");
  }

  @Test
  void savesAnUnchangedStateOnceAndKeepsEveryFile() throws IOException {
    put("harmless");
    String failing =
        DELETE_ALL.replace("]", ", {\"KV\": {\"Verb\": \"get\", \"Key\": \"missing\"}}]");
    // The agents may still be registering themselves, which is a change.
    Await.until(() -> fileBefore(failing).equals(fileBefore(failing)));
    List<Path> first = files();

    for (int i = 0; i < 6; i++) {
      put("value " + i);
      assertThat(client.put("/v1/txn?token=root", DELETE_ALL)).startsWith("200");
    }
    assertThat(files()).containsAll(first).hasSize(first.size() + 6);
  }

  private String fileBefore(String failingTransaction) {
    var request = client.client().withToken("root").put("/v1/txn");
    try (var response = request.body(failingTransaction.getBytes(UTF_8)).send()) {
      assertThat(response.status()).isEqualTo(409);
      String report = response.header("X-Consul-Safety-Snapshot");
      assertThat(report).startsWith("status=saved");
      return report;
    }
  }

  @Test
  void savesBeforeARestoreOverOnlyNodesOrOnlyHistory() throws IOException {
    String empty = folder.resolve("empty.snap").toString();
    client.consul("snapshot", "save", ROOT, empty);
    String node = "{\"Node\": \"db\", \"Address\": \"127.0.0.9\"}";
    assertThat(client.put("/v1/catalog/register?token=root", node)).startsWith("200");
    client.consul("snapshot", "restore", ROOT, empty);
    assertThat(files()).hasSize(1);

    put("only in the history");
    client.consul("kv", "delete", ROOT, "a");
    client.consul("snapshot", "restore", ROOT, empty);
    assertThat(files()).hasSize(2);
  }

  @Test
  void savesBeforeADeleteThatTheHistoryMayNotKeep() throws IOException {
    for (int i = 0; i < 48; i++) {
      String key = "/v1/kv/big/" + (i % 2) + "/" + i + "?token=root";
      assertThat(client.put(key, "x".repeat(500_000))).isEqualTo("200 true");
    }
    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "big/1/1")).hasLineCount(1);
    assertThat(files()).isEmpty();
    String twoTrees =
        """
        [{"KV": {"Verb": "delete-tree", "Key": "big/0/1"}},
         {"KV": {"Verb": "delete-tree", "Key": "big/0/"}}]
        """;
    assertThat(client.put("/v1/txn?token=root", twoTrees)).startsWith("200");
    assertThat(files()).hasSize(1);

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "big/"))
        .contains("-snapshot=" + files().getLast() + " big/ | consul kv import -");
    assertThat(files()).hasSize(2);
  }

  @Test
  void aLargeSyncRollbackOrGuardedDeleteFollowsTheSameRule() throws IOException {
    Path source = Files.createDirectory(folder.resolve("source"));
    Files.writeString(source.resolve("small"), "1");
    String[] sync = {"kv", "sync", ROOT, "-prune", source.toString(), "big/"};
    Matcher index = Pattern.compile("Synced at index (\\d+)").matcher(client.consul(sync));
    assertThat(index.find()).isTrue();
    String at = "-at=" + index.group(1);
    for (int i = 0; i < 24; i++) {
      assertThat(client.put("/v1/kv/big/" + i + "?token=root", "x".repeat(500_000)))
          .isEqualTo("200 true");
    }
    Files.writeString(directory(), "a file is in the way");
    assertThat(client.consul(sync)).contains("nothing was changed", "-allow-no-undo");
    assertThat(client.consul("kv", "rollback", ROOT, "-recurse", at, "big/"))
        .contains("nothing was changed", "-allow-no-undo");
    assertThat(
            client.consul(
                "kv", "delete", ROOT, "-recurse", "-guard=web", "-guard-allow-empty", "big/"))
        .contains("nothing was changed", "-allow-no-undo");
    Files.delete(directory());

    String file = savedFile(client.consul("kv", "rollback", ROOT, "-recurse", at, "big/"));
    assertThat(client.get("/v1/kv/big/0?token=root")).startsWith("404");
    client.consul("snapshot", "restore", ROOT, file);
    file = savedFile(client.consul(sync));
    assertThat(client.get("/v1/kv/big/0?token=root")).startsWith("404");
    assertThat(client.consul("kv", "export", "-snapshot=" + file, "big/0")).contains("\"big/0\"");
  }

  @Test
  void withoutAFileCommandsRefuseAndConsulsRoutesProceed() throws IOException {
    String saved = folder.resolve("saved.snap").toString();
    put("1");
    client.consul("snapshot", "save", ROOT, saved);
    put("2");
    Files.writeString(directory(), "a file is in the way");

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", ""))
        .contains("Error", "nothing was changed", "-allow-no-undo");
    assertThat(client.consul("snapshot", "restore", ROOT, "-force", saved))
        .contains("Error", "nothing was changed", "-allow-no-undo");
    assertThat(client.put("/v1/txn?token=root&require-undo", DELETE_ALL)).startsWith("409");
    assertThat(value()).isEqualTo("200 2");

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "-allow-no-undo", ""))
        .startsWith("Success!")
        .contains("Warning: server s1 could not save a snapshot");
    assertThat(value()).startsWith("404");
    assertThat(client.consul("snapshot", "restore", ROOT, "-allow-no-undo", saved))
        .contains("Warning: server s1 could not save a snapshot");
    assertThat(value()).isEqualTo("200 1");
    assertThat(client.put("/v1/txn?token=root", DELETE_ALL)).startsWith("200");
    assertThat(value()).startsWith("404");
  }
}
