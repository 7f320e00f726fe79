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
/// ones stay for a grace period.
///
/// The first call starts the watch. That blocks, so it runs on a thread that may, and calls that
/// arrive meanwhile share the attempt. If it fails, they get its error rather than an empty list,
/// and the next call tries again. A watch that has started reconnects by itself, and the last list
/// stays.
///
/// Threading: thread-safe. Only the watch emits, one list at a time.
final class PushedSupplier implements ServiceInstanceListSupplier {
  private static final System.Logger LOG = System.getLogger("org.consulkv.spring");

  /// Reactor's value for a cache that never expires.
  private static final Duration FOREVER = Duration.ofMillis(Long.MAX_VALUE);

  private final String service;
  private final Sinks.Many<List<ServiceInstance>> lists = Sinks.many().replay().latest();
  private final Mono<Watch> start;
  private final Disposable.Swap closer = Disposables.swap();
  private volatile @Nullable Watch watch;
  private volatile List<ServiceInstance> current = List.of();
  private volatile boolean failed;

  /// @param open starts the watch with a listener
  PushedSupplier(
      String service, Function<Consumer<List<org.consulkv.client.ServiceInstance>>, Watch> open) {
    this.service = service;
    start =
        Mono.fromCallable(() -> open.apply(this::push))
            .doOnError(error -> failed = true)
            .doOnNext(started -> {
              watch = started;
              closer.replace(started::close);
            })
            .subscribeOn(Schedulers.boundedElastic())
            .cache(started -> FOREVER, error -> Duration.ZERO, () -> Duration.ZERO);
  }

  @Override
  public String getServiceId() {
    return service;
  }

  @Override
  public Flux<List<ServiceInstance>> get() {
    return start.thenMany(lists.asFlux());
  }

  int size() {
    return current.size();
  }

  List<ServiceInstance> current() {
    return current;
  }

  /// Whether the watch has not started, although it was tried.
  boolean hasFailedToStart() {
    return failed && watch == null;
  }

  /// Joins or makes an attempt to start, for a call that does not wait for it.
  void startInBackground() {
    start.subscribe(
        null,
        error -> LOG.log(System.Logger.Level.DEBUG, "cannot watch service=" + service, error));
  }

  boolean isStale() {
    Watch started = watch;
    return started == null || started.isStale();
  }

  /// Closes the watch, also one that is still starting.
  void stop() {
    closer.dispose();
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
