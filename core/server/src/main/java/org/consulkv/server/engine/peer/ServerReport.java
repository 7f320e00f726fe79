package org.consulkv.server.engine.peer;

import java.time.Duration;
import org.consulkv.ports.LogStatus;
import org.consulkv.state.StateVersion;

/// The status that a server reports to others.
///
/// @param id its node id
/// @param lastTerm term of its last log entry
/// @param lastIndex index of its last log entry; 0 if it has no log
/// @param lastContact time since it heard from the leader
/// @param leader id of the leader that it knows; empty if there is none
/// @param cluster its cluster identity; empty if it belongs to no cluster yet
/// @param promisedTo id of the server that got its vote to bootstrap a cluster; empty if none did
/// @param expect its `bootstrap_expect`
/// @param storeCapacity how many bytes of rows it can store; 0 if unknown
/// @param stateVersion the latest state version that it supports
/// @param leaderless for how long it had no leader before that of `lastTerm`; zero if unknown
/// @param missed the time up to now in which it could not take renewals; usually zero
public record ServerReport(
    String id,
    long lastTerm,
    long lastIndex,
    Duration lastContact,
    String leader,
    String cluster,
    String promisedTo,
    int expect,
    long storeCapacity,
    int stateVersion,
    Duration leaderless,
    Duration missed) {

  public static ServerReport of(
      LogStatus log,
      String cluster,
      String promisedTo,
      int expect,
      long storeCapacity,
      Duration leaderless,
      Duration missed) {
    return new ServerReport(
        log.id(),
        log.lastLogTerm(),
        log.lastLogIndex(),
        log.lastContact().isNegative() ? Duration.ZERO : log.lastContact(),
        log.leader().orElse(""),
        cluster,
        promisedTo,
        expect,
        storeCapacity,
        StateVersion.latest(),
        leaderless,
        missed);
  }
}
