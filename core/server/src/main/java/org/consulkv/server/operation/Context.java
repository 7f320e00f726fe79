package org.consulkv.server.operation;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.access.Caller;
import org.consulkv.server.log.CommandProposer;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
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
    return component(CommandProposer.class).propose(command, caller::accessor);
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
