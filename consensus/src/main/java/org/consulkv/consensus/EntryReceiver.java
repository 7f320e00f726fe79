package org.consulkv.consensus;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Passes the leader's entries to Ratis so that it does not forget a change of the members. In two
/// cases a follower would return to former members until its next start (ADR 0227):
///
/// - Ratis drops the configurations from the first entry of a request on, even if it already has
///   the entries and keeps the rest of its log. The leader repeats a request whose reply is late.
/// - It takes the configurations of a request before it truncates conflicting entries, and then
///   drops them together with those entries.
///
/// Threading: confined to the thread that processes AppendEntries requests.
final class EntryReceiver {
  private static final long WRITE_TIMEOUT_SECONDS = 10;

  private final RaftServer server;

  /// The term of the leader whose request last changed the configuration. Ratis appends
  /// asynchronously, so the entries up to that configuration may not be in the log yet.
  private long configuredInTerm = -1;

  /// The latest request that had to wait for the disk.
  private CompletableFuture<?> writing = CompletableFuture.completedFuture(null);

  private long lastLeaderTerm = -1;

  EntryReceiver(RaftServer server) {
    this.server = server;
  }

  /// @param request has at least one entry
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    RaftServer.Division division = server.getDivision(RatisNode.GROUP);
    if (request.getLeaderTerm() != lastLeaderTerm) {
      // Conflicts with the previous leader's entries must be visible in the log. Waits only once,
      // because a write that a snapshot has replaced may never complete.
      lastLeaderTerm = request.getLeaderTerm();
      await(writing);
    }
    RaftConfiguration before = division.getRaftConf();
    TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
    if (last.getIndex() < before.getLogEntryIndex()
        && (request.getLeaderTerm() == configuredInTerm || division.getRaftLog().contains(last))) {
      return skip(request, last.getIndex() + 1);
    }
    if (conflicts(division.getRaftLog(), request)) {
      // Truncates. It commits nothing, so Ratis accepts the request again and takes its
      // configurations.
      await(
          server.appendEntriesAsync(
              request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build()));
    }
    CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
    if (!reply.isDone()) {
      writing = reply;
    }
    if (!division.getRaftConf().equals(before)) {
      configuredInTerm = request.getLeaderTerm();
    }
    return reply;
  }

  private static boolean conflicts(RaftLog log, AppendEntriesRequestProto request) {
    long first = request.getEntries(0).getIndex();
    long overlap = Math.min(log.getNextIndex() - first, request.getEntriesCount());
    if (overlap <= 0) {
      return false;
    }
    TermIndex stored = log.getTermIndex(first + overlap - 1);
    return stored != null && stored.getTerm() != request.getEntries((int) overlap - 1).getTerm();
  }

  /// Waits for the end of a write. If it failed, Ratis reports that for the next request too.
  private static void await(CompletableFuture<?> write) throws IOException {
    if (!write
        .handle((_, _) -> true)
        .completeOnTimeout(false, WRITE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join()) {
      throw new IOException("earlier entries are still being written");
    }
  }

  /// Lets Ratis check the request as a heartbeat, and asks the leader to continue after its
  /// entries. The reply does not acknowledge them, because they may not be on disk yet.
  private CompletableFuture<AppendEntriesReplyProto> skip(
      AppendEntriesRequestProto request, long nextIndex) throws IOException {
    return server
        .appendEntriesAsync(request.toBuilder().clearEntries().build())
        .thenApply(reply ->
            reply.getResult() == AppendResult.SUCCESS
                ? reply.toBuilder()
                    .setResult(AppendResult.INCONSISTENCY)
                    .setNextIndex(nextIndex)
                    .build()
                : reply);
  }
}
