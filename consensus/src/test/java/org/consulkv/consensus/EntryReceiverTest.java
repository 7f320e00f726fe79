package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.consulkv.runtime.Bytes;
import org.consulkv.runtime.LogStatus.Peer;
import org.consulkv.runtime.rpc.RpcMethods;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EntryReceiverTest {
  private final RpcMethods methods = new RpcMethods();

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

  private interface Steps {
    void run(RatisNode<Long> follower) throws IOException;
  }

  private void withFollower(Steps steps) throws IOException {
    Path files = Files.createDirectories(directory.resolve("raft"));
    RatisLogConfig config =
        RestartableLog.singleServer("n0", FreePort.next(), files)
            .withInitialMembers(members(3))
            .withRaftMultiplier(10);
    try (RaftRpc rpc = RaftRpc.open(config, _ -> Optional.empty(), methods, RaftPeerFilter.NONE)) {
      var machine =
          new RatisStateMachine<>(
              RatisNodeTermTest.replica(),
              RatisNodeTermTest.snapshots(files),
              new RatisNodeTermTest.IgnoredEvents());
      RatisNode<Long> node = RatisNode.start(config, false, machine, rpc);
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
    request
        .setLeaderTerm(leaderTerm)
        .getServerRequestBuilder()
        .setRequestorId(ByteString.copyFromUtf8("n1"))
        .setReplyId(ByteString.copyFromUtf8("n0"))
        .getRaftGroupIdBuilder()
        .setId(RatisNode.GROUP.toByteString());
    return methods
        .handler("raft.append")
        .orElseThrow()
        .answer(Bytes.owning(request.build().toByteArray()));
  }

  private static AppendEntriesReplyProto reply(CompletableFuture<Bytes> sent) throws IOException {
    return AppendEntriesReplyProto.parseFrom(sent.join().shared());
  }
}
