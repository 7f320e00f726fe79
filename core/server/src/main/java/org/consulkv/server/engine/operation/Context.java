package org.consulkv.server.engine.operation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.log.Author;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.Timeline;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.store.Store;

/// An operation's access to the server. Only the gateway asks for one, so an operation cannot run
/// in any other way.
///
/// Threading: immutable, so thread-safe.
public final class Context {
  private final Caller caller;
  private final String secret;
  private final Snapshot snapshot;
  private final Engine engine;
  final CommandProposer proposer;

  Context(Caller caller, String secret, Snapshot snapshot, Engine engine) {
    this(caller, secret, snapshot, engine, engine.proposer);
  }

  Context(
      Caller caller, String secret, Snapshot snapshot, Engine engine, CommandProposer proposer) {
    this.proposer = proposer;
    this.secret = secret;
    this.caller = caller;
    this.snapshot = snapshot;
    this.engine = engine;
  }

  public Caller caller() {
    return caller;
  }

  /// The secret that came with the request, for an operation that continues in another datacenter,
  /// or chooses between tokens. Empty for none. If the request ignores its token, it is unchecked.
  public String secret() {
    return secret;
  }

  /// The state in which the operation is authorized.
  public Snapshot snapshot() {
    return snapshot;
  }

  /// Supplies the context of a later moment, with the permissions and the state of that time. An
  /// action that waits keeps this instead of its context, whose snapshot may hold much memory.
  public Supplier<Context> later() {
    Caller known = caller;
    String sent = secret;
    Engine server = engine;
    return () -> new Context(known.current(), sent, server.store.snapshot(), server);
  }

  /// Proposes a command, which the history attributes to the caller.
  public CompletableFuture<Outcome> propose(Command command) {
    return propose(command, "");
  }

  /// @param message the caller's reason for the change, or empty
  public CompletableFuture<Outcome> propose(Command command, String message) {
    Function<List<Ownership>, CompletableFuture<Outcome>> propose =
        grants -> proposer().propose(command, caller.id(), author(message), grants);
    return propose
        .apply(List.of())
        .thenCompose(outcome ->
            ProbePermissions.authorize(
                outcome,
                caller.authorizer(),
                propose,
                (_, denial) -> {
                  throw caller.denied(denial);
                }));
  }

  /// Identifies the caller for the history. Nothing is looked up while that is disabled.
  public Supplier<Author> author(String message) {
    return () ->
        new Author(
            caller.accessor(),
            caller.token().token().map(token -> TokenNames.of(token, snapshot)).orElse(""),
            message);
  }

  /// Completes with the result when the store has settled. The next write of a caller that has
  /// deleted a tree then finds the memory free.
  public <T> CompletableFuture<T> afterSettling(T result) {
    return CompletableFuture.supplyAsync(() -> result, engine.store::afterSettling);
  }

  /// Runs each task on a thread of its own, for work that blocks or takes long.
  public Executor mayBlock() {
    return engine.mayBlock();
  }

  /// One thread for scans of a whole table that any agent can ask for. The limit on the running
  /// calls of a connection bounds its queue.
  public Executor scans() {
    return engine.scans;
  }

  /// The timeline of a state of this server.
  public Timeline timeline(Snapshot state) {
    return Timeline.of(engine.cluster.get(), state);
  }

  /// For commands that [#propose] does not fit, such as those with conditions on owners.
  public CommandProposer proposer() {
    return proposer.onBehalfOf(caller);
  }

  /// Has the latest state, which may be newer than [#snapshot].
  public Store store() {
    return engine.store;
  }

  public ReadBarrier reads() {
    return engine.reads;
  }

  /// The server's object of a capability; see [Capabilities#get].
  public <T> T capability(Class<T> type) {
    return engine.capabilities.get(type);
  }

  public AclSettings aclSettings() {
    return engine.aclSettings;
  }

  /// For an action that [counts its writes itself][Action#isOneWrite].
  public TokenLimiter limiter() {
    return engine.limiter;
  }

  public Timers timers() {
    return engine.timers();
  }

  public Clock clock() {
    return engine.clock;
  }

  public RandomSource random() {
    return engine.random;
  }
}
