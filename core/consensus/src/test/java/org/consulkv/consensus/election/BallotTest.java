package org.consulkv.consensus.election;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.junit.jupiter.api.Test;

class BallotTest {
  private static final Set<String> THREE = Set.of("a", "b", "c");
  private static final LogCompleteness INTACT = new LogCompleteness(0, 4);
  private static final LogCompleteness INCOMPLETE = new LogCompleteness(5, 4);
  private static final LogCompleteness LAST_LEADER = new LogCompleteness(0, 5);

  @Test
  void countsTheVotesOfIntactServersAtOnce() {
    assertThat(counts(List.of(THREE), INTACT, INTACT)).isTrue();
  }

  @Test
  void anIncompleteServerNeitherElectsNorIsElectedWithOneOther() {
    assertThat(counts(List.of(THREE), INTACT, INCOMPLETE)).isFalse();
    assertThat(counts(List.of(THREE), INCOMPLETE, INTACT)).isFalse();
  }

  @Test
  void theVotesOfAllElectDespiteLostEntries() {
    assertThat(counts(List.of(THREE), INCOMPLETE, INCOMPLETE, INCOMPLETE)).isTrue();
  }

  @Test
  void theLeaderOfTheTermOfALossMakesUpForIt() {
    assertThat(counts(List.of(THREE), LAST_LEADER, INCOMPLETE)).isTrue();
    assertThat(counts(List.of(THREE), INCOMPLETE, LAST_LEADER)).isTrue();
  }

  @Test
  void anIncompleteCandidateNeedsAMajorityWithoutItself() {
    List<Set<String>> five = List.of(Set.of("a", "b", "c", "d", "e"));
    assertThat(counts(five, INCOMPLETE, INTACT, INTACT)).isFalse();
    assertThat(counts(five, INCOMPLETE, INTACT, INTACT, INTACT)).isTrue();
  }

  @Test
  void needsBothGroupsWhileTheMembersChange() {
    assertThat(counts(List.of(THREE, Set.of("a", "b", "c", "d")), INTACT, INTACT, INCOMPLETE))
        .isFalse();
  }

  @Test
  void aVoteFromOutsideTheGroupMakesUpForNoLoss() {
    assertThat(counts(List.of(Set.of("a", "c", "d")), INCOMPLETE, INTACT, INTACT)).isFalse();
  }

  @Test
  void aLeaderThatLostEntriesDoesNotVouchForItsTerm() {
    var eligibility = new Eligibility();
    eligibility.restore(0, 5);
    assertThat(eligibility.completeness(5)).isEqualTo(LAST_LEADER);
    eligibility.restore(5, 5);
    assertThat(eligibility.completeness(5)).isEqualTo(INCOMPLETE);
  }

  @Test
  void aVoteCarriesTheCompletenessOfTheLog() {
    RequestVoteReplyProto plain = RequestVoteReplyProto.getDefaultInstance();
    assertThat(LogCompleteness.of(INCOMPLETE.addTo(plain))).isEqualTo(INCOMPLETE);
  }

  /// Returns whether the last vote counts. The candidate is a, and the voters are b, c and so on.
  private static boolean counts(
      List<Set<String>> groups, LogCompleteness candidate, LogCompleteness... votes) {
    var ballot = new Ballot(groups, "a", candidate);
    for (int i = 0; i < votes.length; i++) {
      ballot.add(Character.toString('b' + i), votes[i]);
    }
    return ballot.counts(votes[votes.length - 1]);
  }
}
