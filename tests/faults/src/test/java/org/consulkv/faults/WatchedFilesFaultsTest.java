package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.faults.node.Filesystem;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.NodeSettings;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.FaultTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// `consul kv sync -to-files -watch` keeps its files through each kind of failure.
@FaultTier
class WatchedFilesFaultsTest {
  private static final String ALL = "key_prefix \\\"app/\\\" { policy = \\\"read\\\" }";
  private static final String PART = "key \\\"app/a\\\" { policy = \\\"read\\\" }";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<Process> commands = new ArrayList<>();

  @AfterEach
  void stopCommands() {
    commands.forEach(Process::destroyForcibly);
  }

  @Test
  void theFilesOutliveFailuresAndThenCatchUp() throws Exception {
    try (Filesystem disk = Filesystem.inMemory(folder.resolve("disk"), 1);
        Node node = new Node(NodeSettings.alone(folder).withAccessControl()).start()) {
      Path files = disk.root().resolve("files");
      Path file = files.resolve("a");
      String policy = field(put(node, "acl/policy", policy(ALL)), "ID");
      String token = field(put(node, "acl/token", "{\"Policies\":[{\"Name\":\"p\"}]}"), "SecretID");
      commands.add(
          node.command("kv", "sync", "-token=" + token, "-to-files", "-watch", "" + files, "app")
              .redirectOutput(folder.resolve("output").toFile())
              .start());
      awaitOutput("has no files yet");
      put(node, "kv/app/d/b", "1");
      put(node, "kv/app/a", "1");
      awaitContent(file, "1");

      put(node, "kv/app/a/b", "1");
      awaitOutput("both a file and a directory");
      node.client().delete("/v1/kv/app/a/b").reply();
      put(node, "kv/app/a", "2");
      awaitContent(file, "2");

      Path filler = disk.fill(0);
      put(node, "kv/app/a", "3".repeat(100_000));
      awaitOutput("No space left on device");
      assertThat(file).hasContent("2");
      Files.delete(filler);
      awaitContent(file, "3".repeat(100_000));
      assertThat(output()).containsOnlyOnce("No space left on device");

      put(node, "acl/policy/" + policy, policy(PART));
      put(node, "kv/app/a", "4");
      awaitOutput("may not read all keys");
      assertThat(files.resolve("d/b")).hasContent("1");
      put(node, "acl/policy/" + policy, policy(ALL));
      awaitContent(file, "4");

      int notices = count("The files stay");
      put(node, "acl/policy/" + policy, policy(""));
      put(node, "kv/app/a", "5");
      Await.until(TimeLimits.HANG, () -> count("The files stay") > notices, this::output);
      assertThat(file).hasContent("4");
      put(node, "acl/policy/" + policy, policy(ALL));
      awaitContent(file, "5");

      node.kill();
      awaitOutput("refused");
      node.start();
      int emptyFolders = count("There are no keys");
      node.client().delete("/v1/kv/app?recurse").reply();
      Await.until(TimeLimits.HANG, () -> count("There are no keys") > emptyFolders, this::output);
      assertThat(file).hasContent("5");
      put(node, "kv/app/a", "6");
      awaitContent(file, "6");

      commands.getFirst().destroy();
      commands.getFirst().waitFor();
      assertThat(file).hasContent("6");
      assertThat(files.resolve("d/b")).doesNotExist();
    }
  }

  /// Readers recognize an urgent write by this.
  @Test
  void theIndexOfAFolderIsThatOfItsLastWrite() throws Exception {
    try (Node node = new Node(NodeSettings.alone(folder)).start()) {
      put(node, "kv/app/.now", "1");
      put(node, "kv/apple", "1");
      put(node, "kv/other", "1");
      node.client().delete("/v1/kv/apple").reply();

      URLConnection list =
          URI.create("http://" + node.httpAddress() + "/v1/kv/app/?recurse")
              .toURL()
              .openConnection();
      list.setRequestProperty("X-Consul-Token", node.settings().token());
      try (InputStream body = list.getInputStream()) {
        assertThat(new String(body.readAllBytes(), StandardCharsets.UTF_8))
            .containsPattern("\"ModifyIndex\":" + list.getHeaderField("X-Consul-Index") + "\\D");
      }
    }
  }

  private static String policy(String rules) {
    return "{\"Name\":\"p\",\"Rules\":\"" + rules + "\"}";
  }

  private static String put(Node node, String path, String body) {
    return node.client().put("/v1/" + path, body).reply().body();
  }

  private static String field(String json, String name) {
    return json.replaceAll("(?s).*?\"" + name + "\":\"([^\"]+)\".*", "$1");
  }

  private void awaitOutput(String text) {
    Await.until(TimeLimits.HANG, () -> count(text) > 0, () -> text + " in " + output());
  }

  private void awaitContent(Path file, String text) {
    Await.until(TimeLimits.HANG, () -> read(file).equals(text), this::output);
  }

  private int count(String text) {
    return output().split(text, -1).length - 1;
  }

  private String output() {
    return read(folder.resolve("output"));
  }

  /// Returns empty text for a file that cannot be read yet.
  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException _) {
      return "";
    }
  }
}
