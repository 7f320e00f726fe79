package org.consulkv.server.engine.permission;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortableRulesTest {
  private static Authorizer carried(Authorizer authorizer) {
    return PortableRules.of(authorizer).compile();
  }

  @Test
  void keepsEveryResourceAndAccess() {
    List<Rule> rules = new ArrayList<>();
    for (Resource resource : Resource.values()) {
      for (Access access : Access.values()) {
        rules.add(new Rule(resource, resource.isNamed() ? "größe/" + access : "", false, access));
      }
    }
    Authorizer all = Authorizer.of(rules, true);

    assertThat(carried(all)).isEqualTo(all);
  }

  @Test
  void keepsTheDefaultPolicyOfAuthorizersWithoutRules() {
    assertThat(carried(Authorizer.of(List.of(), true)).allows(Resource.KEY, Access.READ)).isTrue();
    assertThat(carried(Authorizer.of(List.of(), false)).allows(Resource.KEY, Access.READ))
        .isFalse();
  }

  @Test
  void aTokenWithAnUnknownRuleAllowsNothing() {
    assertThat(
            List.of(
                new PortableRules.Entry("LATER", "", false, "DENY"),
                new PortableRules.Entry("KEY", "", false, "LATER")))
        .map(rule -> new PortableRules(true, List.of(rule)).compile())
        .containsOnly(Authorizer.of(List.of(), false));
  }

  @Test
  void keepsPrefixRulesApartFromExactOnes() {
    Authorizer both =
        Authorizer.of(
            List.of(
                Rule.prefix(Resource.KEY, "a", Access.DENY),
                Rule.exact(Resource.KEY, "a", Access.READ)),
            true);

    assertThat(carried(both).rules()).isEqualTo(both.rules());
  }
}
