package org.consulkv.ports;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Runs each background task on a thread of its own. A task waits with [#await], so that a test
/// knows when it has nothing to do. No task is interrupted, which would close its file channels.
///
/// Threading: thread-safe.
@FunctionalInterface
public interface BlockingThreads extends Executor {
  BlockingThreads VIRTUAL = Thread::startVirtualThread;

  /// Like [CompletableFuture#join], but does not wrap a [RuntimeException].
  default <T extends @Nullable Object> T await(CompletableFuture<T> future) {
    try {
      return future.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
