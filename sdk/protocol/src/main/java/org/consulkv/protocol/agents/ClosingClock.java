package org.consulkv.protocol.agents;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.protocol.http.SystemClock;

/// The time of one client. Its waits throw [Agents.ClosedException] once the client is closed.
///
/// Threading: thread-safe.
final class ClosingClock extends SystemClock {
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  @Override
  public boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
    var over = new CompletableFuture<Boolean>();
    try {
      super.await(CompletableFuture.anyOf(event, closed, over), limit);
    } finally {
      over.complete(true); // detaches this wait from the other two, which may live long
    }
    if (!event.isDone()) {
      requireOpen();
    }
    return event.isDone();
  }

  void requireOpen() {
    if (closed.isDone()) {
      throw new Agents.ClosedException();
    }
  }

  void close() {
    closed.complete(true);
  }
}
