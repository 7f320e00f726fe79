package org.consulkv.server.engine.operation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.store.Store;

/// An operation's access to the server. Only the executor creates it, so an operation cannot run in
/// any other way.
///
/// Threading: immutable, so thread-safe.
public final class Context {
  private final Caller caller;
  private final Snapshot snapshot;
  private final Components components;

  Context(Caller caller, Snapshot snapshot, Components components) {
    this.caller = caller;
    this.snapshot = snapshot;
    this.components = components;
  }

  public Caller caller() {
    return caller;
  }

  /// The state in which the operation is authorized.
  public Snapshot snapshot() {
    return snapshot;
  }

  /// Proposes a command, which the history attributes to the caller.
  public CompletableFuture<Outcome> propose(Command command) {
    Function<List<Ownership>, CompletableFuture<Outcome>> propose =
        grants -> component(CommandProposer.class).propose(command, caller::accessor, grants);
    return propose
        .apply(List.of())
        .thenCompose(outcome ->
            component(ProbePermissions.class)
                .authorize(
                    outcome,
                    caller.authorizer(),
                    propose,
                    (_, denial) -> {
                      throw caller.denied(denial);
                    }));
  }

  /// Completes with the result when the store has settled. The next write of a caller that has
  /// deleted a tree then finds the memory free.
  public <T> CompletableFuture<T> afterSettling(T result) {
    return CompletableFuture.supplyAsync(() -> result, component(Store.class)::afterSettling);
  }

  /// One of the server's [Components].
  public <T> T component(Class<T> type) {
    return components.get(type);
  }
}
