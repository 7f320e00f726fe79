package org.consulkv.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.consulkv.consensus.election.Ballot;
import org.consulkv.consensus.election.LogCompleteness;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.consensus.storage.GroupLayout;
import org.consulkv.consensus.storage.RaftMetadataBackup;
import org.consulkv.ports.rpc.RpcException;
import org.jspecify.annotations.Nullable;

/// Adds this project's rules to the elections of Ratis: votes are saved twice, a degraded server
/// does not stand, and [Ballot] decides which votes count.
///
/// Threading: thread-safe. Ratis asks each voter on a thread of its own.
final class Elections {
  private static final String MAY_NOT_VOTE =
      "this server does not vote until it knows whether the cluster was recovered without it";

  private final RaftServer server;
  private final RaftReceiver receiver;
  private final RaftRpc rpc;
  private final RaftMetadataBackup votes;
  private final AtomicLong attempts = new AtomicLong();

  /// Guarded by this.
  private @Nullable Round round;

  private record Round(long term, boolean preVote, Set<String> asked, Ballot ballot) {}

  /// Sends a request for a vote, and waits for the reply.
  interface Sender {
    RequestVoteReplyProto send() throws IOException;
  }

  Elections(RaftServer server, RaftReceiver receiver, RaftRpc rpc) {
    this.server = server;
    this.receiver = receiver;
    this.rpc = rpc;
    Path directory = RaftServerConfigKeys.storageDir(server.getProperties()).getFirst().toPath();
    this.votes = new RaftMetadataBackup(GroupLayout.groupDirectory(directory).resolve("current"));
  }

  /// How often Ratis has tried to ask for a vote.
  long attempts() {
    return attempts.get();
  }

  /// Asks another server for its vote. Blocks until it refuses, or its vote counts.
  RequestVoteReplyProto ask(RequestVoteRequestProto request, Sender sender) throws IOException {
    attempts.incrementAndGet();
    if (!rpc.peerFilter().mayVote()) {
      throw new IOException(MAY_NOT_VOTE);
    }
    requireCandidacy();
    String voter = request.getServerRequest().getReplyId().toStringUtf8();
    Ballot ballot = ballot(request, voter);
    if (!request.getPreVote()) {
      votes.saveVote(request.getCandidateTerm(), server.getId().toString());
    }
    RequestVoteReplyProto reply = sender.send();
    if (reply.getServerReply().getSuccess() && reply.getTerm() <= request.getCandidateTerm()) {
      LogCompleteness vote = LogCompleteness.of(reply);
      ballot.add(voter, vote);
      try {
        ballot.await(vote);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw (IOException) new InterruptedIOException().initCause(e);
      }
    }
    return reply;
  }

  /// Answers a candidate, on the thread of the receiver.
  RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
    if (!rpc.peerFilter().mayVote()) {
      throw new RpcException(RpcException.Reason.UNREACHABLE, MAY_NOT_VOTE);
    }
    RequestVoteReplyProto reply = receiver.vote(request);
    if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
      votes.saveVote(
          request.getCandidateTerm(), request.getServerRequest().getRequestorId().toStringUtf8());
    }
    return rpc.eligibility().completeness(reply.getLastEntry().getTerm()).addTo(reply);
  }

  /// Saves the current term before this server replies to any request. Ratis keeps a term in memory
  /// that it could not store, and does not try again.
  void saveTerm() throws IOException {
    votes.saveTerm(server.getDivision(GroupLayout.GROUP).getInfo().getCurrentTerm());
  }

  /// Stands at the leader's request, on the thread of the receiver.
  StartLeaderElectionReplyProto stand(StartLeaderElectionRequestProto request) throws IOException {
    requireCandidacy();
    return receiver.startElection(request);
  }

  private void requireCandidacy() throws IOException {
    if (rpc.eligibility().abstains()) {
      throw new IOException("this server does not stand for election while it is degraded");
    }
  }

  /// Pre-votes are repeated in one term, so asking a voter again starts a new round.
  private synchronized Ballot ballot(RequestVoteRequestProto request, String voter)
      throws IOException {
    long term = request.getCandidateTerm();
    Round current = round;
    if (current != null && term < current.term()) {
      throw new IOException("a later election has started");
    }
    if (current == null
        || current.term() != term
        || current.preVote() != request.getPreVote()
        || current.asked().contains(voter)) {
      var ballot =
          new Ballot(
              RatisPeers.voters(server.getDivision(GroupLayout.GROUP).getRaftConf()),
              server.getId().toString(),
              rpc.eligibility().completeness(request.getCandidateLastEntry().getTerm()));
      current = new Round(term, request.getPreVote(), new HashSet<>(), ballot);
      round = current;
      if (!request.getPreVote()) {
        rpc.observer().electionStarted();
      }
    }
    current.asked().add(voter);
    return current.ballot();
  }
}
