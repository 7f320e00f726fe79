package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.kv.SyncCommand.Edit;

/// Proposes the commands of syncs. Those that need staging run one at a time, so the state holds
/// the parts of only one. [KvMaintenance] removes parts whose sync is not [running][#isRunning].
///
/// A sync is staged in parts, which no query reads, and its last command applies them all. One
/// large command would delay all other writes, and every buffer would have to hold it.
///
/// Threading: thread-safe. [#commit] blocks.
public final class SyncProposer {
  /// A part has at most this size, or one edit. Other writes wait for one part at a time.
  private static final int PART_BYTES = 256 * 1024;

  /// The number of a sync without staged parts.
  private static final long UNSTAGED = 0;

  private static final int MAX_WAITING = 64;
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final RandomSource randomSource;
  private final FairQueue fairQueue =
      FairQueue.forWork(1, QueueLimits.of(MAX_WAITING, MAX_WAIT, Overload.of("syncs")));
  private volatile long running = UNSTAGED;

  public SyncProposer(RandomSource randomSource) {
    this.randomSource = randomSource;
  }

  /// Whether this server may still commit the sync.
  public boolean isRunning(long upload) {
    return running == upload;
  }

  KvOutcome.Synced commit(Context context, KvSync sync, List<Edit> edits) {
    List<List<Edit>> parts = split(edits);
    if (parts.size() == 1) {
      return propose(context, sync, UNSTAGED, parts);
    }
    FairQueue.Slot slot = fairQueue.await(context.caller().id());
    try {
      long upload = 1 + randomSource.below(Long.MAX_VALUE);
      running = upload;
      return propose(context, sync, upload, parts);
    } finally {
      running = UNSTAGED;
      slot.close();
    }
  }

  /// Returns at least one part.
  private static List<List<Edit>> split(List<Edit> edits) {
    List<List<Edit>> parts = new ArrayList<>();
    int start = 0;
    long bytes = 0;
    for (int i = 0; i < edits.size(); i++) {
      if (i > start && bytes + edits.get(i).bytes() > PART_BYTES) {
        parts.add(edits.subList(start, i));
        start = i;
        bytes = 0;
      }
      bytes += edits.get(i).bytes();
    }
    parts.add(edits.subList(start, edits.size()));
    return parts;
  }

  private static KvOutcome.Synced propose(
      Context context, KvSync sync, long upload, List<List<Edit>> parts) {
    int staged = parts.size() - 1;
    for (int i = 0; i < staged; i++) {
      await(context, new SyncCommand.Stage(upload, i, parts.get(i)));
    }
    var commit =
        new SyncCommand.Commit(
            upload,
            staged,
            parts.getLast(),
            sync.prefix(),
            sync.expectedIndex().isPresent(),
            sync.expectedIndex().orElse(0),
            sync.message(),
            sync.breaksLocks(),
            sync.source(),
            parts.stream().anyMatch(Edit::haveTtls));
    Outcome outcome = await(context, commit);
    if (outcome instanceof KvOutcome.Synced synced) {
      return synced;
    } else if (outcome instanceof KvOutcome.Locked(var key)) {
      throw LockProtection.refusal(key);
    }
    throw new ApiException(
        ErrorKind.CONFLICT,
        "nothing was changed: keys under the prefix have changed since index "
            + Long.toUnsignedString(commit.expectedIndex())
            + (sync.source() == null ? "" : ", or the source has changed"));
  }

  private static Outcome await(Context context, SyncCommand command) {
    Outcome outcome;
    try {
      outcome = context.propose(command).join();
    } catch (CompletionException failed) {
      if (!(failed.getCause() instanceof ApiException error)) {
        throw failed;
      }
      // Agents repeat a request that finds no leader, but the body of this one is consumed.
      if (error.kind() == ErrorKind.NO_LEADER
          || (error.kind() == ErrorKind.UNKNOWN_OUTCOME && command instanceof SyncCommand.Stage)) {
        throw new ApiException(ErrorKind.OVERLOADED, interrupted("the leader was lost"), failed);
      }
      throw error;
    }
    if (outcome instanceof Outcome.Failed(String reason)) {
      throw new ApiException(ErrorKind.OVERLOADED, interrupted(reason));
    }
    return outcome;
  }

  private static String interrupted(String reason) {
    return "nothing was changed: " + reason + "; try again";
  }
}
