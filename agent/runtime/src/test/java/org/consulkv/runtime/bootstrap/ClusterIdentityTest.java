package org.consulkv.runtime.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.ports.LogStatus.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterIdentityTest {
  private static final ClusterIdentity FIRST = ClusterIdentity.parse("c1");
  private static final Peer S1 = new Peer("s1", "10.0.0.1:8300", true);
  private static final Peer S2 = new Peer("s2", "10.0.0.2:8300", true);

  @Test
  void isTheSameForAllThatRecoverWithTheSameMembers() {
    ClusterIdentity recovered = FIRST.recoveredWith(List.of(S1, S2));
    Peer elsewhere = new Peer("s1", "127.0.0.1:8300", true);
    assertThat(FIRST.recoveredWith(List.of(S2, elsewhere))).isEqualTo(recovered);
    assertThat(recovered).isNotEqualTo(FIRST);
  }

  @Test
  void differsForOtherMembersAndOtherVotes() {
    Peer replica = new Peer("s2", "10.0.0.2:8300", false);
    assertThat(
            List.of(
                FIRST.recoveredWith(List.of(S1)),
                FIRST.recoveredWith(List.of(S2)),
                FIRST.recoveredWith(List.of(S1, S2)),
                FIRST.recoveredWith(List.of(S1, replica)),
                ClusterIdentity.parse("c2").recoveredWith(List.of(S1))))
        .doesNotHaveDuplicates();
  }

  @Test
  void isNewerThanEveryIdentityBeforeIt() {
    ClusterIdentity second = FIRST.recoveredWith(List.of(S1));
    ClusterIdentity third = second.recoveredWith(List.of(S1));
    assertThat(third).isNotEqualTo(second);
    assertThat(second.isNewerThan(FIRST)).isTrue();
    assertThat(third.isNewerThan(second)).isTrue();
    assertThat(third.isNewerThan(FIRST)).isTrue();
    assertThat(FIRST.isNewerThan(third)).isFalse();
    assertThat(third.isNewerThan(third)).isFalse();
  }

  @Test
  void isNeitherOlderNorNewerThanThatOfAnotherRecovery() {
    ClusterIdentity one = FIRST.recoveredWith(List.of(S1));
    ClusterIdentity other = FIRST.recoveredWith(List.of(S2));
    assertThat(one.isNewerThan(other)).isFalse();
    assertThat(other.isNewerThan(one)).isFalse();
    assertThat(one.isNewerThan(ClusterIdentity.parse("c2"))).isFalse();
    assertThat(one.isNewerThan(ClusterIdentity.NONE)).isFalse();
    assertThat(ClusterIdentity.NONE.isNewerThan(one)).isFalse();
  }

  @Test
  void staysShortAfterManyRecoveries() {
    ClusterIdentity identity = FIRST;
    for (int i = 0; i < 100; i++) {
      ClusterIdentity next = identity.recoveredWith(List.of(S1));
      assertThat(next.isNewerThan(identity)).isTrue();
      identity = next;
    }
    assertThat(identity.toString()).hasSizeLessThan(1000);
    assertThat(identity.isRecovered()).isTrue();
  }

  @Test
  void parsesItsTextForm() {
    ClusterIdentity recovered = FIRST.recoveredWith(List.of(S1)).recoveredWith(List.of(S2));
    assertThat(ClusterIdentity.parse(recovered.toString())).isEqualTo(recovered);
    assertThat(ClusterIdentity.parse("")).isEqualTo(ClusterIdentity.NONE);
    assertThat(ClusterIdentity.NONE.recoveredWith(List.of(S1)).isRecovered()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "c1 founding", "c1/", "/c1", "c1//c2", "c1\n", "\0", "é"})
  void rejectsMalformedText(String text) {
    assertThatThrownBy(() -> ClusterIdentity.parse(text))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
