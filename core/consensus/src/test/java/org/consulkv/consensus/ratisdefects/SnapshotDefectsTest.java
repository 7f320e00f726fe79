package org.consulkv.consensus.ratisdefects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.consulkv.consensus.ratisdefects.Messages.command;
import static org.consulkv.consensus.ratisdefects.Messages.commands;
import static org.consulkv.consensus.ratisdefects.Messages.configuration;
import static org.consulkv.consensus.ratisdefects.Messages.entries;
import static org.consulkv.consensus.ratisdefects.Messages.snapshot;
import static org.consulkv.consensus.ratisdefects.Messages.voteRequest;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.assertThatResult;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.await;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.fixed;
import static org.consulkv.consensus.ratisdefects.UnmodifiedRatis.inBackground;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Defects of a follower that receives a snapshot.
class SnapshotDefectsTest {
  @TempDir Path directory;
  private UnmodifiedRatis ratis;

  @BeforeEach
  void create() {
    ratis = new UnmodifiedRatis(directory);
  }

  @AfterEach
  void close() throws IOException {
    ratis.close();
  }

  @Test
  void takesTheConfigurationOfASnapshotThatItRejects() throws IOException {
    ratis.start();
    ratis.append(entries(2, command(2, 0)));

    InstallSnapshotResult result =
        ratis.install(
            snapshot(1, 10).setLastRaftConfigurationLogEntryProto(configuration(1, 5, "n0", "n1")));

    assertThat(result).isEqualTo(InstallSnapshotResult.NOT_LEADER);
    assertThat(ratis.voters())
        .as(fixed("the clearing of the configuration in RaftReceiver.installSnapshot"))
        .containsExactly("n0", "n1");
  }

  @Test
  void forgetsTheConfigurationOfASnapshotWhileItCatchesUp() throws IOException {
    ratis.start();
    LogEntryProto latest = configuration(1, 20, "n0", "n1", "n2", "n3", "n4");
    assertThat(ratis.install(snapshot(1, 10).setLastRaftConfigurationLogEntryProto(latest)))
        .isEqualTo(InstallSnapshotResult.SUCCESS);
    assertThat(ratis.voters()).hasSize(5);

    ratis.append(commands(11, 11));

    assertThat(ratis.voters())
        .as(fixed("the change of the configuration's index in RaftReceiver.installSnapshot"))
        .containsExactly("n0", "n1", "n2");
  }

  @Test
  void failsAllLaterEntriesAfterASnapshotOvertakesAWrite() throws IOException {
    ratis.start();
    ratis.appendSlowly(commands(0, 0));
    var _ = ratis.send(commands(1, 1));

    String fixed = fixed("the first call of awaitWrites in RaftReceiver.installSnapshot");
    assertThatResult(inBackground(() -> ratis.install(snapshot(1, 10))), fixed)
        .isEqualTo(InstallSnapshotResult.SUCCESS);
    ratis.finishSync();

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(catchThrowable(() -> ratis.append(commands(11, 11))))
          .as(fixed)
          .hasRootCauseInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void closesAfterASnapshotThatEndsBeforeItsLog() throws IOException {
    ratis.start();
    ratis.append(commands(0, 4));
    var _ = ratis.install(snapshot(1, 2));

    await(CompletableFuture.anyOf(ratis.send(commands(5, 5)), ratis.machine.closed));

    assertThat(ratis.machine.closed)
        .as(fixed("the heartbeat in RaftReceiver.reconcileLog"))
        .isDone();
  }

  @Test
  void keepsEntriesThatConflictWithASnapshot() throws IOException {
    ratis.start();
    ratis.append(commands(0, 4));

    assertThat(ratis.install(snapshot(2, 2))).isEqualTo(InstallSnapshotResult.SUCCESS);

    String fixed = fixed("the truncation in RaftReceiver.reconcileLog");
    assertThat(ratis.log().getLastEntryTermIndex()).as(fixed).isEqualTo(TermIndex.valueOf(1, 4));
    // The candidate lacks the committed entry of term 2 at index 2.
    RequestVoteReplyProto vote =
        ratis.server().requestVote(voteRequest(3, TermIndex.valueOf(1, 4)));
    assertThat(vote.getServerReply().getSuccess()).as(fixed).isTrue();
  }

  /// A rename that fails leaves the same files as a crash before it.
  @Test
  void hasNoSnapshotBetweenTwoRenames() throws IOException {
    ratis.start();
    assertThat(ratis.install(snapshot(1, 10))).isEqualTo(InstallSnapshotResult.SUCCESS);
    await(
        "the snapshot is loaded",
        () -> ratis.machine.getLifeCycleState() == LifeCycle.State.RUNNING);
    assertThat(ratis.file("sm/snapshot.1_10")).exists();
    File received = ratis.file("tmp/snapshot-20").toFile();
    ratis.machine.onPause =
        () -> assertThat(received.renameTo(directory.resolve("away").toFile())).isTrue();

    assertThatIOException().isThrownBy(() -> ratis.install(snapshot(1, 20)));

    assertThat(ratis.file("sm/snapshot.1_10"))
        .as(fixed("the directories of SnapshotReceiver"))
        .doesNotExist();
  }
}
