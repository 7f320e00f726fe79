package org.consulkv.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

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
  private static final String SPRING_CLOUD = "spring.cloud.consul.";

  /// Our properties override those of Spring Cloud Consul, which override the environment
  /// variables.
  @Bean
  @ConditionalOnMissingBean
  ConsulClient consulKvClient(ConsulKvProperties properties, Environment environment) {
    ConsulClient.Builder builder = ConsulClient.builderFromEnvironment();
    if (!properties.addresses().isEmpty()) {
      builder.addresses(properties.addresses());
    } else if (springCloud(environment, "host", "port", "scheme").isPresent()) {
      String host = springCloud(environment, "host").orElse("localhost");
      String scheme = springCloud(environment, "scheme").orElse("http");
      String port = springCloud(environment, "port").orElse("8500");
      String start = host.contains("://") ? host : scheme + "://" + host;
      builder.addresses(List.of(URI.create(start + ":" + port)));
    }
    if (StringUtils.hasText(properties.tokenFile())) {
      builder.tokenFile(Path.of(properties.tokenFile()));
    } else {
      Optional.ofNullable(properties.token())
          .filter(StringUtils::hasText)
          .or(() -> springCloud(environment, "discovery.acl-token", "token", "config.acl-token"))
          .ifPresent(builder::token);
    }
    Optional.ofNullable(properties.datacenter()).ifPresent(builder::datacenter);
    Optional.ofNullable(properties.timeout()).ifPresent(builder::timeout);
    Optional.ofNullable(properties.stateDirectory())
        .map(Path::of)
        .ifPresent(builder::stateDirectory);
    return builder.build();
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

  /// Returns the first of these properties of Spring Cloud Consul that has a value.
  private static Optional<String> springCloud(Environment environment, String... names) {
    return Stream.of(names)
        .map(name -> environment.getProperty(SPRING_CLOUD + name, ""))
        .filter(StringUtils::hasText)
        .findFirst();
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
