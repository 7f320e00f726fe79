package org.consulkv.consensus.supervisor;

import java.io.IOException;
import java.nio.file.Files;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.consensus.election.Eligibility;
import org.consulkv.consensus.peer.RaftState;
import org.consulkv.consensus.ratis.EntryCapacity;
import org.consulkv.consensus.replica.Replica;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.consensus.storage.LogProgress;
import org.jspecify.annotations.Nullable;

/// Brings the files and the state in memory into agreement before each start of Ratis.
///
/// Threading: used by one thread at a time, while Ratis is stopped. [#progress] is thread-safe.
final class LogLoader {
  private final LogDirectory directory;
  private final SnapshotScheduler<?> snapshots;
  private final Replica<?> replica;
  private final Eligibility eligibility;
  private final StartupTracker startup;
  private final EntryCapacity entryCapacity;
  private final AtomicLong committed = new AtomicLong(-1);
  private volatile boolean caughtUp;
  private OptionalLong keep = OptionalLong.empty();
  private boolean loaded;

  LogLoader(
      LogDirectory directory,
      SnapshotScheduler<?> snapshots,
      Replica<?> replica,
      Eligibility eligibility,
      StartupTracker startup,
      EntryCapacity entryCapacity) {
    this.entryCapacity = entryCapacity;
    this.startup = startup;
    this.directory = directory;
    this.snapshots = snapshots;
    this.replica = replica;
    this.eligibility = eligibility;
  }

  /// Has room for all entries that were loaded.
  EntryCapacity entryCapacity() {
    return entryCapacity;
  }

  /// Whether the state in memory was loaded from the present files.
  boolean isLoaded() {
    return loaded;
  }

  /// Makes the next load drop the entries after this one, which were not acknowledged.
  void keepUpTo(long index) {
    keep = OptionalLong.of(index);
  }

  /// @throws DamagedLogException if the files need a repair
  void load() throws IOException {
    if (directory.isReplaced()) {
      loaded = false;
      keep = OptionalLong.empty();
    }
    if (keep.isPresent()) {
      directory.segments().truncateAfter(keep.getAsLong());
      keep = OptionalLong.empty();
    }
    LogDirectory.Checked files = directory.check();
    entryCapacity.include(files.log().longestEntryBytes());
    if (loaded) {
      snapshots.restoreReceived();
    } else {
      var newest = directory.snapshots().newest();
      startup.restoring(newest.isEmpty() ? 0 : Files.size(newest.get().file()));
      snapshots.restore(files.log().first());
      loaded = true;
    }
    snapshots.resume();
    if (files.last() < replica.applied().getIndex()) {
      // Files were lost while this server ran. Ratis would assign applied indexes again.
      snapshots.rewrite().join();
    }
    committed.set(files.progress().committed());
    caughtUp = files.progress().caughtUp();
    eligibility.restore(files.lossTerm(), files.progress().ledTerm());
    if (directory.hasOtherVoters()) {
      startup.replaying(files.progress().committed(), caughtUp);
    } else {
      startup.replaying(files.last(), false);
    }
  }

  /// Ratis forgets its commit index in a restart, so the stored one counts too.
  ///
  /// @param node the running server; null if there is none
  LogProgress progress(@Nullable RaftState node) {
    if (node != null) {
      boolean isConfirmed = startup.isConfirmed(); // first, so that the index covers it
      committed.accumulateAndGet(node.commitIndex(), Math::max);
      if (isConfirmed) {
        caughtUp = true;
      }
    }
    boolean hasCaughtUp = caughtUp;
    return new LogProgress(committed.get(), eligibility.ledTerm(), hasCaughtUp);
  }
}
