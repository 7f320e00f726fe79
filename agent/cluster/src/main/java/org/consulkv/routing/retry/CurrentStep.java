package org.consulkv.routing.retry;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.consulkv.ports.rpc.Abandonable;
import org.jspecify.annotations.Nullable;

/// The call or pause for which one [RetryLoop] waits. Other threads stop or abandon it here, and
/// with it all later ones.
///
/// Threading: thread-safe.
final class CurrentStep implements Consumer<Future<?>> {
  /// Whether the request may continue. The first interruption counts, and `CANCELLED` is final.
  private sealed interface State {}

  private enum Plain implements State {
    RUNNING,
    CANCELLED
  }

  private record Interrupted(Throwable reason) implements State {}

  private final AtomicReference<State> state = new AtomicReference<>(Plain.RUNNING);
  private volatile boolean isAbandoned;
  private volatile @Nullable CompletableFuture<?> step;

  /// The step as its transport has returned it, if it is a call.
  private volatile @Nullable Future<?> call;

  void cancel() {
    state.set(Plain.CANCELLED);
    endIfStopped(step);
  }

  void interrupt(Throwable reason) {
    state.compareAndSet(Plain.RUNNING, new Interrupted(reason));
    endIfStopped(step);
  }

  boolean isCancelled() {
    return state.get() == Plain.CANCELLED;
  }

  boolean isInterruptedBy(Throwable failure) {
    return state.get() instanceof Interrupted(Throwable reason) && failure.equals(reason);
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

  <T> CompletableFuture<T> begin(CompletableFuture<T> started) {
    step = started;
    endIfStopped(started);
    return started;
  }

  void end() {
    step = null;
    call = null;
  }

  private void endIfStopped(@Nullable CompletableFuture<?> open) {
    State now = state.get();
    if (open != null && now instanceof Interrupted(Throwable reason)) {
      open.completeExceptionally(reason);
    } else if (open != null && now == Plain.CANCELLED) {
      open.cancel(false);
    }
  }
}
