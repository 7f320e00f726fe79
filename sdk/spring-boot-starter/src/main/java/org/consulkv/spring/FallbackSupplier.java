package org.consulkv.spring;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/// Supplies the instances of the application's other discovery clients while consul-kv has none for
/// a service, or cannot be reached. As in Spring's composite client, sources are not merged.
///
/// Threading: thread-safe; immutable.
final class FallbackSupplier implements ServiceInstanceListSupplier {
  private final PushedSupplier ours;

  /// Completes without a value if the others have no instance.
  private final Mono<List<ServiceInstance>> others;

  /// @param context that of the service's load balancer
  FallbackSupplier(PushedSupplier ours, ApplicationContext context) {
    this.ours = ours;
    ServiceInstanceListSupplier lookup =
        new DiscoveryClientServiceInstanceListSupplier(
            new ReactiveCompositeDiscoveryClient(otherClients(context)), context.getEnvironment());
    LoadBalancerCacheManager caches =
        context.getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable();
    ServiceInstanceListSupplier cached =
        caches == null ? lookup : new CachingServiceInstanceListSupplier(lookup, caches);
    others = Flux.defer(cached).next().filter(instances -> !instances.isEmpty());
  }

  @Override
  public String getServiceId() {
    return ours.getServiceId();
  }

  @Override
  public Flux<List<ServiceInstance>> get() {
    Flux<List<ServiceInstance>> oursFirst =
        ours.get()
            .onErrorResume(error -> others.switchIfEmpty(Mono.error(error)))
            .switchMap(list -> list.isEmpty() ? others.defaultIfEmpty(list) : Mono.just(list));
    // An agent that hangs must not delay each call of a service that is registered elsewhere.
    return Flux.defer(() ->
        ours.hasFailedToStart()
            ? others.doOnNext(_ -> ours.startInBackground()).concatWith(oursFirst)
            : oursFirst);
  }

  private static List<ReactiveDiscoveryClient> otherClients(ApplicationContext context) {
    List<ReactiveDiscoveryClient> clients = new ArrayList<>();
    BeanFactoryUtils.beansOfTypeIncludingAncestors(context, ReactiveDiscoveryClient.class)
        .values()
        .stream()
        .filter(client -> isOtherSource(client, context))
        .forEach(clients::add);
    BeanFactoryUtils.beansOfTypeIncludingAncestors(context, DiscoveryClient.class).values().stream()
        .filter(client -> isOtherSource(client, context))
        .map(ReactiveDiscoveryAdapter::new)
        .forEach(clients::add);
    return clients;
  }

  private static boolean isOtherSource(Object client, ApplicationContext context) {
    if (client.getClass().getName().startsWith("org.springframework.cloud.consul.")) {
      // On our agent, it could only add instances that are critical or lack the required tags.
      return usesAnotherAgent(context);
    }
    return !(client instanceof CatalogDiscoveryClient
        || client instanceof ReactiveDiscoveryAdapter
        || client instanceof CompositeDiscoveryClient
        || client instanceof ReactiveCompositeDiscoveryClient);
  }

  private static boolean usesAnotherAgent(ApplicationContext context) {
    Environment environment = context.getEnvironment();
    String host =
        environment.getProperty("spring.cloud.consul.host", "localhost").replaceFirst(".*://", "");
    int port = environment.getProperty("spring.cloud.consul.port", Integer.class, 8500);
    List<URI> agents = context.getBean(ConsulKvProperties.class).addresses();
    return !agents.isEmpty()
        && agents.stream()
            .noneMatch(agent -> Objects.equals(agent.getAuthority(), host + ":" + port));
  }
}
