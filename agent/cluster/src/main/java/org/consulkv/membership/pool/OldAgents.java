package org.consulkv.membership.pool;

import java.util.List;
import java.util.function.Supplier;
import org.consulkv.base.release.Release;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.Member;

/// Recognizes a caller that [is too old][Release#isTooOld] by its address in the LAN pool, because
/// calls carry no release (ADR 0703).
///
/// Threading: thread-safe.
final class OldAgents {
  private static final int ALIVE = 1;

  private final String self;
  private final Supplier<List<Member>> pool;

  /// Spares other clusters the search of the pool.
  private volatile boolean hasSeenOne;

  OldAgents(String self, Supplier<List<Member>> pool) {
    this.self = self;
    this.pool = pool;
  }

  void onPoolEvent(PoolEvent event) {
    if ((event instanceof PoolEvent.Joined(var joined) && MemberTags.runsOldRelease(joined.tags()))
        || (event instanceof PoolEvent.Updated(var updated)
            && MemberTags.runsOldRelease(updated.tags()))) {
      hasSeenOne = true;
    }
  }

  /// Whether other agents are alive at the address, and all of them are too old.
  boolean areAloneAt(String ip) {
    if (!hasSeenOne) {
      return false;
    }
    List<Member> there =
        pool.get().stream()
            .filter(
                it -> it.status() == ALIVE && it.address().equals(ip) && !it.name().equals(self))
            .toList();
    return !there.isEmpty() && there.stream().allMatch(it -> it.release().isTooOld());
  }
}
