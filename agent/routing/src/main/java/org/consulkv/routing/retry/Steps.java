package org.consulkv.routing.retry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.consulkv.ports.rpc.Abandonable;
import org.jspecify.annotations.Nullable;

/// Lets other threads stop or abandon the calls and pauses of one [RetryLoop], both the present one
/// and all later ones.
///
/// Threading: thread-safe.
final class Steps implements Consumer<Future<?>> {
  /// Whether the request may continue. `CANCELLED` is final.
  sealed interface State {}

  enum Caller implements State {
    WAITING,
    CANCELLED
  }

  record Interrupted(Throwable reason) implements State {}

  private volatile State state = Caller.WAITING;
  private volatile boolean isAbandoned;
  private volatile @Nullable CompletableFuture<?> step;

  /// The step as its transport has returned it, if it is a call.
  private volatile @Nullable Future<?> call;

  State state() {
    return state;
  }

  void stop(State next) {
    synchronized (this) {
      state = state == Caller.CANCELLED ? state : next;
    }
    endIfStopped(step);
  }

  void abandon() {
    isAbandoned = true;
    Abandonable.abandon(call);
  }

  /// Receives the call that a transport has sent.
  @Override
  public void accept(Future<?> sent) {
    call = sent;
    if (isAbandoned) {
      Abandonable.abandon(sent);
    }
  }

  void begin(CompletableFuture<?> started) {
    step = started;
    endIfStopped(started);
  }

  void end() {
    step = null;
    call = null;
  }

  private void endIfStopped(@Nullable CompletableFuture<?> open) {
    State now = state;
    if (open != null && now instanceof Interrupted(Throwable reason)) {
      open.completeExceptionally(reason);
    } else if (open != null && now == Caller.CANCELLED) {
      open.cancel(false);
    }
  }
}
