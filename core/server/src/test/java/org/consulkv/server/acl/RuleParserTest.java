package org.consulkv.server.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.server.ApiException;
import org.consulkv.state.acl.Policy;
import org.junit.jupiter.api.Test;

class RuleParserTest {

  @Test
  void readsEveryResourceOfThePolicyThatAllowsEverything() {
    Authorizer management =
        Authorizer.of(RuleParser.parse(Policy.globalManagement().rules()), false);
    for (Resource resource : Resource.values()) {
      assertThat(management.allows(resource, Access.WRITE)).as(resource.word()).isTrue();
    }
  }

  @Test
  void readsHclAndJsonAlike() {
    Rule read = new Rule(Resource.KEY, "a", false, Access.READ);
    Rule list = new Rule(Resource.KEY, "b/", true, Access.LIST);
    Rule acl = new Rule(Resource.ACL, "", false, Access.WRITE);
    assertThat(
            RuleParser.parse(
                "key \"a\" { policy = \"read\" } key_prefix \"b/\" { policy = \"list\" } acl ="
                    + " \"write\""))
        .containsExactly(read, list, acl);
    assertThat(
            RuleParser.parse(
                """
                {"key": {"a": {"policy": "read"}},
                 "key_prefix": [{"b/": [{"policy": "list"}]}],
                 "acl": "write"}
                """))
        .containsExactly(read, list, acl);
    assertThat(RuleParser.parse("")).isEmpty();
    assertThat(RuleParser.parse("# nothing\n")).isEmpty();
  }

  @Test
  void takesNamesAsTheyAreAndKeywordsInAnyCase() {
    assertThat(RuleParser.parse("Key \"É B\" { Policy = \"deny\" }"))
        .containsExactly(new Rule(Resource.KEY, "É B", false, Access.DENY));
  }

  @Test
  void ignoresWhatItDoesNotKnow() {
    assertThat(
            RuleParser.parse(
                "frob \"a\" { policy = \"read\" } acl_prefix \"\" { policy = \"write\" } x = 1"
                    + " intention \"a\" { policy = \"write\" }"))
        .isEmpty();
  }

  @Test
  void readsNamesOfOldTokensAsPrefixes() {
    assertThat(
            RuleParser.parseLegacy(
                "key \"a\" { policy = \"read\" } operator = \"read\" key_prefix \"b\" { policy ="
                    + " \"write\" }"))
        .containsExactly(
            new Rule(Resource.KEY, "a", true, Access.READ),
            new Rule(Resource.OPERATOR, "", false, Access.READ));
  }

  @Test
  void translatesTheRulesOfOldTokens() {
    assertThat(
            RuleParser.translateLegacy(
                "key \"\" { policy = \"read\" } agent \"\" { policy = \"write\" }"))
        .isEqualTo(
            """
            key_prefix "" {
              policy = "read"
            }

            agent_prefix "" {
              policy = "write"
            }\
            """);
    String old =
        """
        operator = "read"
        service "a\\"b\\\\" { policy = "write" intentions = "write" }
        service "c" { policy = "write" }
        """;
    assertThat(RuleParser.parse(RuleParser.translateLegacy(old)))
        .isEqualTo(RuleParser.parseLegacy(old))
        .hasSize(5);
  }

  @Test
  void refusesMalformedRulesWithTheTextsOfConsul() {
    assertRefused(
        "frob",
        "Failed to parse ACL rules: At 1:6: key 'frob' expected start of object ('{') or assignment"
            + " ('=')");
    assertRefused(
        "key \"a\" { policy = \"frob\" }",
        "Invalid key policy: &acl.KeyRule{Prefix:\"a\", Policy:\"frob\","
            + " EnterpriseRule:acl.EnterpriseRule{}}");
    assertRefused("keyring = \"list\"", "Invalid keyring policy: \"list\"");
  }

  @Test
  void refusesGrantsThatAreMissingOrOfAnotherResource() {
    assertRefused("key \"a\" {}", "Invalid key policy");
    assertRefused("session \"a\" { policy = \"list\" }", "Invalid session \"a\" policy: \"list\"");

    assertRefused("acl = \"WRITE\"", "Invalid acl policy: \"WRITE\"");
    assertRefused("acl = 1", "acl must be a string");
    assertRefused("acl { policy = \"write\" }", "acl must be a string");
    assertRefused("key = \"read\"", "key must be a block with a name");
    assertRefused("key { policy = \"read\" }", "key must be a block with a name");
    assertRefused("key \"a\" { policy = [\"read\"] }", "policy must be a string");
    assertRefused(
        "service \"a\" { policy = \"read\" intentions = \"frob\" }",
        "Invalid service intentions: \"frob\"");
    assertRefused("key \"a\" {", "Failed to parse ACL rules: At 1:");
  }

  private static void assertRefused(String rules, String message) {
    assertThatThrownBy(() -> RuleParser.parse(rules))
        .as(rules)
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(message);
  }
}
