package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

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
}
