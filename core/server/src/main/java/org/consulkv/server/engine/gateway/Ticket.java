package org.consulkv.server.engine.gateway;

import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.limits.overload.AdmissionQueue.Permit;
import org.consulkv.ports.AsyncErrors;
import org.jspecify.annotations.Nullable;

/// Tracks the permit of one request in [AdmissionControl]. A request that may have had an effect
/// never waits for another permit, so it is never refused afterwards.
///
/// The gateway releases the permit by itself, so that no front end can forget it. It does so when
/// the request is neither in its front end's [Admission#admitted], which may start one operation
/// after another, nor in a stage or a wait of the gateway.
///
/// **On an event loop the release is a task.** A short read ends before the loop looks at the next
/// connection, so its permit would always be free, and the backlog would stay in the sockets. This
/// way the permits count the requests of one round of the loop, and their time is that of the
/// round.
///
/// Threading: guarded by its own monitor, because an action may end on a thread of the log.
final class Ticket {
  private @Nullable Permit permit;
  private Ending ending = Ending.UNMEASURED;

  private volatile boolean isAdmitted;
  private volatile boolean hasHadEffect;
  private boolean hasWaited;
  private boolean isInGateway;
  private byte frontEndCalls;
  private OptionalLong sentNanos = OptionalLong.empty();

  /// Notes when the request has arrived at its first agent. Only the first call counts, and each
  /// returns its time.
  synchronized long sentAt(long nanos) {
    if (sentNanos.isEmpty()) {
      sentNanos = OptionalLong.of(nanos);
    }
    return sentNanos.getAsLong();
  }

  boolean isAdmitted() {
    return isAdmitted;
  }

  boolean hasHadEffect() {
    return hasHadEffect;
  }

  void markEffect() {
    hasHadEffect = true;
  }

  /// Takes a permit if the request need not wait.
  boolean tryEnter(AdmissionQueue queue, CallerId caller) {
    Permit free = queue.tryAcquire(caller);
    if (free != null) {
      hold(free, false);
    }
    return free != null;
  }

  /// Completes when the request has a permit.
  ///
  /// @param bytes of its body; a long one is counted as input already
  CompletableFuture<?> await(
      AdmissionQueue queue, CallerId caller, long bytes, BooleanSupplier isAbandoned) {
    return queue
        .acquire(caller, Math.min(bytes, MemoryBudget.SMALL_BYTES), isAbandoned)
        .thenAccept(granted -> hold(granted, true));
  }

  /// A front end may run operations side by side. They share the first permit.
  private void hold(Permit granted, boolean afterWait) {
    synchronized (this) {
      isAdmitted = true;
      isInGateway = true;
      if (permit == null) {
        permit = granted;
        hasWaited = afterWait;
        return;
      }
    }
    granted.release(Ending.UNMEASURED);
  }

  /// Notes that the gateway continues the request, and will call [#end].
  synchronized void resume() {
    isInGateway = true;
  }

  synchronized void beginFrontEnd() {
    frontEndCalls++;
    isInGateway = false;
  }

  void endFrontEnd(Executor executor) {
    Release release;
    synchronized (this) {
      frontEndCalls--;
      release = takeIfUnused();
    }
    start(release, executor);
  }

  /// Notes that an operation has ended, or that the request has failed or is sent elsewhere.
  void end(Ending how, Executor executor) {
    Release release;
    synchronized (this) {
      isInGateway = false;
      ending = how;
      release = takeIfUnused();
    }
    start(release, executor);
  }

  /// As [#end], for a write whose command was applied. The next write may start at once, and need
  /// not wait for the event loop of this one.
  void endWrite(Ending how) {
    end(how, Runnable::run);
  }

  /// Gives up the permit although the request continues, before it enters another queue.
  void leave(Executor executor) {
    Release release;
    synchronized (this) {
      release = take(Ending.SERVED);
    }
    start(release, executor);
  }

  private @Nullable Release takeIfUnused() {
    return isInGateway || frontEndCalls > 0 ? null : take(ending);
  }

  private @Nullable Release take(Ending how) {
    Permit held = permit;
    permit = null;
    return held == null ? null : new Release(held, how, hasWaited);
  }

  private static void start(@Nullable Release release, Executor executor) {
    if (release == null) {
      return;
    }
    try {
      if (!(executor instanceof ScheduledExecutorService loop)) {
        release.run();
      } else if (release.isBacklog) {
        // Netty would run executed tasks, and so the whole backlog, before it polls its sockets.
        var _ = loop.schedule(AsyncErrors.reporting(release), 0, TimeUnit.NANOSECONDS);
      } else {
        loop.execute(release);
      }
    } catch (RejectedExecutionException _) {
      release.run(); // the listener has stopped
    }
  }

  private record Release(Permit permit, Ending how, boolean isBacklog) implements Runnable {
    @Override
    public void run() {
      permit.release(how);
    }
  }
}
