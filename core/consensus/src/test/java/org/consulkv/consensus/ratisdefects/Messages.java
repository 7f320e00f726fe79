package org.consulkv.consensus.ratisdefects;

import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.MD5FileUtil;

/// Builds the entries and messages that other servers send to the server `n0`.
final class Messages {
  static final RaftGroupId GROUP = RaftGroupId.valueOf(new UUID(0, 1));

  private Messages() {}

  static List<RaftPeer> peers(String... ids) {
    return Stream.of(ids).map(id -> RaftPeer.newBuilder().setId(id).build()).toList();
  }

  static LogEntryProto command(long term, long index) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    entry
        .getStateMachineLogEntryBuilder()
        .setClientId(ClientId.randomId().toByteString())
        .setLogData(ByteString.copyFromUtf8("command"));
    return entry.build();
  }

  static LogEntryProto configuration(long term, long index, String... voters) {
    var entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
    peers(voters)
        .forEach(peer -> entry.getConfigurationEntryBuilder().addPeers(peer.getRaftPeerProto()));
    return entry.build();
  }

  /// A request of the leader `n1` that commits nothing. The entry before `entries` has term 1.
  static AppendEntriesRequestProto.Builder entries(long leaderTerm, LogEntryProto... entries) {
    var request =
        AppendEntriesRequestProto.newBuilder()
            .setServerRequest(from("n1"))
            .setLeaderTerm(leaderTerm)
            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
            .addAllEntries(List.of(entries));
    if (entries.length > 0 && entries[0].getIndex() > 0) {
      request.getPreviousLogBuilder().setTerm(1).setIndex(entries[0].getIndex() - 1);
    }
    return request;
  }

  /// A request of the leader of term 1 with the commands from `first` to `last`.
  static AppendEntriesRequestProto.Builder commands(long first, long last) {
    return entries(
        1,
        LongStream.rangeClosed(first, last)
            .mapToObj(index -> command(1, index))
            .toArray(LogEntryProto[]::new));
  }

  /// A whole snapshot from `n1`, the leader of `term`.
  static InstallSnapshotRequestProto.Builder snapshot(long term, long index) {
    byte[] state = {1, 2, 3};
    var request =
        InstallSnapshotRequestProto.newBuilder().setServerRequest(from("n1")).setLeaderTerm(term);
    request
        .getSnapshotChunkBuilder()
        .setRequestId(Long.toString(index))
        .setTermIndex(TermIndex.valueOf(term, index).toProto())
        .setDone(true)
        .addFileChunksBuilder()
        .setFilename("sm/" + SimpleStateMachineStorage.getSnapshotFileName(term, index))
        .setData(ByteString.copyFrom(state))
        .setFileDigest(ByteString.copyFrom(MD5FileUtil.newMD5().digest(state)))
        .setDone(true);
    return request;
  }

  /// A request of the candidate `n2`, whose log ends with `last`.
  static RequestVoteRequestProto voteRequest(long term, TermIndex last) {
    return RequestVoteRequestProto.newBuilder()
        .setServerRequest(from("n2"))
        .setCandidateTerm(term)
        .setCandidateLastEntry(last.toProto())
        .build();
  }

  static RaftRpcRequestProto from(String sender) {
    var head = RaftRpcRequestProto.newBuilder();
    head.setRequestorId(ByteString.copyFromUtf8(sender))
        .setReplyId(ByteString.copyFromUtf8("n0"))
        .getRaftGroupIdBuilder()
        .setId(GROUP.toByteString());
    return head.build();
  }

  static String recipient(AppendEntriesRequestProto request) {
    return request.getServerRequest().getReplyId().toStringUtf8();
  }

  /// The reply of a follower that has stored the entries.
  static AppendEntriesReplyProto accepted(AppendEntriesRequestProto request) {
    long previous = request.hasPreviousLog() ? request.getPreviousLog().getIndex() : -1;
    long last = previous + request.getEntriesCount();
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()).setSuccess(true))
        .setResult(AppendResult.SUCCESS)
        .setTerm(request.getLeaderTerm())
        .setMatchIndex(last)
        .setNextIndex(last + 1)
        .setFollowerCommit(Math.min(last, request.getLeaderCommit()))
        .build();
  }

  /// The reply of a follower that is in the next term.
  static AppendEntriesReplyProto laterTerm(AppendEntriesRequestProto request) {
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()))
        .setResult(AppendResult.NOT_LEADER)
        .setTerm(request.getLeaderTerm() + 1)
        .build();
  }

  /// The reply of a follower whose log is empty.
  static AppendEntriesReplyProto emptyLog(AppendEntriesRequestProto request) {
    return AppendEntriesReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()))
        .setResult(AppendResult.INCONSISTENCY)
        .setTerm(request.getLeaderTerm())
        .setNextIndex(0)
        .build();
  }

  /// The reply of a follower that has stored a part of a snapshot.
  static InstallSnapshotReplyProto received(InstallSnapshotRequestProto request) {
    return InstallSnapshotReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()).setSuccess(true))
        .setTerm(request.getLeaderTerm())
        .build();
  }

  static RequestVoteReplyProto granted(RequestVoteRequestProto request) {
    return RequestVoteReplyProto.newBuilder()
        .setServerReply(replyTo(request.getServerRequest()).setSuccess(true))
        .setTerm(request.getCandidateTerm())
        .build();
  }

  private static RaftRpcReplyProto.Builder replyTo(RaftRpcRequestProto request) {
    return RaftRpcReplyProto.newBuilder()
        .setRequestorId(request.getRequestorId())
        .setReplyId(request.getReplyId())
        .setRaftGroupId(request.getRaftGroupId())
        .setCallId(request.getCallId());
  }
}
