package org.consulkv.routing.operation;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.server.engine.gateway.Envelope;

/// Runs the parts of calls whose time grows with the state or the request. They use at most half of
/// the processors, and neither a network thread nor a thread of the log. Tasks must not block.
/// Callers are served round robin. The first step of a call has a bounded wait ([#start]). Later
/// steps are never refused, because a write may have been made; the limits on open calls bound
/// their number.
///
/// Threading: thread-safe.
public final class CallWorkers {
  private static final int MAX_WAITING = 4096;
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  /// Shared by all agents of this process, because they share its processors.
  public static final CallWorkers PROCESS =
      new CallWorkers(Thread::startVirtualThread, QueueLimits.REAL_TIME);

  private final Executor threads;
  private final FairQueue queue;
  private final Executor shared;

  /// @param threads starts each task at once
  public CallWorkers(Executor threads, Timers timers) {
    this.threads = threads;
    queue =
        FairQueue.forWork(
            Math.max(1, Runtime.getRuntime().availableProcessors() / 2),
            QueueLimits.of(MAX_WAITING, MAX_WAIT, timers, Overload.of("long calls")));
    shared = of(CallerId.SYSTEM);
  }

  /// Runs the first step of a call in its caller's turn. The result fails with an [Overload] error
  /// if the queue is full or the wait is too long; the step has not run then.
  public CompletableFuture<Void> start(CallerId caller, Runnable step) {
    // A copy, because cancelling the call must not free the slot of a step that continues.
    return queue.run(caller, () -> CompletableFuture.runAsync(step, threads)).copy();
  }

  /// As [#start], for a step whose result comes later. Its turn ends when it returns.
  public <T> CompletableFuture<T> compose(CallerId caller, Supplier<CompletableFuture<T>> step) {
    var started = new AtomicReference<CompletableFuture<T>>();
    return start(caller, () -> started.set(step.get())).thenCompose(_ -> started.get());
  }

  /// Returns the executor for the later steps of a caller's calls.
  public Executor of(CallerId caller) {
    return queue.executor(caller, threads);
  }

  /// Returns the executor for the calls of an agent whose token is not resolved yet.
  public Executor of(RpcPeer peer) {
    return of(CallerId.ofAddress(peer.ip()));
  }

  /// Runs work that is not that of one caller, such as the wake-up of equal blocking queries.
  public void execute(Runnable task) {
    shared.execute(task);
  }

  /// The envelope of the call that this thread handles.
  public Envelope envelope(String secret) {
    return envelope(secret, RpcPeer.current());
  }

  /// The envelope of a call, which continues on these threads after a wait.
  public Envelope envelope(String secret, RpcPeer peer) {
    return Envelope.of(secret, peer, of(peer));
  }
}
