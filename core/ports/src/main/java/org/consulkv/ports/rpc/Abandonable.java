package org.consulkv.ports.rpc;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// The future of a call that can carry the news that the client on whose behalf it runs has left.
///
/// Unlike a cancellation, this ends nothing: the call is executed and answered as before, and its
/// handler decides what the news is worth.
///
/// Threading: thread-safe.
public interface Abandonable {
  /// Does nothing if the call has ended, or was abandoned before.
  void abandon();

  /// Abandons a call if its future supports that.
  static void abandon(@Nullable Future<?> call) {
    if (call instanceof Abandonable open) {
      open.abandon();
    }
  }
}
