package org.consulkv.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consulkv.client.Services;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/// The bean that supplies the healthy instances of services to Spring Cloud LoadBalancer. You need
/// it only for a chain of suppliers of your own.
///
/// Threading: thread-safe; guarded by its own lock.
public final class ConsulInstances implements AutoCloseable {
  private final Services services;
  private final Map<String, List<String>> tags;
  private final Map<String, PushedSupplier> watches = new TreeMap<>();
  private final List<Consumer<PushedSupplier>> observers = new ArrayList<>();

  ConsulInstances(Services services, Map<String, List<String>> tags) {
    this.services = services;
    this.tags = tags;
  }

  /// Returns the supplier to pass to `withBase` of Spring's builder. Changes are pushed to it, so
  /// add no `withCaching`. Its flux emits the current instances and each change, and does not
  /// complete.
  public synchronized ServiceInstanceListSupplier supplier(String service) {
    PushedSupplier watch = watches.get(service);
    if (watch == null) {
      watch = new PushedSupplier(services, service, tags.getOrDefault(service, List.of()));
      watches.put(service, watch);
      for (Consumer<PushedSupplier> observer : observers) {
        observer.accept(watch);
      }
    }
    return watch;
  }

  /// Stops the updates. Spring calls this after the web server has stopped.
  @Override
  public void close() {
    watches().forEach(PushedSupplier::stop);
  }

  synchronized List<PushedSupplier> watches() {
    return List.copyOf(watches.values());
  }

  /// Reports the present suppliers, and later each new one.
  synchronized void forEachWatch(Consumer<PushedSupplier> observer) {
    observers.add(observer);
    watches.values().forEach(observer);
  }
}
