package org.consulkv.runtime.diagnostics;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.AgentDiagnostics;
import org.jspecify.annotations.Nullable;

/// Examines agents. It needs no leader, and takes a few seconds at most.
///
/// Threading: thread-safe.
public interface Diagnostics {
  /// Examines this agent.
  CompletableFuture<AgentDiagnostics> ofAgent();

  /// Names the faults that can keep this agent from checking tokens: `gossip-key`, `no-servers`,
  /// `certificate-expired`, `server-certificate-expired`, `awaits-voters`, or the cause of a
  /// server's condition. Everybody may read them, so they are fixed words.
  CompletableFuture<List<String>> faults();

  /// Whether this agent can check tokens without a leader.
  boolean storesTokens();

  /// The progress of a server that is loading or fetching its data; otherwise empty. It needs no
  /// token.
  String loading();

  /// Lets each server of the datacenter examine itself.
  ///
  /// @param token needs `operator:read`, which each server checks
  CompletableFuture<List<ServerDiagnostics>> ofServers(String token);

  /// The answer of one server.
  ///
  /// @param diagnostics null if there is an error
  /// @param clockOffsetMillis how far its clock is at least ahead of this agent's; negative if it
  ///   is behind
  record ServerDiagnostics(
      String node, @Nullable AgentDiagnostics diagnostics, long clockOffsetMillis, String error) {}
}
