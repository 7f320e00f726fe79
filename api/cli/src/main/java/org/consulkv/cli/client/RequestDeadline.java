package org.consulkv.cli.client;

import java.io.FilterInputStream;
import java.io.FilterOutputStream;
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

  /// Returns a connection whose reads and writes report the timeout. Closing it cancels the
  /// timeout.
  Connection wrap(Connection connection) {
    var in =
        new FilterInputStream(connection.in()) {
          @Override
          public int read(byte[] buffer, int offset, int length) throws IOException {
            try {
              return super.read(buffer, offset, length);
            } catch (IOException e) {
              throw explain(e);
            }
          }
        };
    var out =
        new FilterOutputStream(connection.out()) {
          @Override
          public void write(byte[] buffer, int offset, int length) throws IOException {
            try {
              connection.out().write(buffer, offset, length);
            } catch (IOException e) {
              throw explain(e);
            }
          }
        };
    return new Connection(
        () -> {
          connection.close();
          cancel();
        },
        in,
        out);
  }
}
