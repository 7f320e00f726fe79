package org.consulkv.protocol.http;

import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// Real time, and threads of the platform.
public class SystemClock implements ClientClock {
  public static final ClientClock INSTANCE = new SystemClock();

  protected SystemClock() {}

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public Instant now() {
    return Instant.now();
  }

  @Override
  public double random() {
    return ThreadLocalRandom.current().nextDouble();
  }

  @Override
  public String newId() {
    return UUID.randomUUID().toString();
  }

  @Override
  public boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
    try {
      event.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException | CancellationException _) {
      return event.isDone(); // its failure is for the caller to read
    }
  }

  @Override
  public Thread start(String name, Runnable task) {
    return Thread.ofPlatform().name(name).daemon().start(task);
  }
}
