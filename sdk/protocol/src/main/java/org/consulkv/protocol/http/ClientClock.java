package org.consulkv.protocol.http;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/// Time, randomness and threads, as a client may use them. The simulator replaces them all, so code
/// that it runs has no other source of these, and blocks in no monitor and no timed wait of the
/// JDK.
///
/// Threading: thread-safe.
public interface ClientClock {
  /// As [System#nanoTime].
  long nanos();

  Instant now();

  /// From 0 to below 1.
  double random();

  /// A text that no other call returns, in any process.
  String newId();

  /// Waits until an event has completed in any way, and returns false if the time ends first.
  boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException;

  /// Runs a task that may block, on a thread that does not keep the process alive.
  Thread start(String name, Runnable task);

  default void pause(Duration time) throws InterruptedException {
    await(new CompletableFuture<>(), time);
  }

  default Duration since(long startNanos) {
    return Duration.ofNanos(nanos() - startNanos);
  }
}
