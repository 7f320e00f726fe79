package org.consulkv.registry.keycheck;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.server.discovery.checks.AssignmentPage;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;

/// The source of the checks that a [KeyCheckRunner] runs, and the receiver of their results: for
/// those of the agent's node, or on the leader for those that belong to the servers.
///
/// Threading: thread-safe. Futures complete on any thread, which their callbacks must not block.
public interface KeyCheckClient {
  /// The longest wait for a change.
  Duration MAX_WAIT = Duration.ofMinutes(5);

  /// The most results in one report.
  int MAX_RESULTS = 512;

  /// The most UTF-16 units in all outputs of one report.
  int MAX_OUTPUTS_LENGTH = 64 * 1024;

  /// Returns the first page of the checks once their digest differs from this one, or after
  /// [#MAX_WAIT]. Returns further pages at once. Cancelling ends the wait.
  ///
  /// @param from see [AssignmentPage#next]; empty for the first page
  CompletableFuture<AssignmentPage> awaitAssigned(long digest, String from);

  /// Stores results. Fails if they were refused or the outcome is unknown.
  CompletableFuture<Void> report(List<CheckResult> results);

  /// The status with which a check moves here from another server; empty if it starts afresh.
  default Optional<CheckStatus> resumedStatus(String id) {
    return Optional.empty();
  }
}
