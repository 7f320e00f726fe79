package org.consulkv.state.store;

import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;

/// Waits for the first change below a prefix, and knows up to which index there was none. So a
/// reader of a quiet prefix can continue although other writes have filled the change log.
///
/// Threading: confined to one thread, except that any thread may run [#fire].
public final class PrefixWatch {
  private final Store store;
  private final Runnable action;
  private final Watch watch;

  /// Whether the watch was registered before the first change.
  private volatile boolean armedInTime;

  private volatile long quietIndex;

  /// @param action runs once after a change since the snapshot, as for [WatchSet#onChange]
  public PrefixWatch(Store store, Snapshot snapshot, Key prefix, Runnable action) {
    this.store = store;
    this.action = action;
    quietIndex = snapshot.index();
    WatchSet watches = new WatchSet();
    Reservation reservation = store.snapshot().reservation();
    if (reservation != null
        && reservation.overlaps(prefix.encoded())
        && snapshot.index() == reservation.before().index()) {
      reservation.watchEnd(watches); // no later change can be reported before the reserved ones
      watch = watches.onChange(action);
      return;
    }
    var _ = snapshot.prefix(KvTable.ID, prefix.encoded(), watches);
    watch = watches.onChange(this::fire);
    // A key that was created and deleted since the snapshot has left no trace in the tree.
    if (!watch.isDone() && mayHaveChanged(snapshot, prefix) && watch.cancel()) {
      action.run();
    }
    armedInTime = !watch.isDone();
  }

  private boolean mayHaveChanged(Snapshot snapshot, Key prefix) {
    return store
        .changes()
        .since(snapshot.index())
        .map(all -> all.stream().anyMatch(change -> change.overlaps(prefix.encoded())))
        .orElse(true);
  }

  private void fire() {
    if (armedInTime) {
      long known = quietIndex;
      quietIndex = Math.max(known, store.notifiedIndex());
    }
    action.run();
  }

  /// An index up to which nothing below the prefix has changed since the snapshot.
  public long quietIndex() {
    long notified = store.notifiedIndex(); // must be read before the state of the watch
    return watch.isDone() ? quietIndex : Math.max(quietIndex, notified);
  }

  public void cancel() {
    watch.cancel();
  }
}
