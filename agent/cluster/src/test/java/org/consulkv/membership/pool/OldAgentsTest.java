package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.membership.Member;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OldAgentsTest {
  private final List<Member> pool = new ArrayList<>();
  private final OldAgents old = new OldAgents("self", () -> pool);

  private void join(String name, String release, MemberStatus status) {
    Map<String, String> tags = Map.of("role", "node", "ckv", release + " b1eab545");
    pool.add(Pool.toMember(PoolMember.of(name, "10.0.0.2", tags, status)));
    old.onPoolEvent(PoolMember.joined(name, "10.0.0.2", tags));
  }

  @ParameterizedTest
  @CsvSource({
    "1.1.0,true",
    "2.0.0,true",
    "2.1.3,true",
    "2.2.0,true",
    "2.3.0,false",
    "2.20.0,false",
    "2.10.0,false",
    "unknown,false"
  })
  void refusesTheReleasesBeforeThePreviousOne(String release, boolean isRefused) {
    join("self", "2.3.0", MemberStatus.ALIVE);
    join("a", release, MemberStatus.ALIVE);

    assertThat(old.areAloneAt("10.0.0.2")).isEqualTo(isRefused);
    assertThat(old.areAloneAt("10.0.0.3")).isFalse();
  }

  @Test
  void refusesNoAgentThatFollowsAnOldOneOrSharesItsAddress() {
    join("gone", "2.1.0", MemberStatus.FAILED);
    assertThat(old.areAloneAt("10.0.0.2")).isFalse();

    join("old", "2.1.0", MemberStatus.ALIVE);
    join("new", "2.3.0", MemberStatus.ALIVE);
    assertThat(old.areAloneAt("10.0.0.2")).isFalse();
  }
}
