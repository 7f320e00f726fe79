package org.consulkv.spring;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.client.Watch;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;

/// The healthy instances of one service, which a watch keeps up to date. If none remains, the last
/// ones that have only lost their agent stay for a grace period.
///
/// The first call starts the watch. That blocks, so it runs on a thread that may, and calls that
/// arrive meanwhile share the attempt. If it fails, they get its error rather than an empty list,
/// and the next call tries again. A watch that has started reconnects by itself, and the last list
/// stays.
///
/// Each watch holds a connection, so it is closed after the idle timeout without a subscriber. The
/// next call waits for a new one.
///
/// Threading: thread-safe. `lifecycle` serializes opening and closing, which block, so that only
/// one watch emits at a time. This object's lock guards the use, and may be taken inside it.
final class PushedSupplier implements ServiceInstanceListSupplier {

  /// Reactor's value for a cache that never expires.
  private static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  private final String service;
  private final Duration idleTimeout;
  private final Function<Consumer<List<org.consulkv.client.ServiceInstance>>, Watch> open;
  private final Sinks.Many<List<ServiceInstance>> lists = Sinks.many().replay().latest();
  private final Object lifecycle = new Object();
  private final Disposable.Swap closer = Disposables.swap();
  private final Disposable.Swap idleTimer = Disposables.swap();

  /// Kept when it is closed, so that the next one starts with its list in an outage.
  private volatile @Nullable Watch watch;

  private volatile List<ServiceInstance> current = List.of();
  private volatile boolean failed;
  private volatile boolean idle;

  /// Null until the first call, and from the idle timeout until the next one.
  private @Nullable Mono<Watch> start;

  private int subscribers;
  private long lastUseNanos;

  /// @param idleTimeout zero for none
  /// @param open starts the watch with a listener
  PushedSupplier(
      String service,
      Duration idleTimeout,
      Function<Consumer<List<org.consulkv.client.ServiceInstance>>, Watch> open) {
    this.service = service;
    this.idleTimeout = idleTimeout;
    this.open = open;
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public Flux<List<ServiceInstance>> get() {
    return Flux.using(this::acquire, started -> started.thenMany(lists.asFlux()), _ -> release());
  }

  /// The length of the last list.
  int size() {
    return current.size();
  }

  /// Empty while the watch is idle, because nothing would remove an instance.
  List<ServiceInstance> current() {
    return idle ? List.of() : current;
  }

  /// Whether the watch has not started, although it was tried.
  boolean hasFailedToStart() {
    return failed && watch == null;
  }

  /// Joins or makes an attempt to start, for a call that does not wait for it.
  void startInBackground() {
    get()
        .next()
        .subscribe(
            null,
            error ->
                StarterLog.LOG.log(
                    System.Logger.Level.DEBUG, "cannot watch service=" + service, error));
  }

  /// An idle watch is not stale, because the next call gets a new list.
  boolean isStale() {
    Watch started = watch;
    return started == null || (started.isStale() && !idle);
  }

  /// Closes the watch, also one that is still starting.
  void stop() {
    idleTimer.dispose();
    closer.dispose();
  }

  private synchronized Mono<Watch> acquire() {
    subscribers++;
    if (start == null) {
      start =
          Mono.fromCallable(this::openWatch)
              .doOnError(_ -> failed = true)
              .subscribeOn(Schedulers.boundedElastic())
              .cache(_ -> FOREVER, _ -> Duration.ZERO, () -> Duration.ZERO);
    }
    return start;
  }

  private synchronized void release() {
    subscribers--;
    lastUseNanos = System.nanoTime();
  }

  private Watch openWatch() {
    synchronized (lifecycle) {
      Watch started = open.apply(this::push);
      watch = started;
      idle = false;
      closer.replace(started::close);
      if (!idleTimeout.isZero()) {
        closeIfIdleAfter(idleTimeout, started);
      }
      return started;
    }
  }

  /// Call it with the lock `lifecycle`, so that the latest timer is the one that [#stop] cancels.
  private void closeIfIdleAfter(Duration delay, Watch started) {
    idleTimer.replace(
        Mono.delay(delay)
            .publishOn(Schedulers.boundedElastic())
            .subscribe(
                _ -> closeIfIdle(started),
                error ->
                    StarterLog.warn("cannot close the idle watch of service=" + service, error)));
  }

  private void closeIfIdle(Watch started) {
    synchronized (lifecycle) {
      Duration left = becomeIdleIfUnused();
      if (idle) {
        started.close();
      } else {
        closeIfIdleAfter(left, started);
      }
    }
  }

  /// Returns the time until the watch can be idle.
  private synchronized Duration becomeIdleIfUnused() {
    Duration left =
        subscribers > 0 ? idleTimeout : idleTimeout.minusNanos(System.nanoTime() - lastUseNanos);
    if (left.isNegative()) {
      idle = true;
      start = null;
    }
    return left;
  }

  private void push(List<org.consulkv.client.ServiceInstance> healthy) {
    List<ServiceInstance> converted = convert(healthy);
    current = converted;
    lists.tryEmitNext(converted).orThrow();
  }

  static List<ServiceInstance> convert(List<org.consulkv.client.ServiceInstance> instances) {
    return instances.stream().map(PushedSupplier::convert).toList();
  }

  private static ServiceInstance convert(org.consulkv.client.ServiceInstance instance) {
    Map<String, String> metadata = new HashMap<>(instance.meta());
    metadata.putIfAbsent("weight", Integer.toString(instance.weight()));
    if (!instance.zone().isEmpty()) {
      metadata.putIfAbsent("zone", instance.zone());
    }
    String host = instance.host().contains(":") ? "[" + instance.host() + "]" : instance.host();
    boolean secure = Boolean.parseBoolean(metadata.get("secure"));
    return new DefaultServiceInstance(
        instance.id(), instance.name(), host, instance.port(), secure, metadata);
  }
}
