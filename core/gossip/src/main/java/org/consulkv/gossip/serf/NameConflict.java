package org.consulkv.gossip.serf;

import java.util.List;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.NodeRecord;
import org.jspecify.annotations.Nullable;

/// Resolves the conflict when another member uses this one's name: asks all members which address
/// they know for the name, and reports that this member must stop if the majority names the other
/// one.
///
/// Only a new member stops: one that found the other one in the pool when it first joined. Votes
/// can be forged, so they must not stop a member that the pool has accepted.
///
/// Threading: confined to the gossip loop.
final class NameConflict {
  private final SerfContext context;
  private final InternalQueries internal;

  /// The address that the pool had for this member's name before its first join.
  private @Nullable Address predecessor;

  private boolean joined;
  private boolean resolving;
  private boolean outvoted;

  NameConflict(SerfContext context, InternalQueries internal) {
    this.context = context;
    this.internal = internal;
  }

  /// Looks for this member's name in the member list of another one.
  void stateReceived(List<NodeRecord> nodes) {
    if (joined) {
      return;
    }
    for (NodeRecord record : nodes) {
      if (record.node().name().equals(context.self)
          && !record.node().address().equals(context.address)) {
        predecessor = record.node().address();
      }
    }
  }

  /// This member has joined a pool.
  void joined() {
    joined = true;
    stopIfOutvoted();
  }

  /// @param rival the address at which another member answers to this one's name
  /// @param query sends the query for the name, and passes the answers to the listener
  void resolve(Address rival, Consumer<QueryListener> query) {
    if (!resolving && rival.equals(predecessor)) {
      resolving = true;
      query.accept(new Votes());
    }
  }

  private void stopIfOutvoted() {
    if (joined && outvoted) {
      outvoted = false;
      context.publish(new PoolEvent.NameLost());
    }
  }

  private final class Votes implements QueryListener {
    private int all;
    private int own;

    @Override
    public void answered(String from, Bytes payload) {
      all++;
      if (internal.confirmsOwnAddress(payload)) {
        own++;
      }
    }

    @Override
    public void ended() {
      resolving = false;
      outvoted = all > 0 && own < all / 2 + 1;
      stopIfOutvoted();
    }
  }
}
