package org.consulkv.client;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

/// Selects the healthy instances of a service in turn, without a request. A watch updates them;
/// while the agent is unreachable, the last known instances remain.
///
/// Threading: thread-safe.
public final class LoadBalancer implements AutoCloseable {
  /// Starts at random, so that processes do not all call the same instance first.
  private final AtomicLong turn = new AtomicLong(ThreadLocalRandom.current().nextInt());

  private final Subscription watch;
  private volatile List<ServiceInstance> instances = List.of();

  LoadBalancer(Function<Consumer<List<ServiceInstance>>, Subscription> startWatch) {
    watch = startWatch.apply(this::update);
  }

  /// Returns the next instance; empty if none is healthy.
  public Optional<ServiceInstance> next() {
    List<ServiceInstance> current = instances;
    return current.isEmpty()
        ? Optional.empty()
        : Optional.of(current.get(Math.floorMod(turn.getAndIncrement(), current.size())));
  }

  /// Like [#next()], but waits up to this time for a healthy instance.
  public synchronized Optional<ServiceInstance> next(Duration timeout) throws InterruptedException {
    long start = System.nanoTime();
    long limit = TimeUnit.NANOSECONDS.convert(timeout);
    while (instances.isEmpty() && System.nanoTime() - start < limit) {
      TimeUnit.NANOSECONDS.timedWait(this, limit - (System.nanoTime() - start));
    }
    return next();
  }

  /// All healthy instances.
  public List<ServiceInstance> instances() {
    return instances;
  }

  /// Stops updating the instances.
  @Override
  public void close() {
    watch.close();
  }

  private synchronized void update(List<ServiceInstance> healthy) {
    instances = healthy;
    notifyAll();
  }
}
