package org.consulkv.consensus;

import java.io.IOException;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/// Brings the files and the state in memory into agreement before each start of Ratis.
///
/// Threading: used by one thread at a time, while Ratis is stopped. [#progress] is thread-safe.
final class LogLoader {
  private final LogDirectory directory;
  private final SnapshotScheduler<?> snapshots;
  private final Replica<?> replica;
  private final Eligibility eligibility;
  private final AtomicLong committed = new AtomicLong(-1);
  private OptionalLong keep = OptionalLong.empty();
  private boolean loaded;

  LogLoader(
      LogDirectory directory,
      SnapshotScheduler<?> snapshots,
      Replica<?> replica,
      Eligibility eligibility) {
    this.directory = directory;
    this.snapshots = snapshots;
    this.replica = replica;
    this.eligibility = eligibility;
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
    if (loaded) {
      snapshots.restoreReceived();
    } else {
      snapshots.restore(files.log().first());
      loaded = true;
    }
    snapshots.resume();
    if (files.last() < replica.applied().getIndex()) {
      // Files were lost while this server ran. Ratis would assign applied indexes again.
      snapshots.rewrite().join();
    }
    committed.set(files.progress().committed());
    eligibility.restore(files.doubtTerm(), files.progress().ledTerm());
  }

  /// Ratis forgets its commit index in a restart, so the stored one counts too.
  LogProgress progress(long commitIndex) {
    return new LogProgress(
        committed.accumulateAndGet(commitIndex, Math::max), eligibility.ledTerm());
  }
}
