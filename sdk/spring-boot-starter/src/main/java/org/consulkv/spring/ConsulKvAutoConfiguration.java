package org.consulkv.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.consulkv.client.ConsulClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

/// The beans of the starter. Their names differ from those of Spring Cloud Consul, which may be in
/// the same application.
@AutoConfiguration
@ConditionalOnProperty(name = "consul-kv.enabled", matchIfMissing = true)
@EnableConfigurationProperties(ConsulKvProperties.class)
@Import({
  HealthConfiguration.Boot3.class,
  HealthConfiguration.Boot4.class,
  HealthGroups.Boot3.class,
  HealthGroups.Boot4.class
})
class ConsulKvAutoConfiguration {
  @Bean
  @ConditionalOnMissingBean
  ConsulClient consulKvClient(ConsulKvProperties properties, Environment environment) {
    return ClientSettings.of(properties, Binder.get(environment), "discovery").builder().build();
  }

  @Bean
  Registrar consulKvRegistrar(
      ConsulClient client,
      ConsulKvProperties properties,
      ApplicationContext context,
      ObjectProvider<ApplicationAvailability> availability) {
    // Listeners run in the order of their creation. This one must have recorded a change of the
    // readiness before the registrar asks Actuator.
    availability.getIfAvailable();
    return new Registrar(client.services(), properties.registration(), context);
  }

  @Bean
  ConsulInstances consulKvInstances(ConsulClient client, ConsulKvProperties properties) {
    return new ConsulInstances(client.services(), properties.loadBalancer());
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnProperty(name = "consul-kv.load-balancer.enabled", matchIfMissing = true)
  @LoadBalancerClients(defaultConfiguration = SupplierConfiguration.class)
  static class LoadBalancing {}

  /// Without our load balancer, Spring's would use these clients. So they share its switch.
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnDiscoveryEnabled
  @ConditionalOnExpression("${consul-kv.discovery.enabled:${consul-kv.load-balancer.enabled:true}}")
  static class Discovery {
    @Bean
    CatalogDiscoveryClient consulKvDiscoveryClient(
        ConsulClient client, ConsulInstances instances, ApplicationContext context) {
      return new CatalogDiscoveryClient(client.services(), instances, context);
    }

    @Bean
    @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    ReactiveDiscoveryAdapter consulKvReactiveDiscoveryClient(CatalogDiscoveryClient blocking) {
      return new ReactiveDiscoveryAdapter(blocking);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class Metrics {
    @Bean
    MeterBinder consulKvMetrics(Registrar registrar, ConsulInstances instances) {
      return registry -> {
        Gauge.builder("consul.kv.registered", () -> registrar.isRegistered() ? 1 : 0)
            .description("1 while the agent has the registration of this application")
            .register(registry);
        instances.forEachWatch(watch -> {
          Gauge.builder("consul.kv.instances", watch::size)
              .description("Healthy instances that the load balancer knows")
              .tag("service", watch.getServiceId())
              .register(registry);
          Gauge.builder("consul.kv.stale", () -> watch.isStale() ? 1 : 0)
              .description("1 while the instances may be out of date")
              .tag("service", watch.getServiceId())
              .register(registry);
        });
      };
    }
  }
}
