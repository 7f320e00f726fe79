package org.consulkv.cli.client;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.text.GoDuration;

/// Closes a socket when its request has taken too long. Unlike `SO_TIMEOUT`, this also ends blocked
/// writes, and works for unix sockets.
///
/// Threading: thread-safe.
final class RequestDeadline {
  private final Duration timeout;
  private final CompletableFuture<Boolean> expired = new CompletableFuture<>();

  RequestDeadline(Duration timeout) {
    this.timeout = timeout;
  }

  /// @param plain without TLS, which would wait for a blocked write before it closes
  void start(Connection plain) {
    var _ =
        expired
            .completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS)
            .thenAccept(isExpired -> {
              if (isExpired) {
                plain.close();
              }
            });
  }

  boolean hasExpired() {
    return expired.getNow(false);
  }

  void cancel() {
    expired.complete(false);
  }

  /// Replaces the error of the closed socket by one that names the timeout.
  IOException explain(IOException error) {
    return hasExpired()
        ? new IOException("timed out after " + GoDuration.format(timeout), error)
        : error;
  }
}
