package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.limits.turns.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.OperationExecutor;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Authenticates a token with this server's state, and runs operations as its caller. An unknown
/// token and a denial fail the returned future, like all other errors.
///
/// Threading: thread-safe.
public final class CallExecutor {
  private final OperationExecutor operations;
  private final ServerTokens tokens;
  private final Timers timers;

  public CallExecutor(OperationExecutor operations, ServerTokens tokens, Timers timers) {
    this.operations = operations;
    this.tokens = tokens;

    this.timers = timers;
  }

  /// Completes when [#authenticate] knows the token, which is usually at once. Never fails.
  public CompletableFuture<Void> load(String secret) {
    return tokens.load(secret);
  }

  /// @throws org.consulkv.server.engine.error.ApiException if the token does not exist
  public Caller authenticate(String secret, AuditTrail audit) {
    return tokens.authenticate(secret, audit);
  }

  /// Starts a call as soon as its token is loaded. Cancelling the result cancels the call.
  public <T extends @Nullable Object> CompletableFuture<T> asCaller(
      String secret, AuditTrail audit, Function<Caller, CompletableFuture<T>> call) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    CompletableFuture<T> result =
        load(secret)
            .thenCompose(_ -> {
              CompletableFuture<T> running = call.apply(authenticate(secret, audit));
              var _ = ended.thenRun(() -> running.cancel(false));
              return running;
            });
    var _ = result.whenComplete((_, _) -> ended.complete(null));
    return result;
  }

  /// Runs an action that the audit log does not record.
  public <R extends @Nullable Object> CompletableFuture<R> run(String secret, Action<R> action) {
    return run(secret, AuditTrail.NONE, action);
  }

  public <R extends @Nullable Object> CompletableFuture<R> run(
      String secret, AuditTrail audit, Action<R> action) {
    return asCaller(secret, audit, caller -> operations.run(caller, action));
  }

  /// Waits for the barrier, and then resolves the token and reads.
  ///
  /// @param executor evaluates the read, which may be long
  public <T> CompletableFuture<Indexed<T>> read(
      String secret, Consistency consistency, Read<T> read, Executor executor) {
    return operations
        .barrierOrRefusal(consistency)
        .thenCompose(_ ->
            asCaller(
                secret,
                AuditTrail.NONE,
                caller ->
                    CompletableFuture.supplyAsync(
                        () -> operations.read(caller.current(), read), executor)));
  }

  /// As [#await(Caller, Read, long, Duration, Executor)], for the caller of a token.
  public <T> CompletableFuture<Indexed<T>> await(
      String secret, Read<T> read, long index, Duration maxWait, Executor executor) {
    return asCaller(
        secret, AuditTrail.NONE, caller -> await(caller, read, index, maxWait, executor));
  }

  /// Runs a blocking query on this server's state, without a barrier. It completes as soon as the
  /// result's index is greater than this one, or with the current result after `maxWait`. The
  /// result is authorized and filtered with the permissions that the caller has then. Cancelling
  /// the returned future ends the wait; cancelling one that depends on it does not.
  ///
  /// @param executor evaluates the read after a change, and completes the future
  public <T> CompletableFuture<Indexed<T>> await(
      Caller caller, Read<T> read, long index, Duration maxWait, Executor executor) {
    if (operations.needsOtherServer()) {
      return CompletableFuture.failedFuture(operations.refusal());
    }
    var wait = new Wait<>(operations, caller, read, executor, new CompletableFuture<>());
    try {
      ParkedQuery parked = operations.prepare(caller, read).await(index, 0, wait);
      if (!wait.result.isDone()) {
        Timers.Scheduled expiry = timers.after(maxWait, parked::expire);
        var _ =
            wait.result.whenComplete((_, _) -> {
              expiry.cancel();
              parked.cancel();
            });
      }
    } catch (RuntimeException refused) {
      wait.fail(refused);
    }
    return wait.result;
  }

  private record Wait<T>(
      OperationExecutor operations,
      Caller asking,
      Read<T> read,
      Executor executor,
      CompletableFuture<Indexed<T>> result)
      implements Waiter<T> {
    @Override
    public CallerId caller() {
      return asking.id();
    }

    @Override
    public void answer(Indexed<T> found) {
      try {
        Caller current = asking.current();
        result.complete(
            current.hasSamePermissionsAs(asking) ? found : operations.read(current, read));
      } catch (RuntimeException denied) {
        fail(denied);
      }
    }

    @Override
    public void fail(RuntimeException failure) {
      result.completeExceptionally(failure);
    }
  }
}
