package org.consulkv.ports.rpc;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;

/// The response to a call whose work waits for threads that other callers share. A client agent may
/// have only a few such calls running on a connection. A call stops counting when it waits for
/// something else, such as a change. Only then does a cancellation take effect, so that cancelling
/// cannot be used to queue more work.
///
/// Threading: thread-safe.
public final class RunningCall extends CompletableFuture<Bytes> implements Abandonable {
  private final CompletableFuture<Void> idle = new CompletableFuture<>();
  private final CompletableFuture<Void> cancellable = new CompletableFuture<>();
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();

  public RunningCall() {
    var _ = whenComplete((_, _) -> beginWait());
  }

  /// Reports that the call waits without using a thread.
  public void beginWait() {
    idle.complete(null);
    cancellable.complete(null);
  }

  /// Like [#beginWait], if a cancellation cannot end the wait. The call keeps its memory then.
  public void beginUncancellableWait() {
    idle.complete(null);
  }

  /// Runs the action once, when the call is complete or waits.
  public void whenIdle(Runnable action) {
    var _ = idle.thenRun(action);
  }

  @Override
  public void abandon() {
    if (!isDone()) {
      abandoned.complete(null);
    }
  }

  public boolean isAbandoned() {
    return abandoned.isDone();
  }

  /// Runs the action once, on the thread that abandons the call, or now if one has.
  public void whenAbandoned(Runnable action) {
    AsyncErrors.report(abandoned.thenRun(action));
  }

  @Override
  public boolean cancel(boolean mayInterrupt) {
    var _ = cancellable.thenRun(() -> super.cancel(mayInterrupt));
    return isCancelled();
  }
}
