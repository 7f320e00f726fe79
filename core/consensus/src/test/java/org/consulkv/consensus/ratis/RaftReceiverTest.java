package org.consulkv.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.replica.LogRetention;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@IntegrationTier
class RaftReceiverTest {
  private final Replica<Long> replica = RatisNodeTermTest.replica();
  private final RpcMethods methods = new RpcMethods();
  private volatile Runnable beforeSync = () -> {};

  @TempDir Path directory;

  @Test
  void keepsTheMembersUntilTheirEntryIsReplaced() throws IOException {
    withFollower(node -> {
      var _ = send(1, entry(0, 1, 3)).join();
      var _ = send(1, entry(1, 1, 3)).join();
      assertThat(reply(send(1, entry(2, 1, 4))).getResult()).isEqualTo(AppendResult.SUCCESS);
      AppendEntriesReplyProto repeated = reply(send(1, entry(1, 1, 3)));
      assertThat(node.status(0, -1).peers()).as("after a repetition").hasSize(4);
      assertThat(repeated.getNextIndex()).isEqualTo(2);

      assertThat(reply(send(2, entry(1, 1, 3))).getNextIndex()).isEqualTo(2);
      assertThat(reply(send(1, entry(1, 1, 3))).getResult()).isEqualTo(AppendResult.NOT_LEADER);
      assertThat(node.status(0, -1).peers()).as("after one by the next leader").hasSize(4);

      assertThat(reply(send(3, entry(1, 3, 2).setLeaderCommit(1))).getResult())
          .isEqualTo(AppendResult.SUCCESS);
      assertThat(node.status(0, -1).peers()).as("after a conflicting entry").hasSize(2);
    });
  }

  @Test
  void acknowledgesOnlyStoredEntriesWhenARequestIsRepeatedWithMore() throws IOException {
    withFollower(node -> {
      for (long index = 0; index < 20; index += 2) {
        var longer = entry(index, 1, 3).addEntries(entry(index + 1, 1, 3).getEntries(0));
        CompletableFuture<Bytes> first = send(1, entry(index, 1, 3));
        CompletableFuture<Bytes> second =
            send(1, longer).exceptionallyCompose(_ -> first.thenCompose(_ -> send(1, longer)));

        assertThat(reply(second).getMatchIndex()).isEqualTo(index + 1);
        assertThat(reply(send(1, entry(index + 2, 1, 3).clearEntries())).getResult())
            .as("a heartbeat after the acknowledged entry")
            .isEqualTo(AppendResult.SUCCESS);
      }
    });
  }

  /// An interrupt makes the write fail with an I/O error.
  @Test
  void doesNotAcknowledgeARepeatedEntryWhoseWriteHasFailed() throws IOException {
    withFollower(_ -> {
      assertThat(reply(send(1, entry(0, 1, 3))).getResult()).isEqualTo(AppendResult.SUCCESS);
      beforeSync = () -> Thread.currentThread().interrupt();

      assertThatThrownBy(send(1, entry(1, 1, 3))::join).hasCauseInstanceOf(RpcException.class);

      assertThatThrownBy(send(1, entry(1, 1, 3))::join)
          .hasMessageContaining("an earlier entry could not be written");
    });
  }

