package org.consulkv.spring;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.consulkv.client.ConsulException;
import org.consulkv.client.Services;
import org.consulkv.client.Watch;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.env.Environment;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/// Lists the services of the catalog and their healthy instances, and publishes a [HeartbeatEvent]
/// for the changes that the application's listeners need; see [HeartbeatDemand].
///
/// A watch follows the names. A monitor collects the changes, and publishes one event for all that
/// occurred since its last round. Both start with the first call of [#getServices], or with the
/// application if it needs the changes of instances.
///
/// - **Instances.** Spring Boot Admin lists all instances again at each event. One watch of the
///   catalog reports their changes. A watch for each service would need as many connections.
/// - **Services.** Gateway's locator makes a route for each listed service that has an instance,
///   and its load balancer follows the instances. The names are not enough: an instance usually
///   registers as critical, and they do not change when it becomes passing. So the monitor looks up
///   each listed service that a caller has found empty, until it has an instance.
///
/// A failed lookup is logged, and returns the last known result or nothing. An exception would make
/// Spring's composite client skip the other sources.
///
/// Threading: thread-safe. The monitor runs one round at a time, and only it publishes events.
final class CatalogDiscoveryClient
    implements DiscoveryClient, ApplicationListener<ContextRefreshedEvent>, AutoCloseable {

  private static final Duration MONITOR_INTERVAL = Duration.ofSeconds(1);

  /// An event makes its listeners look up every service. This limits them to 100 lookups a second.
  private static final Duration PAUSE_PER_SERVICE = Duration.ofMillis(10);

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
  private final AtomicReference<@Nullable String> failedLookup = new AtomicReference<>();
  private final Disposable.Composite resources = Disposables.composite();
  private volatile List<String> names = List.of();
  private volatile HeartbeatDemand demand = HeartbeatDemand.NONE;
  private volatile boolean watchingNames;
  private volatile boolean watchingCatalog;
  private volatile boolean hasPublished; // in the last round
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
  public void onApplicationEvent(ContextRefreshedEvent event) {
    if (event.getApplicationContext().equals(context)) {
      demand = HeartbeatDemand.of(context);
      if (demand == HeartbeatDemand.INSTANCES) {
        // An agent that hangs must not delay the start.
        resources.add(Schedulers.boundedElastic().schedule(this::startMonitor));
      }
    }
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
    startMonitor();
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

  private synchronized void startMonitor() {
    if (monitoring) {
      return;
    }
    monitoring = true;
    watchNames();
    resources.add(
        Mono.defer(() -> Mono.delay(pause(), Schedulers.boundedElastic()))
            .doOnNext(_ -> monitor())
            .doOnError(error -> StarterLog.warn("cannot report a change of the services", error))
            .repeat()
            .retry()
            .subscribe());
  }

  private Duration pause() {
    Duration scaled = PAUSE_PER_SERVICE.multipliedBy(hasPublished ? names.size() : 0);
    return Collections.max(List.of(MONITOR_INTERVAL, scaled));
  }

  private void monitor() {
    hasPublished = false;
    if (!watchingNames) {
      watchNames();
    }
    if (demand == HeartbeatDemand.INSTANCES && !watchingCatalog) {
      watchingCatalog = tryStart(() -> services.watchCatalog(() -> changed.set(true)));
    }
    Set<String> listed = new HashSet<>(getServices());
    lastKnown.keySet().removeIf(service -> watchingNames && !listed.contains(service));
    foundEmpty.retainAll(listed);
    if (demand == HeartbeatDemand.NONE) {
      return;
    }
    if (!watchingCatalog && foundEmpty.removeIf(service -> !lookUp(service).isEmpty())) {
      changed.set(true);
    }
    if (watchingCatalog && retryFailedLookup()) {
      changed.set(true);
    }
    if (changed.getAndSet(false) && !resources.isDisposed()) {
      hasPublished = true;
      context.publishEvent(new HeartbeatEvent(this, new Object()));
    }
  }

  /// Repeats the last failed lookup, and returns whether it succeeds now. A listener may have
  /// missed a change because of it.
  private boolean retryFailedLookup() {
    String service = failedLookup.getAndSet(null);
    if (service == null) {
      return false;
    }
    lookUp(service);
    return failedLookup.get() == null;
  }

  private void watchNames() {
    watchingNames = tryStart(() -> services.watchNames(current -> names = current));
  }

  /// Returns whether the watch has started.
  private boolean tryStart(Supplier<Watch> start) {
    try {
      Watch watch = start.get();
      if (!resources.add(watch::close)) {
        watch.close();
      }
      return true;
    } catch (ConsulException e) {
      warn(e);
      return false;
    }
  }

  private List<ServiceInstance> lookUp(String service) {
    try {
      List<ServiceInstance> healthy = instances.read(service);
      failing.set(false);
      lastKnown.compute(service, (_, _) -> healthy.isEmpty() ? null : healthy);
      return healthy;
    } catch (ConsulException e) {
      warn(e);
      if (e.kind() != ConsulException.Kind.DENIED) {
        failedLookup.set(service);
      }
      return lastKnown.getOrDefault(service, List.of());
    }
  }

  /// Logs only the first of consecutive failures.
  private void warn(ConsulException error) {
    if (!failing.getAndSet(true) && !resources.isDisposed()) {
      StarterLog.warn(
          "service discovery failed; using the last known result, if any: " + error.getMessage());
    }
  }
}
