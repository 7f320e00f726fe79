package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.consulkv.consensus.RaftRequest.LogPosition.NONE;

import java.util.List;
import java.util.Set;
import org.consulkv.consensus.RaftInvariants.Delivery;
import org.consulkv.consensus.RaftRequest.Append;
import org.consulkv.consensus.RaftRequest.Entry;
import org.consulkv.consensus.RaftRequest.LogPosition;
import org.consulkv.consensus.RaftRequest.Reply;
import org.consulkv.consensus.RaftRequest.Snapshot;
import org.consulkv.consensus.RaftRequest.Vote;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Each test begins with the leader `a` in term 1, whose first entry `b` and `c` have.
class RaftInvariantsTest {
  private static final Set<String> ABC = Set.of("a", "b", "c");
  private static final Set<String> ADE = Set.of("a", "d", "e");
  private static final String MAJORITY = "only entries that a majority acknowledged are committed";

  private final RaftInvariants invariants = new RaftInvariants();

  @BeforeEach
  void electTheFirstLeader() {
    accept(new Vote("a", "b", 1, NONE));
    accept(append("a", "b", 1, NONE, voters(1, 0, List.of(ABC))));
    accept(append("a", "c", 1, NONE, voters(1, 0, List.of(ABC))));
    invariants.sent(commit("a", 1, 0));
  }

  @Test
  void acceptsANewLeaderThatReplacesUncommittedEntries() {
    invariants.sent(append("a", "b", 1, at(1, 0), command(1, 1, "x")));
    accept(new Vote("b", "c", 2, at(1, 0)));
    accept(append("b", "a", 2, at(1, 0), voters(2, 1, List.of(ABC)), command(2, 2, "y")));
    invariants.sent(commit("b", 2, 2));
    invariants.sent(commit("a", 1, 0));

    assertThat(invariants).hasToString("leaders=2 committed=3");
  }

  @Test
  void refusesTwoLeadersInOneTerm() {
    assertViolates("one leader per term", commit("c", 1, 0));
  }

  @Test
  void refusesALeaderWithoutAMajorityOfVotes() {
    assertViolates("a majority elects the leader", commit("b", 2, 0));

    invariants.sent(new Vote("c", "b", 3, at(1, 0)));
    assertViolates(
        "a majority elects the leader", append("c", "b", 3, at(1, 0), voters(3, 1, List.of(ABC))));
  }

  @Test
  void refusesASecondVoteAfterARestart() {
    invariants.restarted("b");

    assertViolates("one vote per server and term", new Vote("c", "b", 1, at(1, 0)));
  }

  @Test
  void countsACandidacyAsAVote() {
    assertViolates("one vote per server and term", new Vote("b", "c", 1, at(1, 0)));
  }

  @Test
  void refusesAVoteForAShorterLog() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x")));

