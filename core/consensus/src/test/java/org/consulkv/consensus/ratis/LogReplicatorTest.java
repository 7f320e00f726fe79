package org.consulkv.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogReplicatorTest {
  private final VirtualTime time = new VirtualTime();
  private final SimulatedFollower follower = new SimulatedFollower(time);
  private final LogReplicator replicator = new LogReplicator(follower, time);

  LogReplicatorTest() {
    follower.heartbeatSent();
  }

  @Test
  void sendsOneRequestAtATimeUntilTheFollowerAcceptsOne() throws IOException {
    follower.leaderLast = 100;
    replicator.send();
    assertThat(follower.sent).hasSize(1);

    replicator.completed(follower.accept(follower.sent.removeFirst()));
    replicator.send();
    assertThat(follower.sent).hasSize(LogReplicator.MAX_REQUESTS);
  }

  @Test
  void sendsLostEntriesAgainAfterAPause() throws IOException {
    follower.leaderLast = 1;
    replicator.send();
    replicator.completed(follower.lose(follower.sent.removeFirst()));

    replicator.send();
    assertThat(follower.sent).isEmpty();
    assertThat(replicator.untilNext()).isEqualTo(LogReplicator.RETRY_PAUSE);

    time.advance(LogReplicator.RETRY_PAUSE);
    replicator.send();
    assertThat(follower.sent.getFirst().request().getEntries(0).getIndex()).isZero();
  }

  @Test
  void notifiesTheFollowerOfANewCommitIndexWithoutWaitingForAHeartbeat() throws IOException {
    follower.leaderLast = 0;
    replicator.send();
    replicator.completed(follower.accept(follower.sent.removeFirst()));
    replicator.send();
    assertThat(follower.sent).isEmpty();

    follower.leaderCommit = 0;
    replicator.send();
    assertThat(follower.sent).hasSize(1);
    assertThat(follower.sent.getFirst().request().getLeaderCommit()).isZero();
    replicator.send();
    assertThat(follower.sent).as("once").hasSize(1);
  }

  /// The budget of messages for each write and follower.
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  void aWriteCostsASecondMessageOnlyIfTheFollowerHasReaders(boolean hasReaders, int messages)
      throws IOException {
    follower.hasReaders = hasReaders;
    int sent = 0;
    for (int write = 0; write < 20; write++) {
      follower.leaderLast++;
      sent += deliver();
      follower.leaderCommit++;
      sent += deliver();
      time.advance(Duration.ofMillis(1));
    }
    assertThat(sent).isEqualTo(20 * messages);
  }

  @Test
  void announcesTheLastCommitToAFollowerWithoutReadersAfterAShortDelay() throws IOException {
    follower.hasReaders = false;
    follower.leaderLast = 0;
    deliver();
    follower.leaderCommit = 0;
    assertThat(replicator.trySend()).as("the waiting thread must wake earlier").isFalse();
    assertThat(deliver()).isZero();
    assertThat(replicator.untilNext()).isEqualTo(LogReplicator.ANNOUNCE_DELAY);
    assertThat(replicator.trySend()).isTrue();

    time.advance(LogReplicator.ANNOUNCE_DELAY);
    assertThat(deliver()).isEqualTo(1);
    assertThat(follower.isUpToDate()).isTrue();
    assertThat(replicator.untilNext()).isGreaterThan(LogReplicator.ANNOUNCE_DELAY);
  }

  /// Sends what is due, lets the follower answer, and returns the number of requests.
  private int deliver() throws IOException {
    int count = 0;
    for (replicator.send(); !follower.sent.isEmpty(); replicator.send()) {
      replicator.completed(follower.accept(follower.sent.removeFirst()));
      count++;
    }
    return count;
  }

  @Test
  void sendsASnapshotOnlyToAFollowerThatAnswers() throws IOException {
    follower.leaderLast = 50;
    follower.leaderCommit = 50;
    follower.leaderFirst = 40;
    replicator.send();
    assertThat(follower.snapshots).isZero();

    time.advance(SimulatedFollower.HEARTBEAT);
    replicator.send();
    replicator.completed(follower.accept(follower.sent.removeFirst()));
    replicator.send();
    assertThat(follower.snapshots).isEqualTo(1);
    assertThat(follower.last).isGreaterThanOrEqualTo(39);
  }

  @Test
  void sendsWithoutBlockingOnlyWhileTheFollowerKeepsUp() throws IOException {
    follower.leaderLast = 0;
    assertThat(replicator.trySend()).as("before the first reply").isFalse();
    replicator.send();
    replicator.completed(follower.accept(follower.sent.removeFirst()));

    follower.leaderLast = 1;
    assertThat(replicator.trySend()).isTrue();
    assertThat(follower.sent).hasSize(1);

    follower.leaderLast = 100;
    assertThat(replicator.trySend()).as("far behind").isFalse();
    assertThat(follower.sent).hasSize(1);
  }

  /// Otherwise no thread would send when the pause ends.
  @Test
  void leavesThePauseAfterALossToTheThreadThatWaits() throws IOException {
    follower.leaderLast = 0;
    replicator.send();
    replicator.completed(follower.accept(follower.sent.removeFirst()));
    for (int entry = 1; entry <= 2; entry++) {
      follower.leaderLast = entry;
      replicator.send();
    }

    replicator.completed(follower.lose(follower.sent.removeLast()));
    replicator.completed(follower.accept(follower.sent.removeFirst()));

    assertThat(replicator.trySend()).isFalse();
  }

  @Test
  void reportsALaterTerm() throws IOException {
    follower.leaderLast = 0;
    replicator.send();
    replicator.completed(follower.reply(follower.sent.removeFirst(), AppendResult.NOT_LEADER));
    assertThat(follower.laterTerm).isEqualTo(SimulatedFollower.LATER_TERM);
  }

  /// Requests and replies are lost, delayed and reordered, and the leader truncates its log. Then
  /// the faults stop.
  @SeededTest(runs = 300)
  void replicatesEveryEntryAndTheCommitIndexDespiteFaults(Gen gen) throws IOException {
    for (int step = 0; step < 20 * gen.size(); step++) {
      follower.appendToLeader(gen.below(4));
      follower.hasReaders ^= gen.onceIn(10);
      if (gen.onceIn(50)) {
        follower.truncateLeader(gen.below(10));
      }
      run(gen, true);
    }
    for (int step = 0; step < 400 && !follower.isUpToDate(); step++) {
      run(gen, false);
    }
    assertThat(follower.isUpToDate()).as("%s", follower).isTrue();
  }

  private void run(Gen gen, boolean faults) throws IOException {
    if (gen.onceIn(2) || !replicator.trySend()) {
      replicator.send();
    }
    assertThat(replicator.unanswered()).isLessThanOrEqualTo(LogReplicator.MAX_REQUESTS);
    assertThat(follower.sent.size())
        .isLessThanOrEqualTo(LogReplicator.MAX_REQUESTS + LogReplicator.MAX_HEARTBEATS);
    while (!follower.sent.isEmpty() && !(faults && gen.onceIn(3))) {
      var next = follower.sent.remove(faults ? gen.below(follower.sent.size()) : 0);
      if (faults && gen.onceIn(6)) {
        boolean arrived = gen.onceIn(2);
        if (arrived) {
          follower.accept(next); // only its reply is lost
        }
        replicator.completed(follower.lose(next));
      } else {
        replicator.completed(follower.accept(next));
      }
    }
    Duration wait = replicator.untilNext();
    assertThat(wait).isPositive();
    time.advance(faults ? wait.dividedBy(1 + gen.below(3)) : wait);
  }
}
