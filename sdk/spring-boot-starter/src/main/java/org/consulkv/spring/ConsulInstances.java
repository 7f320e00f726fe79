package org.consulkv.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.Services;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;

/// The bean that supplies the healthy instances of services to Spring Cloud LoadBalancer. You need
/// it only for a chain of suppliers of your own.
///
/// Threading: thread-safe; guarded by its own lock.
public final class ConsulInstances implements AutoCloseable {
  private final Services services;
  private final ConsulKvProperties.Balancing settings;
  private final LoadBalancer.Options options;
  private final Map<String, OutlierEjection> ejections = new HashMap<>();
  private final Map<String, PushedSupplier> watches = new TreeMap<>();
  private final List<Consumer<PushedSupplier>> observers = new ArrayList<>();

  ConsulInstances(Services services, ConsulKvProperties.Balancing settings) {
    this.services = services.withConsistency(settings.consistency());
    this.settings = settings;
    options =
        LoadBalancer.Options.DEFAULT
            .withFailureLimit(settings.failureLimit())
            .withEjectionTime(settings.ejectionTime(), settings.maxEjectionTime())
            .withMaxEjectionPercent(settings.maxEjectionPercent())
            .withEmptyGracePeriod(settings.emptyGracePeriod())
            .withStallTime(settings.stallTime())
            .withIdleTimeout(settings.idleTimeout());
  }

  /// Returns the supplier to pass to `withBase` of Spring's builder. Changes are pushed to it, so
  /// add no `withCaching`. Its flux emits the current instances and each change, and does not
  /// complete. The lists for a request omit ejected instances. It does not fall back to other
  /// discovery clients. Its watch stops when the flux has had no subscriber for the idle timeout.
  ///
  /// Does not block. In an outage, the last known instances remain; if there are none, the flux
  /// fails with a `ConsulException`.
  public ServiceInstanceListSupplier supplier(String service) {
    return ejection(service).filter(watch(service));
  }

  synchronized OutlierEjection ejection(String service) {
    return ejections.computeIfAbsent(
        service, _ -> new OutlierEjection(options, settings.failureStatuses()));
  }

  /// Asks the agent for the healthy instances.
  List<ServiceInstance> read(String service) {
    return PushedSupplier.convert(services(service).healthy(service, tags(service)));
  }

  /// Returns the instances that the load balancers have, without services that have none.
  Map<String, List<ServiceInstance>> candidates() {
    Map<String, List<ServiceInstance>> all = new HashMap<>();
    watches().forEach(watch -> all.put(watch.getServiceId(), watch.current()));
    all.values().removeIf(List::isEmpty);
    return all;
  }

  private Services services(String service) {
    String datacenter = settings.datacenters().get(service);
    return datacenter == null ? services : services.withDatacenter(datacenter);
  }

  private String[] tags(String service) {
    return settings.tags().getOrDefault(service, settings.defaultTags()).toArray(String[]::new);
  }

  synchronized PushedSupplier watch(String service) {
    PushedSupplier watch = watches.get(service);
    if (watch == null) {
      watch =
          new PushedSupplier(
              service,
              options.idleTimeout(),
              listener ->
                  services(service)
                      .watchCandidates(
                          service, settings.emptyGracePeriod(), listener, tags(service)));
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
