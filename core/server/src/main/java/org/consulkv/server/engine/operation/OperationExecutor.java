package org.consulkv.server.engine.operation;

import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.UnusableStateException;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.ReplicaStatus;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.jspecify.annotations.Nullable;

/// Validates, authorizes, runs, filters and audits the operations of all front ends.
///
/// A request that is invalid or denied at once throws an [ApiException], so that the front end can
/// repeat it after refreshing the token. Later failures fail the future.
///
/// Threading: thread-safe.
public final class OperationExecutor {
  private final ReadBarrier reads;
  private final BlockingQueries blocking;
  private final Engine engine;

  public OperationExecutor(ReadBarrier reads, BlockingQueries blocking, Engine engine) {
    this.reads = reads;
    this.blocking = blocking;
    this.engine = engine;
  }

  /// Runs an action. The future may complete on a thread of the log, which must not be blocked.
  public <R extends @Nullable Object> CompletableFuture<R> run(Caller caller, Action<R> action) {
    validate(caller, action);
    if (action.needsCurrentState(context(caller, action))) {
      CompletableFuture<Void> barrier = reads.barrier(Consistency.DEFAULT);
      if (!barrier.isDone() || barrier.isCompletedExceptionally()) {
        // Parsing a large policy on a thread of the log would delay heartbeats and all writes.
        return barrier.thenComposeAsync(
            _ -> action.run(authorize(caller.current(), action)), Thread::startVirtualThread);
      }
    }
    return action.run(authorize(caller, action));
  }

  /// Runs a short read on the current state and this thread. Wait for [#barrier] first, unless a
  /// stale result will do.
  public <T> Indexed<T> read(Caller caller, Read<T> read) {
    return prepare(caller, read).pin().evaluate(QueryLength.LONG);
  }

  /// Validates and authorizes a read, to be run at once or as a blocking query.
  public <T> PreparedRead<T> prepare(Caller caller, Read<T> read) {
    return prepare(caller, read, ResultEncoder.none());
  }

  /// As [#prepare(Caller, Read)], for a response that is encoded once for all who get it.
  public <T, R> PreparedRead<R> prepare(Caller caller, Read<T> read, ResultEncoder<T, R> encoder) {
    validate(caller, read);
    var _ = authorize(caller, read);
    Authorizer rules = caller.authorizer();
    Authorizer restriction = read.filter().passesAll().test(rules) ? null : rules;
    return new PreparedRead<>(
        new FilteredQuery<>(read, restriction, encoder, engine), reads, blocking);
  }

  private static void validate(Caller caller, Operation operation) {
    caller.audit().concerns(operation::resources);
    operation.validate();
  }

  private Context authorize(Caller caller, Operation operation) {
    Context context = context(caller, operation);
    caller.require(operation.permission(context));
    return context;
  }

  private Context context(Caller caller, Operation operation) {
    return new Context(
        caller, operation.usesState() ? reads.snapshot() : reads.uncheckedSnapshot(), engine);
  }

  /// As [ReadBarrier#barrier].
  public CompletableFuture<Void> barrier(Consistency consistency) {
    return reads.barrier(consistency);
  }

  /// Like [#barrier], for a caller that tries other servers: a sick one refuses stale reads, too.
  public CompletableFuture<Void> barrierOrRefusal(Consistency consistency) {
    return needsOtherServer() ? CompletableFuture.failedFuture(refusal()) : barrier(consistency);
  }

  /// As [ReadBarrier#catchUp].
  public CompletableFuture<Void> catchUp() {
    return reads.catchUp();
  }

  /// As [ReadBarrier#divertsAgents].
  public boolean divertsAgents() {
    return reads.divertsAgents();
  }

  /// As [ReadBarrier#prefersLeader].
  public boolean prefersLeader() {
    return reads.prefersLeader();
  }

  /// As [ReadBarrier#needsOtherServer].
  public boolean needsOtherServer() {
    return reads.needsOtherServer();
  }

  /// As [ReadBarrier#hasValidState].
  public boolean hasValidState() {
    return reads.hasValidState();
  }

  /// As [ReadBarrier#refusal].
  public UnusableStateException refusal() {
    return reads.refusal();
  }

  /// As [ReadBarrier#contact].
  public ReplicaStatus.Contact contact() {
    return reads.contact();
  }

  /// The index of this server's state.
  public long index() {
    return reads.uncheckedSnapshot().index();
  }

  /// As [Snapshot#restoreIndex], of this server's state.
  public long restoreIndex() {
    return reads.uncheckedSnapshot().restoreIndex();
  }

  /// As [ReadBarrier#generation].
  public long generation() {
    return reads.generation();
  }

  /// The number of blocking queries that wait.
  public int waiting() {
    return blocking.parked();
  }
}
