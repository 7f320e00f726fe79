package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.RecordingStateMachine;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.config.TestLogConfig;
import org.consulkv.consensus.peer.RaftPeerFilter;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.rpc.RpcServer;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public class RatisNodeTermTest {
  private static final int SOME = 4;

  @TempDir Path directory;

  private final Voter voter = new Voter();

  /// A leader that steps down holds the lock of the server until the threads that replicate for it
  /// have ended.
  @Test
  void leaderStepsDownWhileItReplicates() throws IOException {
    int port = FreePort.next();
    Path files = directory.resolve("raft");
    RatisLogConfig config =
        TestLogConfig.member(
            "n0", port, files, List.of(new Peer("n0", "", true), new Peer("n1", "", true)), 1);
    Files.createDirectories(files);
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (RpcServer other =
            RpcServer.start(bind, voter.methods(), Optional::empty, RpcLimits.DEFAULT);
        RaftRpc rpc =
            RaftRpc.open(
                config, _ -> Optional.of(other.address()), new RpcMethods(), RaftPeerFilter.NONE)) {
      var machine = new RatisStateMachine<>(replica(), snapshots(files), new IgnoredEvents());
      RatisNode<Long> node =
          RatisNode.start(config, false, RatisSettings.entryBytes(config.limits()), machine, rpc);
      try {
        RaftServer server = machine.getServer().join();
        RaftServer.Division division = server.getDivision(server.getGroupIds().iterator().next());
        Await.until(() -> division.getInfo().isLeader());
        synchronized (division) {
          voter.knowsNewerTerm = true;
          Await.until(() -> voter.refused.get() > SOME);
        }
        Await.until(() -> !division.getInfo().isLeader());
      } finally {
        node.close();
      }
    }
  }

  public static Replica<Long> replica() {
    return new Replica<>(
        new RecordingStateMachine(),
        failure -> {
          throw new AssertionError(failure);
        });
  }

  static SnapshotFiles snapshots(Path files) {
    return new SnapshotFiles(GroupLayout.snapshotDirectory(GroupLayout.groupDirectory(files)));
  }

  static class IgnoredEvents implements RatisStateMachine.Events {
    @Override
    public void leaderReady() {}

    @Override
    public void notLeader() {}

    @Override
    public void logFailed(Throwable cause) {}

    @Override
    public void closed() {}
  }

  /// Votes for every candidate and accepts all entries until `knowsNewerTerm` is set.
  private static final class Voter {
    private volatile boolean knowsNewerTerm;
    private final AtomicInteger refused = new AtomicInteger();

    RpcMethods methods() {
      return new RpcMethods()
          .on("raft.vote", bytes -> CompletableFuture.completedFuture(vote(bytes)))
          .on("raft.append", bytes -> CompletableFuture.completedFuture(append(bytes)));
    }

    private static Bytes vote(Bytes bytes) {
      try {
        var request = RequestVoteRequestProto.parseFrom(bytes.shared());
        return Bytes.owning(
            RequestVoteReplyProto.newBuilder()
                .setServerReply(answer(request.getServerRequest(), true))
                .setTerm(request.getCandidateTerm())
                .build()
                .toByteArray());
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    private Bytes append(Bytes bytes) {
      try {
        var request = AppendEntriesRequestProto.parseFrom(bytes.shared());
        boolean newer = knowsNewerTerm;
        if (newer) {
          refused.incrementAndGet();
        }
        long last = request.getPreviousLog().getIndex() + request.getEntriesCount();
        return Bytes.owning(
            AppendEntriesReplyProto.newBuilder()
                .setServerReply(answer(request.getServerRequest(), !newer))
                .setTerm(request.getLeaderTerm() + (newer ? 1 : 0))
                .setResult(newer ? AppendResult.NOT_LEADER : AppendResult.SUCCESS)
                .setIsHearbeat(request.getEntriesCount() == 0)
                .setMatchIndex(last)
                .setNextIndex(last + 1)
                .build()
                .toByteArray());
      } catch (InvalidProtocolBufferException e) {
        throw new AssertionError(e);
      }
    }

    private static RaftRpcReplyProto answer(RaftRpcRequestProto request, boolean success) {
      return RaftRpcReplyProto.newBuilder()
          .setRequestorId(request.getRequestorId())
          .setReplyId(request.getReplyId())
          .setRaftGroupId(request.getRaftGroupId())
          .setCallId(request.getCallId())
          .setSuccess(success)
          .build();
    }
  }
}
