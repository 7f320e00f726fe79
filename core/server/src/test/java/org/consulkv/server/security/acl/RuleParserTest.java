package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.acl.Policy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
  void refusesMalformedRulesWithThePhrasesThatProgramsSearchFor() {
    assertRefused(
        "frob",
        "Failed to parse ACL rules: At 1:6: key 'frob' expected start of object ('{') or assignment"
            + " ('=')");
    assertRefused(
        "key \"a\" { policy = \"frob\" }",
        "Invalid key policy: \"frob\" in line 1 (key \"a\"): must be \"read\", \"list\", \"write\""
            + " or \"deny\"");
    assertRefused("keyring = \"list\"", "Invalid keyring policy: \"list\"");
  }

  @Test
  void refusesGrantsThatAreMissingOrOfAnotherResource() {
    assertRefused("key \"a\" {}", "Invalid key policy");
    assertRefused("session \"a\" { policy = \"list\" }", "Invalid session policy: \"list\"");

    assertRefused("acl = \"WRITE\"", "Invalid acl policy: \"WRITE\"");
    assertRefused("acl = 1", "acl must be a string");
    assertRefused("acl { policy = \"write\" }", "acl must be a string");
    assertRefused("key = \"read\"", "key must be a block with a name");
    assertRefused("key { policy = \"read\" }", "key must be a block with a name");
    assertRefused("key \"a\" { policy = [\"read\"] }", "policy must be a string");
    assertRefused(
        "service \"a\" { policy = \"read\" intentions = \"frob\" }",
        "Invalid service intentions policy: \"frob\"");
    assertRefused("key \"a\" {", "Failed to parse ACL rules: At 1:");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "INTENTION")
  void namesTheLineAndTheValidValuesOfAMisspelledPolicy(Resource resource) {
    String valid =
        resource == Resource.KEY
            ? "must be \"read\", \"list\", \"write\" or \"deny\""
            : "must be \"read\", \"write\" or \"deny\"";
    List<String> suffixes = resource.isNamed() ? List.of("", "_prefix") : List.of("");
    List<String> forms =
        resource.isNamed()
            ? List.of(
                "\nKIND \"a\" {\npolicy = \"raed\" }",
                "{\"KIND\":\n{\"a\":\n{\"policy\": \"raed\"}}}")
            : List.of("\n\nKIND = \"raed\"", "{\n\n\"KIND\": \"raed\"}");
    for (String suffix : suffixes) {
      String kind = resource.word() + suffix;
      for (String form : forms) {
        assertThatThrownBy(() -> RuleParser.parse(form.replace("KIND", kind)))
            .hasMessageStartingWith("Invalid " + kind + " policy: \"raed\" in line 3")
            .hasMessageEndingWith(valid);
      }
    }
  }

  @Test
  void namesTheLineOfMisspelledIntentions() {
    assertRefused(
        "service_prefix \"\" {\npolicy = \"read\"\nintentions = \"list\" }",
        "Invalid service_prefix intentions policy: \"list\" in line 3 (service_prefix \"\"): must"
            + " be \"read\", \"write\" or \"deny\"");
  }

  @Test
  void pointsToAMisspelledFieldIfThePolicyIsMissing() {
    assertRefused(
        "node \"a\" {\npolcy = \"read\" }",
        "Invalid node policy: missing in line 1 (node \"a\"): policy must be \"read\", \"write\" or"
            + " \"deny\"; line 2: \"polcy\" is not a field of node rules and has no effect; did you"
            + " mean \"policy\"?");
  }

  @Test
  void warnsOfRulesAndFieldsWithoutEffect() {
    String rules =
        """
        keys_prefix "a" { policy = "read" }
        service "web" {
          Policy = "read"
          intention = "write"
        }
        node "n" { policy = "read" intentions = "read" }
        """;
    assertThat(warnings(rules))
        .map(RuleWarning::text)
        .containsExactly(
            "line 1: \"keys_prefix\" is not a kind of rule and has no effect; did you mean"
                + " \"key_prefix\"?",
            "line 4: \"intention\" is not a field of service rules and has no effect; did you mean"
                + " \"intentions\"?",
            "line 6: \"intentions\" is not a field of node rules and has no effect; expected"
                + " policy");
    assertThat(RuleParser.ignoredNames(rules)).containsExactly("keys_prefix");
    assertThat(warnings(Policy.globalManagement().rules())).isEmpty();
  }

  @Test
  void boundsTheNumberAndLengthOfWarnings() {
    List<String> warnings =
        warnings(("x".repeat(1000) + " = 1\n").repeat(100)).stream()
            .map(RuleWarning::text)
            .toList();
    assertThat(warnings).hasSize(9).endsWith("further names without effect: 92");
    assertThat(String.join("", warnings)).hasSizeLessThan(3000);
  }

  private static List<RuleWarning> warnings(String rules) {
    return RuleReview.of(rules).warnings();
  }

  private static void assertRefused(String rules, String message) {
    assertThatThrownBy(() -> RuleParser.parse(rules))
        .as(rules)
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(message);
  }

  @Test
  void warnsOfAStarInAName() {
    String rules = "operator = \"read\"\nkey_prefix \"teams/pay/*\" { policy = \"write\" }";

    assertThat(warnings(rules))
        .map(RuleWarning::text)
        .containsExactly(
            "line 2: the * in \"teams/pay/*\" is not a wildcard and matches only itself; key_prefix"
                + " \"teams/pay/\" covers all names that start with the text before it");
    assertThat(RuleParser.ignoredNames(rules)).isEmpty();
    assertThat(warnings("service \"*\" { policy = \"read\" }\n".repeat(20)))
        .map(RuleWarning::text)
        .hasSize(9)
        .first()
        .asString()
        .contains("service_prefix \"\"");
  }

  @Test
  void reportsTheKindAndLineOfEachWarning() {
    assertThat(
            warnings(
                "keys = 1\nwormhole = 1\nwormhole_prefix = 1\nkey \"*\" { policy = \"read\" }"))
        .map(warning -> warning.line() + " " + warning.kind().text())
        .containsExactly("1 unknown-name", "2 foreign-rule", "3 unknown-name", "4 wildcard");
  }
}
