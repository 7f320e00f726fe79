package org.consulkv.server.engine.operation;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// An operation that is no function of a snapshot. Most are writes, which run on the leader; others
/// report what one server has in memory.
public non-sealed interface Action<R extends @Nullable Object> extends Operation {
  @Override
  default boolean isQuery() {
    return false;
  }

  /// Whether something may have changed once it has run.
  default boolean hasEffect() {
    return !isQuery();
  }

  /// Whether the gateway counts an [essential][#isEssential] action as one log entry of its token.
  /// Return false only if it writes nothing, or passes its entries to [Context#limiter] itself.
  default boolean isOneWrite() {
    return !isQuery();
  }

  /// Whether the gateway first waits until the state has all acknowledged writes. Return true if
  /// the permission, the datacenter or the result depends on stored data that no command checks
  /// again: a new leader may not have applied that data yet.
  default boolean needsCurrentState(Context context) {
    return false;
  }

  /// The things for which the order of a token's writes matters; see [OvertakenWrites].
  default List<WriteSubject> subjects() {
    return List.of();
  }

  /// How long the request had waited in the agent that has made this action of it.
  default Duration age() {
    return Duration.ZERO;
  }

  /// Runs after validation and authorization, possibly on an event loop: must not block. If the
  /// permission depends on stored data, the command must carry what was authorized.
  ///
  /// @return only what the caller may read; fails with an [ApiException]
  CompletableFuture<R> run(Context context);
}
