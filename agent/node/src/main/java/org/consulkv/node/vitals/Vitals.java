package org.consulkv.node.vitals;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.node.vitals.VitalsCalls.AgentVitals;
import org.jspecify.annotations.Nullable;

/// Examines agents. It needs no leader, and takes a few seconds at most.
///
/// Threading: thread-safe.
public interface Vitals {
  /// Examines this agent.
  CompletableFuture<AgentVitals> ofAgent();

  /// Names the faults that can keep this agent from checking tokens: `gossip-key`, `no-servers`,
  /// `certificate-expired`, `server-certificate-expired`, `awaits-voters`, or the cause of a
  /// server's condition. Everybody may read them, so they are fixed words.
  CompletableFuture<List<String>> faults();

  /// Whether this agent can check tokens without a leader.
  boolean storesTokens();

  /// Lets each server of the datacenter examine itself.
  ///
  /// @param token needs `operator:read`, which each server checks
  CompletableFuture<List<ServerVitals>> ofServers(String token);

  /// The answer of one server.
  ///
  /// @param vitals null if there is an error
  /// @param clockOffsetMillis how far its clock is at least ahead of this agent's; negative if it
  ///   is behind
  record ServerVitals(
      String node, @Nullable AgentVitals vitals, long clockOffsetMillis, String error) {}
}
