package org.consulkv.state.outage;

import java.util.List;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The present [Outages] for a frequent reader. It replays the activity log only if that contains a
/// removal, and then only after a write, or in a new second, because outages also end with time.
///
/// Threading: guarded by its own lock.
public final class OutageCache {
  private @Nullable Object logVersion;
  private boolean hasRemoval;
  private List<Outage> present = List.of();
  private long index = -1;
  private long second;

  /// @param nowMillis since 1970
  @SuppressWarnings("ReferenceEquality") // versions are compared by identity
  public synchronized List<Outage> present(Snapshot snapshot, long nowMillis) {
    Snapshot state = snapshot.lastExact();
    if (state.version(Activity.TABLE) != logVersion) {
      hasRemoval = hasRemoval(state);
      logVersion = state.version(Activity.TABLE);
      index = -1;
    }
    if (state.index() != index || nowMillis / 1000 != second) {
      present = hasRemoval ? Outages.of(state, nowMillis).present() : List.of();
      index = state.index();
      second = nowMillis / 1000;
    }
    return present;
  }

  private static boolean hasRemoval(Snapshot state) {
    for (var rows = Activity.after(state, 0, WatchSet.NONE); rows.hasNext(); ) {
      if (FailedRemovals.isRemoval(rows.next())) {
        return true;
      }
    }
    return false;
  }
}
