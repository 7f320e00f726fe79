package org.consulkv.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.consulkv.client.ConsulClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// The beans of the starter. Their names differ from those of Spring Cloud Consul, which may be in
/// the same application.
@AutoConfiguration
@Conditional(ConsulKvAutoConfiguration.StarterEnabled.class)
@EnableConfigurationProperties(ConsulKvProperties.class)
@Import({HealthConfiguration.class, HealthGroups.WithActuator.class})
class ConsulKvAutoConfiguration {
  @Bean
  static MigrationCheck consulKvMigrationCheck(ApplicationContext context) {
    return new MigrationCheck(context.getEnvironment(), context);
  }

  @Bean
  @ConditionalOnMissingBean
  ConsulClient consulKvClient(Environment environment) {
    return new ClientSettings(StarterSettings.of(environment), ClientSettings.Use.DISCOVERY)
        .builder()
        .build();
  }

  @Bean
  Registrar consulKvRegistrar(
      ConsulClient client,
      ApplicationContext context,
      ObjectProvider<ApplicationAvailability> availability) {
    // Listeners run in the order of their creation. This one must have recorded a change of the
    // readiness before the registrar asks Actuator.
    availability.getIfAvailable();
    ConsulKvProperties properties = StarterSettings.properties(context.getEnvironment());
    return new Registrar(client.services(), properties.registration(), context);
  }

  @Bean
  ConsulInstances consulKvInstances(ConsulClient client, Environment environment) {
    ConsulKvProperties properties = StarterSettings.properties(environment);
    return new ConsulInstances(client.services(), properties.loadBalancer());
  }

  @Configuration(proxyBeanMethods = false)
  @Conditional(LoadBalancerEnabled.class)
  @LoadBalancerClients(defaultConfiguration = SupplierConfiguration.class)
  static class LoadBalancing {}

  /// Without our load balancer, Spring's would use these clients. So they share its switch.
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnDiscoveryEnabled
  @Conditional(DiscoveryEnabled.class)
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

  static final class StarterEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return StarterSettings.of(context.getEnvironment()).isOn("enabled");
    }
  }

  static final class LoadBalancerEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return StarterSettings.of(context.getEnvironment()).isOn("load-balancer.enabled");
    }
  }

  static final class DiscoveryEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      StarterSettings settings = StarterSettings.of(context.getEnvironment());
      return settings
          .get("discovery.enabled", Bindable.of(Boolean.class))
          .orElseGet(() -> settings.isOn("load-balancer.enabled"));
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
