package org.consulkv.server.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RuleReviewTest {
  private static final String WRITES_ALL = "key_prefix '' { policy = 'write' } ";

  @ParameterizedTest
  @ValueSource(
      strings = {
        "keys_prefix 'secret/' { policy = 'deny' }",
        "keys_prefix 'secret/' { polcy = 'DENY' }",
        "wormhole 'a' { policy = 'deny' }",
        "operater = 'deny'",
        "intention 'db' { policy = 'deny' }",
        "namespace 'default' { key_prefix 'secret/' { policy = 'deny' } }",
        "service 'db' { policy = 'write' intention = 'deny' }",
        "key_prefix 'a/' { policy = 'write' key 'a/b' { policy = 'deny' } }",
        "key_prefix 'a/' { policy = 'write' deny = ['a/b'] }",
        "key_prefix '/secret/' { policy = 'deny' }",
        "key '/secret' { policy = 'deny' }",
        "key_prefix 'secret/ ' { policy = 'deny' }",
        "key_prefix 'secret/*' { policy = 'deny' }",
        "service 'db-*' { policy = 'deny' }",
        "service '*' { policy = 'read' intentions = 'deny' }",
        "key 'secret/' { policy = 'deny' }",
        "node '' { policy = 'deny' }",
        "operator = 'deny' operator = 'write'",
        "operator = 'deny' operator = ''",
        "key 'a' { policy = 'deny' policy = 'read' }",
        "service 'a' { policy = 'read' intentions = 'deny' intentions = 'read' }",
        "{'keys_prefix': {'secret/': {'policy': 'deny'}}}",
        "{'key_prefix': [{'/secret/': [{'policy': 'deny'}]}]}",
        "{'key': {'a': {'policy': 'deny', 'policy': 'write'}}}",
        "{'key': {'a': {'policy': 'deny'}}, 'key': {'b': {'policy': 'read'}}}",
        "{'key': {'a': {'policy': 'denied'}}, 'key': {'b': {'policy': 'read'}}}",
        "{'acl': 'deny', 'acl': 'read'}",
        "{'Rules': 'key_prefix \\'secret/\\' { policy = \\'deny\\' }'}",
        WRITES_ALL + "keys_prefix 'prod/' { policy = 'read' }",
        WRITES_ALL + "key_prefix '/prod/' { policy = 'list' }",
        WRITES_ALL + "key_prefix 'prod/*' { policy = 'read' }",
        WRITES_ALL + "key 'prod/' { policy = 'read' }",
        WRITES_ALL + "namespace 'default' { key 'prod' { policy = 'read' } }",
        WRITES_ALL + "key 'prod' { policy = 'read' } key 'prod' { policy = 'write' }",
        "operator = 'write' mesch = 'read'"
      })
  void refusesADenialWithoutEffectAndStillLoadsIt(String rules) {
    assertThatThrownBy(() -> RuleReview.of(text(rules)).requireEffectiveDenials(false))
        .isInstanceOf(RuleParser.InvalidRules.class)
        .hasMessageContaining("line 1");
    assertThat(RuleReview.of(text(rules)).warnings()).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "keys_prefix 'app/' { policy = 'read' }",
        "nosuch 'x' { policy = 'read' }",
        "key_prefix '/app/' { policy = 'write' }",
        "key_prefix 'app/*' { policy = 'read' }",
        "key 'app/' { policy = 'read' }",
        "service '' { policy = 'read' }",
        "key 'a' { policy = 'write' } key 'a' { policy = 'deny' }",
        "key 'a' { policy = 'read' } key 'a' { policy = 'write' }",
        "service 'DB' { policy = 'write' } service 'db' { policy = 'read' }",
        "operator = 'write' operator = 'deny'",
        WRITES_ALL + "keys_prefix 'app/' { policy = 'write' }",
        "node_prefix '' { policy = 'write' } namespace_prefix '' { node_prefix '' { policy = 'read'"
            + " } }",
        WRITES_ALL + "services 'web' { policy = 'read' }"
      })
  void warnsOfAGrantWithoutEffect(String rules) {
    RuleReview review = RuleReview.of(text(rules));

    review.requireEffectiveDenials(false);
    assertThat(review.warnings()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        WRITES_ALL + "key_prefix 'secret/' { policy = 'deny' } key 'secret/a' { policy = 'read' }",
        WRITES_ALL + "key_prefix 'a/' { policy = 'deny' } key_prefix '/a/' { policy = 'deny' }",
        "key_prefix 'app/' { policy = 'write' } key 'app/' { policy = 'deny' }",
        "key 'a' { policy = 'deny' } key 'a' { policy = 'deny' } acl = 'read' acl = 'read'",
        "service 'db' { policy = 'deny' intentions = 'write' } mesh = 'deny' operator = 'write'"
      })
  void acceptsRulesThatDoWhatTheySay(String rules) {
    RuleReview review = RuleReview.of(text(rules));

    review.requireEffectiveDenials(true);
    assertThat(review.warnings()).isEmpty();
  }

  @Test
  void takesReadForADenialWhereTheDefaultAllows() {
    RuleReview review = RuleReview.of(text("key_prefix '/prod/' { policy = 'read' }"));

    assertThatThrownBy(() -> review.requireEffectiveDenials(true))
        .hasMessageContaining("write key_prefix \"prod/\"");
  }

  @Test
  void findsADenialBehindMoreWarningsThanAreShown() {
    RuleReview review = RuleReview.of(text("typo = 1\n".repeat(20) + "typo = 'deny'"));

    assertThatThrownBy(() -> review.requireEffectiveDenials(false)).hasMessageContaining("line 21");
  }

  private static String text(String rules) {
    return rules.replace('\'', '"');
  }
}
