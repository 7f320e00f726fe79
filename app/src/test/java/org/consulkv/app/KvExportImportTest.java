package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@ProcessTier
class KvExportImportTest {
  private static String set(String key) {
    return """
    [{"KV": {"Verb": "set", "Key": "%s", "Value": "AP8=", "Flags": 18446744073709551615}}]
    """
        .formatted(key);
  }

  @Test
  void restoresKeysThatOnlyTransactionsCanCreate() throws IOException {
    try (TestAgent agent = new TestAgent("")) {
      for (String key :
          List.of("/a", "/", "/ä", "a", "a/", "a//b", "a/./b", "a/../b", "..", "b/.")) {
        assertThat(agent.put("/v1/txn", set(key))).startsWith("200");
      }
      String exported = agent.consul("kv", "export");
      assertThat(agent.answer("DELETE", "/v1/kv/?recurse", "")).isEqualTo("200 true");

      assertThat(agent.consul("kv", "import", "-prefix=/x", exported))
          .startsWith("1 ")
          .contains("must not begin with a '/'");
      assertThat(agent.consul("kv", "import", exported))
          .startsWith("Imported: ")
          .contains("Imported: /a\n");

      assertThat(agent.consul("kv", "export")).isEqualTo(exported);
    }
  }

  @Test
  void restoresAFolderFromASnapshotWithItsTtlsAndChecks(@TempDir Path folder) throws IOException {
    try (TestAgent agent = new TestAgent("")) {
      assertThat(agent.put("/v1/txn", set("app/binary"))).startsWith("200");
      for (String key :
          List.of(
              "app/ttl?ttl=90m",
              "app/beat?check-ttl=1h&delete-after=2h",
              "app/named?check=n2/b&check=a&tcp=127.0.0.1:1&interval=1h",
              "app/probed?http=http://%7Bvalue%7D/up&probe-from=servers",
              "apple/x?ttl=1h")) {
        assertThat(agent.put("/v1/kv/" + key, "192.0.2.1:80")).isEqualTo("200 true");
      }
      String live = agent.consul("kv", "export", "app/");
      String file = folder.resolve("backup.snap").toString();
      agent.consul("snapshot", "save", file);
      agent.consul("kv", "delete", "-recurse", "app/");

      String saved = agent.consul("kv", "export", "-snapshot=" + file, "app/");

      assertThat(saved).isEqualTo(live).contains("1h30m0s", "ProbeFrom").doesNotContain("apple");
      assertThat(agent.consul("kv", "import", saved)).startsWith("Imported: ");
      assertThat(agent.consul("kv", "export", "app/")).isEqualTo(live);
      assertThat(agent.consul("kv", "export", "-no-checks", "-snapshot=" + file))
          .contains("apple/x")
          .doesNotContain("binding");
    }
  }

  @Test
  void exportsFromASnapshotOfConsulButNotFromADamagedOne(@TempDir Path folder) throws IOException {
    try (TestAgent agent = new TestAgent("")) {
      agent.put("/v1/txn", set("app/binary"));
      agent.put("/v1/kv/other", "");
      Path file = folder.resolve("consul.snap");
      agent.consul("snapshot", "save", "-format=consul", file.toString());

      assertThat(agent.consul("kv", "export", "-snapshot=" + file, "app/"))
          .isEqualTo(agent.consul("kv", "export", "app/"));

      byte[] bytes = Files.readAllBytes(file);
      Files.write(file, Arrays.copyOf(bytes, bytes.length - 9));
      assertThat(agent.consul("kv", "export", "-snapshot=" + file))
          .startsWith("1 Error reading snapshot")
          .doesNotContain("app/binary");
    }
  }
}
