package org.consulkv.gossip.serf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class QueryFilterTest {
  private static final Map<String, String> TAGS = Map.of("role", "consul");

  @Test
  void admitsMembersWhoseTagMatches() {
    assertThat(new QueryFilter.Tagged("role", "^con").admits("a", TAGS)).isTrue();
    assertThat(new QueryFilter.Tagged("role", "^x").admits("a", TAGS)).isFalse();
  }

  @Test
  void admitsNoMemberIfTheExpressionWouldExhaustMemory() {
    var filter = new QueryFilter.Tagged("role", "((c{1000}){1000}){1000}|consul");

    assertThat(filter.admits("a", TAGS)).isFalse();
  }
}