  @Test
  void doesNotVoteForACandidateThatLacksAnEntryWhichItAcknowledges() throws IOException {
    withFollower(_ -> {
      for (long term = 1, next = 0; term < 40; term += 2) {
        for (int i = 0; i < 3; i++) {
          var _ = send(term, entry(next++, 1, 3));
        }
        var vote = RequestVoteRequestProto.newBuilder().setServerRequest(from("n2"));
        vote.setCandidateTerm(term + 1)
            .getCandidateLastEntryBuilder()
            .setTerm(1)
            .setIndex(next - 1);
        CompletableFuture<Bytes> last = send(term, entry(next++, 1, 3));
        var _ = send(term, entry(next, 1, 3).clearEntries()).join(); // all have arrived

        Bytes answer = call("raft.vote", vote.build()).join();

        assertThat(reply(last).getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(RequestVoteReplyProto.parseFrom(answer.shared()).getServerReply().getSuccess())
            .as("the vote in term %d", term + 1)
            .isFalse();
      }
    });
  }

  @Test
  void commitsOnlyEntriesThatTheRequestConfirms() throws IOException {
    withFollower(node -> {
      var _ = send(1, entry(0, 1, 3)).join();

      var _ = send(2, entry(0, 2, 3).clearEntries().setLeaderCommit(5)).join();

      assertThat(node.commitIndex()).isEqualTo(-1);
    });
  }

  @Test
  void ignoresTheMembersInASnapshotOfAFormerLeader() throws IOException {
    withFollower(node -> {
      var _ = send(2, entry(0, 1, 3)).join();

      var _ = call("raft.snapshot", snapshot(10, entry(5, 1, 5))).join();

      assertThat(node.status(0, -1).peers()).hasSize(3);
    });
  }

  @Test
  void keepsTheMembersOfASnapshotWhileItCatchesUp() throws IOException {
    withFollower(node -> {
      var _ = call("raft.snapshot", snapshot(10, entry(20, 1, 5))).join();
      var command = entry(11, 1, 3);
      command.getEntriesBuilder(0).getMetadataEntryBuilder().setCommitIndex(0);

      assertThat(reply(send(1, command)).getResult()).isEqualTo(AppendResult.SUCCESS);

      assertThat(node.status(0, -1).peers()).hasSize(5);
    });
  }

  @Test
  void finishesItsWritesBeforeItInstallsASnapshot() throws IOException {
    withFollower(_ -> {
      InstallSnapshotRequestProto snapshot = snapshot(500, entry(0, 1, 3));
      List<CompletableFuture<Bytes>> writes =
          IntStream.range(0, 30).mapToObj(index -> send(1, entry(index, 1, 3))).toList();

      var _ = call("raft.snapshot", snapshot).join();

      assertThat(reply(writes.getLast()).getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(reply(send(1, entry(501, 1, 3))).getResult()).isEqualTo(AppendResult.SUCCESS);
    });
  }

  @Test
  void keepsTheEntriesAfterASnapshotThatMatchesItsLog() throws IOException {
    withFollower(node -> {
      IntStream.range(0, 5).forEach(index -> send(1, entry(index, 1, 3)).join());

      var _ = call("raft.snapshot", snapshot(2, entry(0, 1, 3))).join();

      assertThat(node.flushIndex()).isEqualTo(4);
      assertThat(reply(send(1, entry(5, 1, 3))).getResult()).isEqualTo(AppendResult.SUCCESS);
    });
  }

  @Test
  void dropsALogThatConflictsWithASnapshot() throws IOException {
    withFollower(_ -> {
      IntStream.range(0, 5).forEach(index -> send(1, entry(index, 1, 3)).join());
      var next = entry(3, 2, 3);
      next.getPreviousLogBuilder().setTerm(2);

      var _ = call("raft.snapshot", snapshot(2, entry(1, 2, 3))).join();

      assertThat(reply(send(2, next)).getResult()).isEqualTo(AppendResult.SUCCESS);
      assertThat(reply(send(2, entry(2, 2, 3).clearEntries())).getResult())
          .as("a heartbeat after an entry of the former log")
          .isEqualTo(AppendResult.INCONSISTENCY);
    });
  }

  /// When Ratis restarts in a running process, the state and its snapshots are ahead of Ratis.
  @Test
  void keepsTheEntriesThatRatisHasStillToApply() throws IOException {
    withFollower(node -> {
      IntStream.range(0, 3).forEach(index -> send(1, entry(index, 1, 3)).join());
      var _ = send(2, entry(3, 2, 3)).join(); // a new term closes the segment
      var paused = new CompletableFuture<Boolean>();
      var resume = new CompletableFuture<Boolean>();
      Runnable pause =
          () -> {
            paused.complete(true);
            resume.join();
          };
      var _ = replica.reached(0).thenRun(pause);
      long _ = node.restoreCommitIndex(3);
      paused.join();
      var compaction = new LogRetention.Compaction(3, 0, 0, Long.MAX_VALUE);

      long start = node.purge(compaction).join();
      resume.complete(true);

      assertThat(start).isZero();
      Await.until(() -> node.purge(compaction).join() == 3);
    });
  }

  @Test
  void ignoresTheFileNameOfASnapshot() throws IOException {
    withFollower(_ -> {
      var request = snapshot(10, entry(0, 1, 3)).toBuilder();
      request.getSnapshotChunkBuilder().getFileChunksBuilder(0).setFilename("data/raft/sm/other");

      var _ = call("raft.snapshot", request.build()).join();

      assertThat(reply(send(1, entry(11, 1, 3))).getResult()).isEqualTo(AppendResult.SUCCESS);
    });
  }

  /// A whole snapshot from the leader that wrote `members`.
  private InstallSnapshotRequestProto snapshot(
      long index, AppendEntriesRequestProto.Builder members) throws IOException {
    TermIndex at = TermIndex.valueOf(members.getEntries(0).getTerm(), index);
    Path file =
        new SnapshotFiles(directory).write(new RecordingStateMachine().capture(), at).file();
    var request = InstallSnapshotRequestProto.newBuilder().setServerRequest(from("n1"));
    request
        .setLeaderTerm(at.getTerm())
        .setLastRaftConfigurationLogEntryProto(members.getEntries(0));
    request
        .getSnapshotChunkBuilder()
        .setRequestId("1")
        .setTermIndex(at.toProto())
        .setDone(true)
        .addFileChunksBuilder()
        .setFilename("sm/" + file.getFileName())
        .setData(ByteString.copyFrom(Files.readAllBytes(file)));
    return request.build();
  }

  private interface Steps {
    void run(RatisNode<Long> follower) throws IOException;
  }

  private void withFollower(Steps steps) throws IOException {
    Path files = Files.createDirectories(directory.resolve("raft"));
    RatisLogConfig config = TestLogConfig.member("n0", FreePort.next(), files, members(3), 10);
    try (RaftRpc rpc = RaftRpc.open(config, _ -> Optional.empty(), methods, RaftPeerFilter.NONE)) {
      var machine =
          new RatisStateMachine<>(
              replica,
              RatisNodeTermTest.snapshots(files),
              new RatisNodeTermTest.IgnoredEvents() {
                @Override
                public void beforeSync() {
                  beforeSync.run();
                }
              });
      RatisNode<Long> node =
          RatisNode.start(config, false, RatisSettings.entryBytes(config.limits()), machine, rpc);
      try {
        steps.run(node);
      } finally {
        node.close();
      }
    }
  }

  private static List<Peer> members(int count) {
    return IntStream.range(0, count).mapToObj(i -> new Peer("n" + i, "", true)).toList();
  }

  /// A request with one uncommitted configuration, which follows an entry of term 1.
  private static AppendEntriesRequestProto.Builder entry(long index, long term, int servers) {
    var request = AppendEntriesRequestProto.newBuilder().setLeaderCommit(-1);
    if (index > 0) {
      request.getPreviousLogBuilder().setTerm(1).setIndex(index - 1);
    }
    var configuration =
        request.addEntriesBuilder().setIndex(index).setTerm(term).getConfigurationEntryBuilder();
    members(servers)
        .forEach(peer -> configuration.addPeers(RatisPeers.toRatis(peer).getRaftPeerProto()));
    return request;
  }

  private CompletableFuture<Bytes> send(
      long leaderTerm, AppendEntriesRequestProto.Builder request) {
    return call(
        "raft.append", request.setLeaderTerm(leaderTerm).setServerRequest(from("n1")).build());
  }

  private static RaftRpcRequestProto from(String sender) {
    var head = RaftRpcRequestProto.newBuilder();
    head.setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8("n0"))
        .getRaftGroupIdBuilder()
        .setId(GroupLayout.GROUP.toByteString());
    return head.build();
  }

  private CompletableFuture<Bytes> call(String method, MessageLite request) {
    return methods
        .handler(method)
        .orElseThrow()
        .answer(Bytes.owning(request.toByteArray()))
        .orTimeout(1, TimeUnit.MINUTES);
  }

  private static AppendEntriesReplyProto reply(CompletableFuture<Bytes> sent) throws IOException {
    return AppendEntriesReplyProto.parseFrom(sent.join().shared());
  }
}
