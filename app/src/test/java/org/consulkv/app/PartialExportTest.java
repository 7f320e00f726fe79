package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ProcessTier
class PartialExportTest {
  private static final String ACL =
      "acl { enabled = true, default_policy = \"deny\", tokens { initial_management = \"root\" } }";
  private static final String RULES =
      """
      -rules=key_prefix "shop/" { policy = "read" }
      key_prefix "shop/secret/" { policy = "deny" }
      """;

  /// An agent reports hidden keys only to callers with a token.
  @ParameterizedTest
  @ValueSource(strings = {"-token=anonymous", "-token="})
  void failsUnlessTheCallerAsksForAPart(String token) throws IOException {
    try (TestAgent agent = new TestAgent(ACL)) {
      Await.until(() -> agent.put("/v1/kv/shop/open/a?token=root", "1").equals("200 true"));
      agent.put("/v1/kv/shop/secret/b?token=root", "2");
      agent.consul("acl", "policy", "create", "-token=root", "-name=shop", RULES);
      agent.consul("acl", "token", "update", "-token=root", "-id=anonymous", "-policy-name=shop");

      assertThat(agent.consul("kv", "export", token, "shop/"))
          .startsWith("1 ")
          .contains("-partial")
          .doesNotContain("shop/open/a");
      assertThat(agent.consul("kv", "export", token, "shop/open/"))
          .startsWith("[")
          .contains("shop/open/a");
      assertThat(agent.consul("kv", "export", token, "-partial", "shop/"))
          .startsWith("[")
          .contains("shop/open/a")
          .doesNotContain("secret");
    }
  }
}
