package org.consulkv.cli.client;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.text.GoDuration;

/// Closes a socket when its request has taken too long. Unlike `SO_TIMEOUT`, this also ends blocked
/// writes, and works for unix sockets.
///
/// Threading: thread-safe.
final class RequestDeadline {
  private final Duration timeout;
  private final CountDownLatch finished = new CountDownLatch(1);
  private volatile boolean expired;

  RequestDeadline(Duration timeout) {
    this.timeout = timeout;
  }

  /// @param plain without TLS, which would wait for a blocked write before it closes
  void start(Connection plain) {
    Thread.ofVirtual()
        .name("request-deadline")
        .start(() -> {
          try {
            if (!finished.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
              expired = true;
              plain.close();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  boolean hasExpired() {
    return expired;
  }

  void cancel() {
    finished.countDown();
  }

  /// Replaces the error of the closed socket by one that names the timeout.
  IOException explain(IOException error) {
    return expired
        ? new IOException("timed out after " + GoDuration.format(timeout), error)
        : error;
  }
}
