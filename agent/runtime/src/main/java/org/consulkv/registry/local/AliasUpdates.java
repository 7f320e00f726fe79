package org.consulkv.registry.local;

import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.consulkv.ports.Timers;
import org.jspecify.annotations.Nullable;

/// Runs the updates of local alias checks, one at a time and with pauses if there are many. The
/// result of one alias can be the target of others, and callers can register chains and cycles of
/// any size, so an update never runs inside the one that requested it.
///
/// Threading: guarded by its own lock, which is not held while an update runs.
final class AliasUpdates {
  /// The work between two pauses, in checks that are read and updates that are requested.
  private static final int SLICE = 10_000;

  /// The work of an update in addition to the checks that it reads.
  private static final int UPDATE_WORK = 16;

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Timers timers;
  private final SequencedSet<Update> due = new LinkedHashSet<>();

  /// Whether a thread is running updates, or a timer will continue with them.
  private boolean active;

  private int work;

  interface Update {
    /// Returns the number of checks that it has read.
    int run();
  }

  AliasUpdates(Timers timers) {
    this.timers = timers;
  }

  /// Runs the updates on this thread, or after those that are already due.
  void request(Collection<? extends Update> updates) {
    synchronized (this) {
      due.addAll(updates);
      if (active) {
        work += updates.size();
        return;
      }
      active = true;
    }
    runSlice();
  }

  private void runSlice() {
    Update update = next(0);
    try {
      while (update != null) {
        update = next(UPDATE_WORK + update.run());
      }
    } finally {
      if (update != null) {
        pause(); // a failed update must not stop the others
      }
    }
  }

  private synchronized @Nullable Update next(int done) {
    work += done;
    if (due.isEmpty()) {
      work = 0;
      active = false;
      return null;
    }
    if (work >= SLICE) {
      pause();
      return null;
    }
    return due.removeFirst();
  }

  private synchronized void pause() {
    work = 0;
    var _ = timers.after(PAUSE, this::runSlice);
  }
}
