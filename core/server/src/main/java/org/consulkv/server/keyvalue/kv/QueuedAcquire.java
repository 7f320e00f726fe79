package org.consulkv.server.keyvalue.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.Outcome;
import org.consulkv.state.StateVersion;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.session.SessionId;

/// Acquires a lock in the order of the [LockQueues]. An empty value keeps that of the key. Before
/// the state has [StateVersion#FAIR_LOCKS], it is the plain acquisition.
///
/// It is no retryable write, because a session may simply ask again. So it also holds no permit
/// while it waits, and counts as a blocking query instead.
///
/// @param put its write is a [KvCommand.Lock], and it reports the fencing number
/// @param maxWait zero to give up unless the turn comes at once
/// @param end ends the wait early, as when the caller has left
public record QueuedAcquire(KvWrites.Put put, Duration maxWait, CompletableFuture<?> end)
    implements KvWrites.OfKey<QueuedAcquire.Result> {
  /// @param isQueued false for the plain acquisition
  public record Result(KvOutcome outcome, boolean isQueued) {}

  @Override
  public Key key() {
    return put.key();
  }

  @Override
  public Permission permission(Context context) {
    return put.permission(context);
  }

  @Override
  public boolean needsCurrentState(Context context) {
    return put.needsCurrentState(context) || !KvWrites.isSession(context, lock().session());
  }

  @Override
  public CompletableFuture<Result> run(Context context) {
    boolean isQueued = context.snapshot().version() >= StateVersion.FAIR_LOCKS;
    // Apply has the errors about a session.
    CompletableFuture<KvOutcome> outcome =
        isQueued && KvWrites.isSession(context, lock().session())
            ? await(context).thenApply(KvWrites::checked)
            : put.run(context);
    return outcome.thenApply(it -> new Result(it, isQueued));
  }

  private CompletableFuture<Outcome> await(Context context) {
    LockQueues queues = context.capability(LockQueues.class);
    SessionId session = SessionId.parse(lock().session()).orElseThrow();
    Runnable uncount =
        maxWait.isZero()
            ? () -> {}
            : context
                .capability(BlockingQueries.class)
                .countWaiter(
                    context.caller().id(), key().encoded().length() + lock().value().length());
    Supplier<Context> later = context.later();
    Supplier<CompletableFuture<Outcome>> acquisition =
        RequestTrace.propagating(() -> {
          Context now = later.get();
          now.caller().require(permission(now));
          return put.propose(now, lock().value().isEmpty());
        });
    var waiter = new LockQueues.Waiter(key(), session, acquisition);
    RequestTrace.current().enter(RequestTrace.Phase.WAIT);
    if (maxWait.isZero()) {
      queues.tryOnce(waiter);
      return waiter.outcome;
    }
    queues.join(waiter);
    Timers.Scheduled timeout = context.timers().after(maxWait, () -> queues.expire(waiter));
    AsyncErrors.whenDone(end, (_, _) -> queues.leave(waiter));
    return waiter.outcome.whenComplete((_, _) -> {
      timeout.cancel();
      uncount.run();
    });
  }

  private KvCommand.Lock lock() {
    return (KvCommand.Lock) put.write();
  }
}
