package org.consulkv.consensus.repair;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.base.file.DirectInput;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.consensus.peer.RaftState;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.consensus.storage.LogSegment;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the log and the snapshots in the background, and replaces damaged files (ADR 0611).
///
/// A running server rarely reads its files, so damage could stay unnoticed until a restart, when
/// the files are the only local copy of the state. Before that, the state in memory is intact, and
/// a new snapshot can replace the damaged file without other servers. This also saves a sole voter.
/// Each round checks checksums and looks for missing entries, bypassing the page cache where
/// possible.
///
/// - Healthy: the pause between rounds grows with the bytes read. [#wake] ends it early.
/// - Suspected: one round found damage. The log may have renamed or purged the file meanwhile, so
///   nothing is changed unless the next round also finds damage.
/// - Rewriting: the file is hard-linked into the `Quarantine`. [SnapshotScheduler#rewrite] takes a
///   snapshot, and deletes the older snapshots and the closed segments that it covers.
/// - Waiting for a new term, if the open segment is damaged. Ratis purges only closed segments, and
///   a new term closes the open one. [#staleTerm] asks the leader for that; rewriting follows. If
///   the segment of the new term is damaged too, another repair begins.
/// - Refused: the quarantine counts too many recent repairs, so the damage is only reported.
///
/// A round that finds nothing, or runs while Ratis is stopped, returns to healthy.
///
/// Invariants:
///
/// - Only committed entries are verified. They are synced and never change, so a write in progress
///   is not mistaken for damage.
/// - A rewrite deletes files only after it has read the new snapshot back and verified it, and only
///   those that the snapshot covers. So the server loses no entry that it acknowledged, and its
///   votes need no restriction.
///
/// It also deletes the files that repairs have set aside after a day, because they hold former
/// values of keys.
///
/// Threading: thread-safe. Rounds run on a thread of their own, which owns the fields that are not
/// volatile.
public final class Scrubber implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
  private static final Duration MIN_PAUSE = Duration.ofMinutes(2);

  /// The average rate, which determines the pause after a round: an hour for each gigabyte.
  private static final long BYTES_PER_SECOND = 300_000;

  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofSeconds(1), Duration.ofSeconds(30));

  /// Consecutive rounds with damage after which the pause again grows with the bytes read.
  private static final int QUICK_ROUNDS = 5;

  private final LogDirectory directory;
  private final SnapshotScheduler<?> snapshots;
  private final Supplier<? extends @Nullable RaftState> node;
  private final ExecutorService thread = ThreadPool.of("raft-scrub", 1);
  private final PeriodicTask task;
  private volatile ServerCondition condition = ServerCondition.HEALTHY;
  private volatile long staleTerm;
  private final AtomicBoolean woken = new AtomicBoolean();
  private int damagedRounds;
  private boolean repairing;
  private long bytes;

  /// @param open whether the log is still appending to the file
  private record Finding(Path file, String damage, boolean open) {}

  public Scrubber(
      LogDirectory directory,
      SnapshotScheduler<?> snapshots,
      Supplier<? extends @Nullable RaftState> node,
      Timers timers) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.node = node;
    this.task =
        new PeriodicTask(
                "log_scrub",
                timers,
                Backoff.fixed(MIN_PAUSE),
                _ -> CompletableFuture.completedFuture(round()))
            .on(thread);
  }

  public void start() {
    task.startAfter(MIN_PAUSE);
  }

  /// Starts the next round now, unless damage is already known.
  public void wake() {
    if (condition.isHealthy() && woken.compareAndSet(false, true)) {
      thread.execute(() -> {
        task.wake();
        woken.set(false);
      });
    }
  }

  public ServerCondition condition() {
    return condition;
  }

  /// Returns the term that must end before a damaged open segment can be deleted, or 0. Ratis
  /// purges only closed segments, and a new term closes the open one. See `PeerHealth.staleTerm`.
  public long staleTerm() {
    return staleTerm;
  }

  @Override
  public void close() {
    task.close();
    thread.shutdownNow();
  }

  /// Verifies the files once, advances a repair, and returns the pause before the next round.
  private Duration round() {
    RaftState running = node.get();
    try {
      Optional<Finding> found = running == null ? Optional.empty() : find(running.commitIndex());
      if (running != null && found.isEmpty() && staleTerm != 0) {
        found = find(running.commitIndex()); // the new term may just have renamed the segment
      }
      if (running == null || found.isEmpty()) {
        condition = ServerCondition.HEALTHY;
        staleTerm = 0;
        damagedRounds = 0;
        repairing = false;
        directory.quarantine().expire();
        return MIN_PAUSE.plusSeconds(bytes / BYTES_PER_SECOND);
      }
      // A second round must confirm it, because the log may have changed the file meanwhile.
      if (damagedRounds > 0 && !repair(found.get(), running.term())) {
        return MIN_PAUSE.plusSeconds(bytes / BYTES_PER_SECOND);
      }
    } catch (IOException | CompletionException e) {
      LOG.atWarn()
          .addKeyValue("error", AsyncErrors.cause(e).getMessage())
          .log("failed to verify or rewrite the files of the log, will retry");
    }
    // Lasting damage must not keep the disk busy with snapshots.
    return BACKOFF
        .pause(++damagedRounds)
        .plusSeconds(damagedRounds > QUICK_ROUNDS ? bytes / BYTES_PER_SECOND : 0);
  }

  /// Takes the next step of a repair. Returns false, and only reports the damage, if the limit of
  /// repairs per day is reached.
  private boolean repair(Finding found, long term) throws IOException {
    Invariant.check(damagedRounds > 0, "repairing corruption that a second scan has not confirmed");
    if (!repairing) {
      String detail = "the file " + found.file() + " is corrupt: " + found.damage();
      Optional<String> refusal = directory.quarantine().refusal();
      condition =
          new ServerCondition(
              Cause.REWRITING_FILES, refusal.map(reason -> detail + "; " + reason).orElse(detail));
      if (refusal.isPresent()) {
        return false;
      }
      repairing = true;
      Path aside = directory.quarantine().newFolder();
      if (Files.isRegularFile(found.file())) {
        Files.createLink(aside.resolve(String.valueOf(found.file().getFileName())), found.file());
      }
    }
    if (!found.open()) {
      snapshots.rewrite().join();
    }
    if (staleTerm != 0 && (!found.open() || term > staleTerm)) {
      // Any further damage, also in the segment of the new term, counts as a further repair.
      staleTerm = 0;
      repairing = false;
    } else if (found.open() && staleTerm == 0) {
      if (!Files.isRegularFile(found.file())) {
        // The open segment was deleted, so closing it will fail. Saves its entries first.
        snapshots.rewrite().join();
      }
      staleTerm = term;
    }
    return true;
  }

  private Optional<Finding> find(long committed) throws IOException {
    bytes = 0;
    long covered = -1;
    for (SnapshotFiles.Snapshot snapshot : directory.snapshots().newestFirst()) {
      covered = Math.max(covered, snapshot.at().getIndex());
      try {
        bytes += Files.size(snapshot.file());
        snapshot.verify(DirectInput::open);
      } catch (IOException e) {
        if (Files.exists(snapshot.file())) {
          return Optional.of(new Finding(snapshot.file(), String.valueOf(e.getMessage()), false));
        }
      }
    }
    long present = covered;
    for (LogSegment segment : directory.segments().segments()) {
      if (segment.start() - 1 > present) {
        return Optional.of(new Finding(segment.file(), "the entries before it are missing", false));
      }
      present = Math.max(present, segment.end());
      Optional<String> damage =
          segment.start() > committed ? Optional.empty() : damage(segment, committed, covered);
      if (damage.isPresent() && Files.exists(segment.file())) {
        return Optional.of(new Finding(segment.file(), damage.get(), segment.open()));
      }
    }
    return present < committed
        ? Optional.of(
            new Finding(
                directory.snapshots().directory().resolveSibling("current"),
                "its last entries are missing",
                true))
        : Optional.empty();
  }

  /// Reads only committed entries, because they are synced and never change.
  private Optional<String> damage(LogSegment segment, long committed, long covered) {
    long through = Math.min(segment.end(), committed);
    try {
      LogSegment.Scan scan = segment.scan(through, DirectInput::open);
      bytes += scan.intactBytes();
      // A snapshot from the leader commits entries that the open segment never had.
      boolean truncated = scan.last() < through && (!segment.open() || committed > covered);
      return scan.damage().or(() -> truncated ? Optional.of("it is truncated") : Optional.empty());
    } catch (IOException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }
}
