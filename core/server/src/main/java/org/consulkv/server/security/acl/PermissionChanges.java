package org.consulkv.server.security.acl;

import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.radix.WatchSet;

/// Remembers when this server has applied the recent changes of tokens, policies and roles.
///
/// A blocking query notices only the changes of permissions that happen while it waits here. But it
/// may have begun long before, if an agent has held it, or repeats it because a server has failed.
/// Requests carry their age instead of a time, so only this server's clock is used.
///
/// Threading: thread-safe; guarded by its own monitor.
public final class PermissionChanges {
  /// Earlier changes get the time of the oldest one that is kept, which can only end a wait early.
  private static final int MAX_CHANGES = 1024;

  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final NavigableMap<Long, Long> nanosByIndex = new TreeMap<>();

  private PermissionChanges(Supplier<Snapshot> snapshots, Clock clock) {
    this.snapshots = snapshots;
    this.clock = clock;
  }

  /// Follows the state for as long as it exists.
  public static PermissionChanges start(Supplier<Snapshot> snapshots, Clock clock) {
    var changes = new PermissionChanges(snapshots, clock);
    changes.follow();
    return changes;
  }

  private void follow() {
    var watches = new WatchSet();
    recordLatest(watches);
    var _ = watches.onChange(this::follow);
  }

  private synchronized void recordLatest(WatchSet watches) {
    long index = AclQueries.lastChange(snapshots.get(), watches);
    if (nanosByIndex.higherKey(index) != null) {
      nanosByIndex.clear(); // the state was replaced
    }
    nanosByIndex.putIfAbsent(index, clock.nanos());
    if (nanosByIndex.size() > MAX_CHANGES) {
      nanosByIndex.pollFirstEntry();
    }
  }

  /// Whether the caller's permissions may have changed since its query reached the first agent.
  ///
  /// @param index that of the result which the caller has
  public boolean haveChanged(Caller caller, long index, Duration age) {
    if (caller.accessor().isEmpty()) {
      return false;
    }
    ResolvedToken token;
    try {
      token = caller.current().token();
    } catch (ApiException _) {
      return true; // the next authentication reports the reason
    }
    return token.changeIndex() > index
        && !token.isAsCreated()
        && wasAppliedWithin(token.changeIndex(), age);
  }

  private synchronized boolean wasAppliedWithin(long index, Duration age) {
    recordLatest(WatchSet.NONE); // a change is visible before its watch fires
    Map.Entry<Long, Long> change = nanosByIndex.ceilingEntry(index);
    return change != null && clock.nanos() - change.getValue() < age.toNanos();
  }
}
