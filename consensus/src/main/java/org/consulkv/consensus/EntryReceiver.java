package org.consulkv.consensus;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/// Passes the leader's entries to Ratis, and avoids three of its defects (ADR 0227). The first can
/// lose writes; with the others a follower returns to former members until its next start.
///
/// - While Ratis writes a request, it takes any other with the same first index for a copy, and
///   acknowledges all its entries without storing them.
/// - Ratis drops the configurations from the first entry of a request on, even if it already has
///   the entries and keeps the rest of its log. The leader repeats a request whose reply is late.
/// - It takes the configurations of a request before it truncates conflicting entries, and then
///   drops them together with those entries.
///
/// Threading: confined to the thread that processes AppendEntries requests.
final class EntryReceiver {
  private static final long WRITE_TIMEOUT_SECONDS = 60;

  private final RaftServer server;

  /// Requests that Ratis has not answered yet; decremented on its threads.
  private final AtomicInteger writes = new AtomicInteger();

  /// No entry of these requests has a greater index.
  private long writingUpTo;

  EntryReceiver(RaftServer server) {
    this.server = server;
  }

  /// @param request has at least one entry
  /// @throws IOException if it overlaps entries that are being written; the leader sends it again
  CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
      throws IOException {
    if (writes.get() == 0) {
      writingUpTo = RaftLog.INVALID_LOG_INDEX;
    } else if (request.getEntries(0).getIndex() <= writingUpTo) {
      throw new IOException("earlier entries are still being written");
    }
    RaftServer.Division division = server.getDivision(RatisNode.GROUP);
    TermIndex last = TermIndex.valueOf(request.getEntriesList().getLast());
    if (last.getIndex() < division.getRaftConf().getLogEntryIndex()
        && division.getRaftLog().contains(last)) {
      return skip(request, last.getIndex() + 1);
    }
    if (conflicts(division.getRaftLog(), request)) {
      // Truncates. It commits nothing, so Ratis accepts the request again and takes its
      // configurations.
      await(write(request.toBuilder().setLeaderCommit(RaftLog.INVALID_LOG_INDEX).build()));
    }
    return write(request);
  }

  private CompletableFuture<AppendEntriesReplyProto> write(AppendEntriesRequestProto request)
      throws IOException {
    CompletableFuture<AppendEntriesReplyProto> reply = server.appendEntriesAsync(request);
    if (reply.isDone()) {
      return reply;
    }
    writes.incrementAndGet();
    writingUpTo = Math.max(writingUpTo, request.getEntriesList().getLast().getIndex());
    return reply.whenComplete((_, _) -> writes.decrementAndGet());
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
