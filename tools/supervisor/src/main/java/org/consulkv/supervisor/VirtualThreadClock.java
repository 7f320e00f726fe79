package org.consulkv.supervisor;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.consulkv.protocol.http.ClientClock;

/// Starts virtual threads, because only those can be interrupted during a request.
record VirtualThreadClock(ClientClock time) implements ClientClock {
  @Override
  public long nanos() {
    return time.nanos();
  }

  @Override
  public Instant now() {
    return time.now();
  }

  @Override
  public double random() {
    return time.random();
  }

  @Override
  public boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
    return time.await(event, limit);
  }

  @Override
  public Thread start(String name, Runnable task) {
    return Thread.ofVirtual().name(name).start(task);
  }
}