    assertViolates("up to date", new Vote("c", "b", 2, at(1, 0)));
  }

  @Test
  void refusesAnAcknowledgementAfterAVoteForALogWithoutTheEntry() {
    Delivery slow = deliver(append("a", "b", 1, at(1, 0), command(1, 1, "x")));
    accept(new Vote("c", "b", 2, at(1, 0)));

    assertThatThrownBy(() -> invariants.replied(slow, new Reply(1, true)))
        .hasMessageContaining("up to date");
  }

  @Test
  void refusesAReplyWithAnEarlierTerm() {
    accept(new Vote("c", "b", 2, at(1, 0)));
    Delivery heartbeat = deliver(commit("a", 1, 0));

    assertThatThrownBy(() -> invariants.replied(heartbeat, new Reply(1, false)))
        .hasMessageContaining("terms never decrease");
  }

  @Test
  void refusesToFollowALeaderOfAnEarlierTerm() {
    accept(new Vote("c", "b", 2, at(1, 0)));
    Delivery heartbeat = deliver(commit("a", 1, 0));

    assertThatThrownBy(() -> invariants.replied(heartbeat, new Reply(2, true)))
        .hasMessageContaining("terms never decrease");
  }

  @Test
  void refusesAnEarlierTermAfterARestart() {
    accept(new Vote("c", "b", 3, at(1, 0)));
    invariants.restarted("b");

    assertViolates("terms never decrease", new Vote("b", "a", 2, at(1, 0)));
  }

  @Test
  void refusesAFollowerThatLacksAnEntryWhichItAcknowledged() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x"), command(1, 2, "y")));
    Delivery next = deliver(append("a", "b", 1, at(1, 2)));

    assertThatThrownBy(() -> invariants.replied(next, new Reply(1, false, 1)))
        .hasMessageContaining("a follower has what it acknowledged");
  }

  @Test
  void refusesTwoCommandsAtOnePosition() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x")));

    assertViolates("log matching", append("a", "c", 1, at(1, 0), command(1, 1, "y")));
  }

  @Test
  void refusesAnEntryWithTwoPredecessors() {
    invariants.sent(append("a", "b", 1, at(1, 0), command(1, 1, "x"), command(1, 2, "y")));
    accept(new Vote("b", "c", 3, at(1, 2)));

    assertViolates("log matching", append("b", "c", 3, at(2, 1), command(1, 2, "y")));
  }

  @Test
  void refusesALeaderThatReplacesItsEntries() {
    accept(new Vote("b", "c", 2, at(1, 1)));

    assertViolates("a leader only appends", append("b", "c", 2, at(1, 0), command(2, 1, "x")));
  }

  @Test
  void refusesACommitIndexOrSnapshotWithoutAMajority() {
    Delivery refused = deliver(append("a", "b", 1, at(1, 0), command(1, 1, "x")));
    invariants.replied(refused, new Reply(1, false));

    assertViolates(MAJORITY, commit("a", 1, 1));
    assertViolates(MAJORITY, new Snapshot("a", "c", 1, at(1, 1), true));
  }

  /// Figure 8 of the paper.
  @Test
  void refusesToCommitAnEntryOfAnEarlierTermByCounting() {
    accept(new Vote("a", "b", 2, at(1, 1)));
    accept(append("a", "b", 2, at(1, 0), command(1, 1, "x")));

    assertViolates(MAJORITY, commit("a", 2, 1));
  }

  @Test
  void needsBothMajoritiesUntilAJointConfigurationIsCommitted() {
    Entry joint = voters(1, 1, List.of(ADE, ABC));
    accept(append("a", "d", 1, at(1, 0), joint));
    assertViolates(MAJORITY, commit("a", 1, 1));

    accept(append("a", "b", 1, at(1, 0), joint));
    accept(append("a", "d", 1, at(1, 1), command(1, 2, "x")));
    invariants.sent(commit("a", 1, 2));

    assertThat(invariants).hasToString("leaders=1 committed=3");
  }

  @Test
  void refusesALeaderThatLacksACommittedEntry() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x")));
    invariants.sent(commit("a", 1, 1));
    invariants.sent(new Vote("c", "b", 2, at(1, 0)));

    assertViolates("later leaders have every committed entry", commit("c", 2, 0));
  }

  @Test
  void refusesToCommitAnEntryThatALaterLeaderLacks() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x")));
    invariants.sent(new Vote("c", "b", 2, at(1, 0)));
    invariants.sent(commit("c", 2, 0));

    assertViolates("later leaders have every committed entry", commit("a", 1, 1));
  }

  @Test
  void refusesToCommitEntriesThatFollowAnotherOneThanTheCommitted() {
    accept(append("a", "b", 1, at(1, 0), command(1, 1, "x"), command(1, 2, "y")));
    accept(new Vote("c", "d", 2, at(1, 0)));
    accept(append("c", "d", 2, at(1, 0), voters(2, 1, List.of(Set.of("c", "d")))));
    invariants.sent(commit("c", 2, 1));

    assertViolates("committed entries never change", commit("a", 1, 2));
  }

  private void assertViolates(String invariant, RaftRequest request) {
    assertThatThrownBy(() -> accept(request))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(invariant);
  }

  private void accept(RaftRequest request) {
    invariants.replied(deliver(request), new Reply(request.term(), true));
  }

  private Delivery deliver(RaftRequest request) {
    invariants.sent(request);
    return invariants.delivered(request);
  }

  private static Append append(
      String from, String to, long term, LogPosition previous, Entry... entries) {
    return new Append(from, to, term, previous, List.of(entries), -1);
  }

  /// A heartbeat with a commit index.
  private static Append commit(String from, long term, long index) {
    return new Append(from, from.equals("b") ? "c" : "b", term, NONE, List.of(), index);
  }

  private static Entry command(long term, long index, String command) {
    return new Entry(at(term, index), List.of(command), List.of());
  }

  private static Entry voters(long term, long index, List<Set<String>> voters) {
    return new Entry(at(term, index), List.of(), voters);
  }

  private static LogPosition at(long term, long index) {
    return new LogPosition(term, index);
  }
}
