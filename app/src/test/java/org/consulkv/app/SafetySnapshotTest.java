package org.consulkv.app;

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

/// The leader saves the state before all keys are deleted and before a restore. The commands go
/// through a client agent.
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
        "server = true bootstrap_expect = 1"
            + ACL.formatted("initial_management = \"root\" agent = \"root\""));
    client = cluster.start("c1", TestCluster.CLIENT + ACL.formatted("agent = \"root\""));
    Await.until(() -> client.get("/v1/kv/a?token=root").startsWith("404"));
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

  private static String wayBack(String output) {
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
    String beforeDelete = wayBack(client.consul("kv", "delete", ROOT, "-recurse", ""));
    assertThat(value()).startsWith("404");
    assertThat(Files.getPosixFilePermissions(Path.of(beforeDelete)))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    assertThat(client.consul("kv", "export", "-snapshot=" + beforeDelete)).contains("\"a\"");
    client.consul("snapshot", "restore", ROOT, beforeDelete);
    assertThat(value()).isEqualTo("200 precious");

    put("newer");
    String beforeRestore = wayBack(client.consul("snapshot", "restore", ROOT, empty));
    client.consul("snapshot", "restore", ROOT, beforeRestore);
    assertThat(value()).isEqualTo("200 newer");

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", "/"))
        .containsSubsequence(
            "before the first time",
            "  consul snapshot restore " + beforeDelete,
            "  consul kv export -snapshot=" + beforeDelete,
            "only this time",
            "  consul snapshot restore " + files().getLast());
    assertThat(client.consul("kv", "purge", ROOT, "a")).contains(beforeDelete, beforeRestore);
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
  void proceedsAndSaysSoIfNoFileCanBeSaved() throws IOException {
    put("1");
    Files.writeString(directory(), "a file is in the way");

    assertThat(client.consul("kv", "delete", ROOT, "-recurse", ""))
        .startsWith("Success!")
        .contains("Warning: server s1 could not save a snapshot");
    assertThat(value()).startsWith("404");
  }
}
