package org.consulkv.consensus;

import static java.util.stream.Collectors.toCollection;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.batch.EntryCodec;
import org.consulkv.consensus.peer.PeerReports;
import org.consulkv.consensus.read.ReadIndex;

/// A request of Raft, reduced to the fields of the Raft paper. Indexes start at 0, as in Ratis.
sealed interface RaftRequest {
  String from();

  String to();

  long term();

  /// @param last the candidate's last entry
  record Vote(String from, String to, long term, LogPosition last) implements RaftRequest {}

  /// @param previous [LogPosition#NONE] if the request names no previous entry
  record Append(
      String from, String to, long term, LogPosition previous, List<Entry> entries, long commit)
      implements RaftRequest {}

  /// A part of a snapshot.
  ///
  /// @param done whether it is the last part
  record Snapshot(String from, String to, long term, LogPosition last, boolean done)
      implements RaftRequest {}

  /// @param missing the first index after the follower's log if the reply shows it; otherwise
  ///   [Long#MAX_VALUE]
  record Reply(long term, boolean success, long missing) {
    Reply(long term, boolean success) {
      this(term, success, Long.MAX_VALUE);
    }

    @Override
    public String toString() {
      return (success ? "success" : "refusal")
          + " term="
          + term
          + (missing == Long.MAX_VALUE ? "" : " missing=" + missing);
    }
  }

  /// Identifies an entry. A log is more up to date if the position of its last entry is greater.
  record LogPosition(long term, long index) implements Comparable<LogPosition> {
    static final LogPosition NONE = new LogPosition(0, -1);

    private static final Comparator<LogPosition> ORDER =
        Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    @Override
    public int compareTo(LogPosition other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return "t" + term + ":" + index;
    }
  }

  /// @param voters empty unless the entry is a configuration; in a joint configuration the new
  ///   voters and then the old ones
  record Entry(LogPosition at, List<String> commands, List<Set<String>> voters) {
    @Override
    public String toString() {
      return at + (voters.isEmpty() ? " " + commands : " voters=" + voters);
    }
  }

  /// Decodes a call between servers; empty if it changes neither term, vote nor log, as pre-votes
  /// and the confirmations of reads.
  static Optional<RaftRequest> decode(String from, String to, String method, Bytes bytes) {
    try {
      return switch (method) {
        case "raft.vote" -> {
          var vote = RequestVoteRequestProto.parseFrom(bytes.shared());
          LogPosition last = position(vote.getCandidateLastEntry());
          yield vote.getPreVote()
              ? Optional.empty()
              : Optional.of(new Vote(from, to, vote.getCandidateTerm(), last));
        }
        case "raft.append" -> {
          var append = AppendEntriesRequestProto.parseFrom(bytes.shared());
          yield Optional.of(
              new Append(
                  from,
                  to,
                  append.getLeaderTerm(),
                  position(append.getPreviousLog()),
                  append.getEntriesList().stream().map(RaftRequest::entry).toList(),
                  append.getLeaderCommit()));
        }
        case "raft.snapshot" -> {
          var part = InstallSnapshotRequestProto.parseFrom(bytes.shared());
          LogPosition last = position(part.getSnapshotChunk().getTermIndex());
          yield Optional.of(
              new Snapshot(
                  from, to, part.getLeaderTerm(), last, part.getSnapshotChunk().getDone()));
        }
        case "raft.elect", "raft.watch", ReadIndex.TERM, ReadIndex.READ, PeerReports.METHOD ->
            Optional.empty();
        default -> throw new AssertionError("unknown method " + method);
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Decodes the reply to this request.
  default Reply decodeReply(Bytes bytes) {
    try {
      return switch (this) {
        case Vote _ -> {
          var reply = RequestVoteReplyProto.parseFrom(bytes.shared());
          yield new Reply(reply.getTerm(), reply.getServerReply().getSuccess());
        }
        case Append append -> {
          var reply = AppendEntriesReplyProto.parseFrom(bytes.shared());
          // A greater next index can also mean that the follower has purged or committed entries.
          boolean gap =
              reply.getResult() == AppendResult.INCONSISTENCY
                  && reply.getNextIndex() < append.previous().index();
          yield gap
              ? new Reply(reply.getTerm(), false, reply.getNextIndex())
              : new Reply(reply.getTerm(), reply.getResult() == AppendResult.SUCCESS);
        }
        case Snapshot _ -> {
          var reply = InstallSnapshotReplyProto.parseFrom(bytes.shared());
          yield new Reply(reply.getTerm(), reply.getServerReply().getSuccess());
        }
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static LogPosition position(TermIndexProto at) {
    return at.getTerm() == 0 ? LogPosition.NONE : new LogPosition(at.getTerm(), at.getIndex());
  }

  private static Entry entry(LogEntryProto entry) {
    var at = new LogPosition(entry.getTerm(), entry.getIndex());
    if (entry.hasConfigurationEntry()) {
      Set<String> voters = ids(entry.getConfigurationEntry().getPeersList());
      Set<String> old = ids(entry.getConfigurationEntry().getOldPeersList());
      return new Entry(at, List.of(), old.isEmpty() ? List.of(voters) : List.of(voters, old));
    }
    List<Bytes> commands =
        EntryCodec.decode(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    return new Entry(at, commands.stream().map(Bytes::toUtf8).toList(), List.of());
  }

  private static Set<String> ids(List<RaftPeerProto> peers) {
    return peers.stream()
        .map(peer -> peer.getId().toStringUtf8())
        .collect(toCollection(TreeSet::new));
  }
}
