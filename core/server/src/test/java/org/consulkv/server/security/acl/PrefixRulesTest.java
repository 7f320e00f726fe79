package org.consulkv.server.security.acl;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class PrefixRulesTest {
  private static final List<String> NAMES =
      List.of("", "a", "ab", "abc", "abd", "b", "aä", "ä", "abcd");

  @SeededTest(runs = 2)
  void grantExactlyWhatTheRulesGrant(Gen gen) {
    var random = new Random(gen.number());
    List<Access> levels = List.of(Access.DENY, Access.READ, Access.WRITE);
    for (int round = 0; round < 200; round++) {
      boolean allowByDefault = round % 2 == 0;
      List<Rule> rules = new ArrayList<>();
      for (int i = random.nextInt(8); i > 0; i--) {
        rules.add(
            new Rule(
                Resource.EVENT,
                NAMES.get(random.nextInt(NAMES.size() - 1)),
                random.nextBoolean(),
                levels.get(random.nextInt(3))));
      }
      Authorizer model = Authorizer.of(rules, allowByDefault);
      SortedMap<String, Access> prefixes =
          PrefixRules.prefixes(List.copyOf(model.rules()), allowByDefault);

      for (String name : NAMES) {
        Access expected =
            model.allows(Resource.EVENT, Access.WRITE, name)
                ? Access.WRITE
                : model.allows(Resource.EVENT, Access.READ, name) ? Access.READ : Access.DENY;
        assertThat(access(prefixes, name, allowByDefault))
            .as("%s with %s", name, rules)
            .isEqualTo(expected);
      }
    }
  }

  @Test
  void grantNothingFurtherIfATokenHasManyRulesForSingleNames() {
    List<Rule> rules =
        IntStream.range(100, 1000)
            .mapToObj(i -> Rule.exact(Resource.SERVICE, "s" + i, Access.WRITE))
            .toList();

    SortedMap<String, Access> prefixes = PrefixRules.prefixes(rules, false);

    assertThat(prefixes).hasSizeLessThan(5_000);
    assertThat(rules).allMatch(rule -> access(prefixes, rule.name() + "x", false) == Access.DENY);
  }

  private static Access access(
      SortedMap<String, Access> prefixes, String name, boolean allowByDefault) {
    String bytes = new String(name.getBytes(UTF_8), ISO_8859_1);
    for (int length = bytes.length(); length >= 0; length--) {
      Access found = prefixes.get(bytes.substring(0, length));
      if (found != null) {
        return found;
      }
    }
    return allowByDefault ? Access.WRITE : Access.DENY;
  }
}
