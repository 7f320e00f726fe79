package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// A [Client] that outlasts failures: it reports them on standard error and connects again.
///
/// Threading: confined to one thread.
final class RetryingClient implements AutoCloseable {
  private static final int REPORTED_FAILURES = 5;
  private static final int ATTEMPTS = 600;
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

  private final ServerProcess server;
  private @Nullable Client client;
  private int failures;

  RetryingClient(ServerProcess server) {
    this.server = server;
  }

  /// Sends a request once; returns whether its status was 200.
  boolean succeeds(ByteBuffer request) throws IOException {
    String failure;
    try {
      if (client == null) {
        client = Client.connect(server.http());
      }
      int status = client.ask(request.rewind());
      if (status == 200) {
        return true;
      }
      failure = "status " + status;
    } catch (IOException e) {
      close();
      failure = e.toString();
    }
    if (++failures <= REPORTED_FAILURES) {
      System.err.println("a request to " + server.http() + " failed: " + failure);
    }
    return false;
  }

  void sendUntilOk(ByteBuffer request) throws IOException {
    for (int attempt = 1; !succeeds(request); attempt++) {
      server.checkAlive();
      if (attempt == ATTEMPTS) {
        throw new IOException("a request keeps failing:\n" + server.log());
      }
      LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
    }
  }

  @Override
  public void close() throws IOException {
    if (client != null) {
      client.close();
      client = null;
    }
  }
}
