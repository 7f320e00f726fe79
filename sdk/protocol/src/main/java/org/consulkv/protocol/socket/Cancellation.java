package org.consulkv.protocol.socket;

import org.jspecify.annotations.Nullable;

/// Lets another thread end a request. The action runs under the lock, so once the request has
/// replaced it, a late cancellation cannot hit a connection that another request uses by then.
///
/// Threading: guarded by its own lock.

public final class Cancellation {
  private @Nullable Abortable current;
  private boolean isCancelled;

  /// A connection or a request in progress.
  public interface Abortable {
    /// Must not block.
    void abort();
  }

  /// Sets what [#cancel] aborts, and aborts it now if that was called.
  ///
  /// @param next null for nothing
  public synchronized void onCancel(@Nullable Abortable next) {
    current = next;
    if (isCancelled) {
      cancel();
    }
  }

  public synchronized void cancel() {
    isCancelled = true;
    if (current != null) {
      current.abort();
    }
  }

  public synchronized boolean isCancelled() {
    return isCancelled;
  }
}
