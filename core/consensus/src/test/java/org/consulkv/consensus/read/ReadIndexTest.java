package org.consulkv.consensus.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.peer.FakeRaftState;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReadIndexTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualTime time = new VirtualTime();
  private final FakeRaftState leader = new FakeRaftState("a").leading(7).committed(42);
  private final List<Call> calls = new ArrayList<>();
  private long appliedIndex = 42;
  private final CompletableFuture<Void> nextApplied = new CompletableFuture<>();
  private final ReadIndex readIndex =
      new ReadIndex(
          () -> leader,
          (id, method, _, _) -> {
            var call = new Call(id, method, new CompletableFuture<>());
            calls.add(call);
            return call.answer();
          },
          new SameCluster(),
          index -> index <= appliedIndex ? CompletableFuture.completedFuture(null) : nextApplied,
          time,
          TIMEOUT);

  /// Accepts servers without a cluster identity.
  private static final class SameCluster implements RaftPeerFilter {
    @Override
    public Bytes identity() {
      return Bytes.EMPTY;
    }

    @Override
    public boolean accepts(Bytes other) {
      return other.isEmpty();
    }

    @Override
    public boolean mayVote() {
      return true;
    }

    @Override
    public boolean isMember() {
      return true;
    }

    @Override
    public void refusedBy(String serverId) {}
  }

  private record Call(String to, String method, CompletableFuture<Bytes> answer) {
    void answerNumber(long number) {
      answer.complete(FakeRaftState.number(number));
    }
  }

  @Test
  void readsWithoutCallsIfThisServerIsTheOnlyVoter() {
    leader.voters = List.of(Set.of("a"));

    assertThat(readIndex.barrier()).isCompleted();
    assertThat(calls).isEmpty();
  }

  /// The other voter is removed while reads are queued.
  @Test
  void completesQueuedReadsWhenThisServerBecomesTheOnlyVoter() {
    leader.voters = List.of(Set.of("a", "b"));
    var first = readIndex.barrier();
    var queued = readIndex.barrier();
    leader.voters = List.of(Set.of("a"));

    calls.getFirst().answer().completeExceptionally(lost());

    assertThat(reasonOf(first)).isEqualTo(Reason.NO_LEADER);
    assertThat(queued).isCompleted();
    assertThat(readIndex.barrier()).isCompleted();
  }

  @Test
  void timesOutWithoutAnswersAndThenTriesAgain() {
    leader.voters = List.of(Set.of("a", "b", "c"));
    var silent = readIndex.barrier();

    time.advance(TIMEOUT);
    assertThat(reasonOf(silent)).isEqualTo(Reason.NO_LEADER);

    var next = readIndex.barrier();
    calls.getLast().answerNumber(7);
    assertThat(next).isCompleted();
  }

  @Test
  void needsAMajorityOfBothConfigurationsWhileTheVotersChange() {
    leader.voters = List.of(Set.of("a", "b", "c"), Set.of("a", "d", "e"));
    var read = readIndex.barrier();

    answer("b", 7);
    assertThat(read).isNotDone();
    answer("e", 7);
    assertThat(read).isCompleted();
  }

  @Test
  void failsIfAVoterKnowsOfALaterTerm() {
    leader.voters = List.of(Set.of("a", "b", "c"));
    var read = readIndex.barrier();

    answer("b", 8);

    assertThat(reasonOf(read)).isEqualTo(Reason.NO_LEADER);
  }

  @Test
  void doesNotCountServersOfAnotherCluster() {
    leader.voters = List.of(Set.of("a", "b", "c"));
    var read = readIndex.barrier();

    calls.getFirst().answer().complete(FakeRaftState.number(7).concat(Bytes.utf8("other")));
    assertThat(read).isNotDone();
    calls.getLast().answerNumber(7);
    assertThat(read).isCompleted();
  }

  @Test
  void followerWaitsForTheIndexOfTheLeader() {
    leader.following("b");
    var read = readIndex.barrier();

    answer("b", 43);
    assertThat(read).isNotDone();
    nextApplied.complete(null);
    assertThat(read).isCompleted();
  }

  @Test
  void timesOutIfTheServerDoesNotApplyCommittedEntries() {
    leader.following("b");
    var read = readIndex.barrier();
    answer("b", 43);

    time.advance(ReadIndex.APPLY_TIMEOUT);

    assertThat(reasonOf(read)).isEqualTo(Reason.NO_LEADER);
    assertThat(nextApplied).as("the future that other reads share").isNotDone();
  }

  @Test
  void followerThatIsBehindStopsWaitingUntilItHasAppliedTheLateEntry() {
    leader.following("b");
    var first = readIndex.tryBarrier();
    calls.getLast().answerNumber(43);
    time.advance(ReadIndex.PROMPT_TIMEOUT);
    assertThat(first).isCompletedWithValue(false);

    var second = readIndex.tryBarrier();
    calls.getLast().answerNumber(44);
    assertThat(second).isCompletedWithValue(false);

    appliedIndex = 43;
    var third = readIndex.tryBarrier();
    calls.getLast().answerNumber(44);
    nextApplied.complete(null);
    assertThat(third).isCompletedWithValue(true);
  }

  @Test
  void failsAtOnceWithoutAKnownLeader() {
    leader.leader = Optional.empty();
    leader.leads = false;

    assertThat(reasonOf(readIndex.barrier())).isEqualTo(Reason.NO_LEADER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readsThatArriveDuringARequestShareTheNextOne(boolean leads) {
    leader.voters = List.of(Set.of("a", "b"));
    if (!leads) {
      leader.following("b");
    }
    var first = readIndex.barrier();
    var later = List.of(readIndex.barrier(), readIndex.barrier(), readIndex.barrier());
    assertThat(calls).hasSize(1);

    calls.getFirst().answerNumber(7);
    assertThat(first).isCompleted();
    assertThat(later).noneMatch(CompletableFuture::isDone);

    calls.getLast().answerNumber(7);
    assertThat(later).allSatisfy(read -> assertThat(read).isCompleted());
    assertThat(calls).hasSize(2);
  }

  /// etcd 20418. The confirmations of the first read were sent before the pause, in which another
  /// server was elected. The second read arrives before them, and before or after the timeout.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void confirmationsFromBeforeAPauseDoNotCountForALaterRead(boolean timedOut) {
    leader.voters = List.of(Set.of("a", "b", "c"));
    var _ = readIndex.barrier();
    List<Call> beforePause = List.copyOf(calls);
    if (timedOut) {
      time.advance(TIMEOUT);
    }

    var read = readIndex.barrier();
    beforePause.forEach(call -> call.answerNumber(7));

    assertThat(read).isNotDone();
    calls.getLast().answerNumber(8);
    assertThat(reasonOf(read)).isEqualTo(Reason.NO_LEADER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anIndexFromBeforeAPauseDoesNotCountForALaterReadOfAFollower(boolean timedOut) {
    leader.following("b");
    var _ = readIndex.barrier();
    if (timedOut) {
      time.advance(TIMEOUT.multipliedBy(2));
    }
    leader.following("c");

    var read = readIndex.barrier();
    answer("b", 42);
    answer("c", 43);

    assertThat(read).isNotDone();
    nextApplied.complete(null);
    assertThat(read).isCompleted();
  }

  private void answer(String from, long number) {
    calls.stream()
        .filter(call -> call.to().equals(from))
        .findFirst()
        .orElseThrow()
        .answerNumber(number);
  }

  private static RpcException lost() {
    return new RpcException(RpcException.Reason.LOST, "connection lost");
  }

  private static Reason reasonOf(CompletableFuture<Void> failed) {
    assertThat(failed).isCompletedExceptionally();
    return failed.handle((_, failure) -> ((LogException) rootOf(failure)).reason()).join();
  }

  private static Throwable rootOf(Throwable failure) {
    return failure.getCause() == null ? failure : failure.getCause();
  }
}
