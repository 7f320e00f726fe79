package org.consulkv.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.client.ConsulException;
import org.consulkv.client.Services;
import org.consulkv.client.Watch;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Lists the services of the catalog and their healthy instances, and publishes a [HeartbeatEvent]
/// when Gateway's locator would find other routes.
///
/// The locator makes a route for each listed service that has an instance. A watch follows the
/// names. That is not enough: an instance usually registers as critical, and the names do not
/// change when it becomes passing. So a monitor also looks up each listed service that a caller has
/// found empty, until it has an instance. A watch for each service would need as many connections.
/// The watch and the monitor start with the first call of [#getServices].
///
/// A failed lookup is logged, and returns the last known result or nothing. An exception would make
/// Spring's composite client skip the other sources.
///
/// Threading: thread-safe. The monitor runs one round at a time, and only it publishes events.
final class CatalogDiscoveryClient implements DiscoveryClient, AutoCloseable {
  private static final System.Logger LOG = System.getLogger("org.consulkv.spring");

  /// Also limits the rate of events, each of which makes Gateway look up every service.
  private static final Duration MONITOR_INTERVAL = Duration.ofSeconds(1);

  private final Services services;
  private final ConsulInstances instances;
  private final ApplicationContext context;

  /// Whether to list what the load balancer still calls, so that routes outlast a restart of the
  /// agent of all instances.
  private final boolean isLocator;

  private final Map<String, List<ServiceInstance>> lastKnown = new ConcurrentHashMap<>();
  private final Set<String> foundEmpty = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean changed = new AtomicBoolean();
  private final AtomicBoolean failing = new AtomicBoolean();
  private final Disposable.Composite resources = Disposables.composite();
  private volatile List<String> names = List.of();
  private volatile boolean watching;
  private boolean monitoring; // guarded by this object's lock
  private List<String> lastListed = List.of(); // guarded by this object's lock

  CatalogDiscoveryClient(Services services, ConsulInstances instances, ApplicationContext context) {
    this.services = services;
    this.instances = instances;
    this.context = context;
    Environment environment = context.getEnvironment();
    isLocator =
        environment.getProperty(
                "spring.cloud.gateway.server.webflux.discovery.locator.enabled",
                Boolean.class,
                false)
            || environment.getProperty(
                "spring.cloud.gateway.discovery.locator.enabled", Boolean.class, false);
  }

  @Override
  public String description() {
    return "consul-kv";
  }

  /// Comes before the other sources, as in the load balancer.
  @Override
  public int getOrder() {
    return DEFAULT_ORDER - 1;
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    List<ServiceInstance> found = lookUp(service);
    if (found.isEmpty() && isLocator) {
      found = instances.candidates().getOrDefault(service, List.of());
    }
    if (found.isEmpty() && names.contains(service)) {
      foundEmpty.add(service);
    }
    return found;
  }

  @Override
  public synchronized List<String> getServices() {
    if (!monitoring) {
      monitoring = true;
      watchNames();
      resources.add(
          Mono.delay(MONITOR_INTERVAL, Schedulers.boundedElastic())
              .doOnNext(tick -> monitor())
              .doOnError(error ->
                  LOG.log(
                      System.Logger.Level.WARNING, "cannot report a change of the services", error))
              .repeat()
              .retry()
              .subscribe());
    }
    Set<String> all = new TreeSet<>(names);
    if (isLocator) {
      all.addAll(instances.candidates().keySet());
    }
    List<String> listed = List.copyOf(all);
    if (!listed.equals(lastListed)) {
      lastListed = listed;
      changed.set(true);
    }
    return listed;
  }

  @Override
  public void close() {
    resources.dispose();
  }

  private void monitor() {
    if (!watching) {
      watchNames();
    }
    Set<String> listed = Set.copyOf(getServices());
    lastKnown.keySet().removeIf(service -> watching && !listed.contains(service));
    foundEmpty.retainAll(listed);
    if (foundEmpty.removeIf(service -> !lookUp(service).isEmpty())) {
      changed.set(true);
    }
    if (changed.getAndSet(false) && !resources.isDisposed()) {
      context.publishEvent(new HeartbeatEvent(this, new Object()));
    }
  }

  private void watchNames() {
    try {
      Watch watch = services.watchNames(current -> names = current);
      watching = true;
      if (!resources.add(watch::close)) {
        watch.close();
      }
    } catch (ConsulException e) {
      warn(e);
    }
  }

  private List<ServiceInstance> lookUp(String service) {
    try {
      List<ServiceInstance> healthy = instances.read(service);
      failing.set(false);
      lastKnown.compute(service, (name, previous) -> healthy.isEmpty() ? null : healthy);
      return healthy;
    } catch (ConsulException e) {
      warn(e);
      return lastKnown.getOrDefault(service, List.of());
    }
  }

  /// Logs only the first of consecutive failures.
  private void warn(ConsulException error) {
    if (!failing.getAndSet(true) && !resources.isDisposed()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "service discovery failed; using the last known result, if any: " + error.getMessage());
    }
  }
}
