package org.consulkv.ports;

import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus.Peer;

/// Changes the members of the Raft group, one at a time. [LogStatus#peers] shows the result.
///
/// A member is identified by its node id and not by its address. All addresses may change at once,
/// and then no majority could log the new ones.
///
/// One change runs at a time. Another one fails with [LogException.Reason#CHANGING] and is not
/// queued, because it was decided for members that are about to change.
///
/// Threading: thread-safe. Futures fail with a [LogException], whose reason says whether the change
/// can still happen later.
public interface LogMembership {
  /// Adds a server, or changes whether it has a vote. A new voter receives all entries before it
  /// counts towards a majority. Only the leader can do this. If a change of the vote fails, the
  /// server may have been removed.
  CompletableFuture<Void> put(Peer peer);

  /// Removes a server. If it is the leader, another server takes over.
  CompletableFuture<Void> remove(String id);

  /// Transfers leadership to another voter.
  ///
  /// @param id the new leader; empty for any voter that is up to date
  CompletableFuture<Void> transferLeadership(String id);

  /// Whether this server leads, and a change is in progress. The listed members are then
  /// provisional.
  default boolean isChanging() {
    return false;
  }

  /// A Raft group whose members cannot change.
  ///
  /// @param why the error message for attempts to change it
  static LogMembership fixed(String why) {
    return new Fixed(why);
  }

  /// Refuses all changes.
  record Fixed(String why) implements LogMembership {
    @Override
    public CompletableFuture<Void> put(Peer peer) {
      return refused();
    }

    @Override
    public CompletableFuture<Void> remove(String id) {
      return refused();
    }

    @Override
    public CompletableFuture<Void> transferLeadership(String id) {
      return refused();
    }

    private CompletableFuture<Void> refused() {
      return CompletableFuture.failedFuture(new LogException(Reason.REFUSED, why));
    }
  }
}
