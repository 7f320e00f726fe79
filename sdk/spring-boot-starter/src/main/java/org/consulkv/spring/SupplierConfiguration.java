package org.consulkv.spring;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/// Replaces Spring's chains of suppliers in the context of each load balancer. They are the same,
/// but begin with a [PushedSupplier] instead of a discovery client and a cache, and omit ejected
/// instances.
///
/// Applications do not use this class. It is public because the code that Spring AOT generates
/// refers to it from another package.
public final class SupplierConfiguration {
  private static final String PREFIX = "spring.cloud.loadbalancer.";

  SupplierConfiguration() {}

  /// An application's default configuration may be read after this one, hence the fallback.
  @Bean
  @Fallback
  @ConditionalOnMissingBean
  ServiceInstanceListSupplier consulKvSupplier(
      ConsulInstances instances, ConfigurableApplicationContext context) {
    Environment environment = context.getEnvironment();
    String service = environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME);
    String configuration =
        environment.getProperty(
            PREFIX + "clients." + service + ".configurations",
            environment.getProperty(PREFIX + "configurations", "default"));
    OutlierEjection ejection = instances.ejection(service);
    ServiceInstanceListSupplier all = new FallbackSupplier(instances.watch(service), context);
    // Ejection comes first, so that calls can leave a zone, unless the chain hides the request.
    boolean ejectsLast =
        configuration.equals("health-check")
            || configuration.equals("subset")
            || !context
                .getBean(LoadBalancerClientFactory.class)
                .getProperties(service)
                .isCallGetWithRequestOnDelegates();
    ServiceInstanceListSupplierBuilder base =
        ServiceInstanceListSupplier.builder().withBase(ejectsLast ? all : ejection.filter(all));
    ServiceInstanceListSupplier chain = extend(base, configuration, context).build(context);
    return ejectsLast ? ejection.filter(chain) : chain;
  }

  /// Spring reports the calls of this service to the bean.
  @Bean
  OutlierEjection consulKvEjection(ConsulInstances instances, Environment environment) {
    return instances.ejection(
        environment.getRequiredProperty(LoadBalancerClientFactory.PROPERTY_NAME));
  }

  private static ServiceInstanceListSupplierBuilder extend(
      ServiceInstanceListSupplierBuilder base,
      String configuration,
      ConfigurableApplicationContext context) {
    return switch (configuration) {
      case "default" -> base;
      case "zone-preference" -> base.withZonePreference();
      case "weighted" -> base.withWeighted();
      case "subset" -> base.withSubset();
      case "same-instance-preference" -> base.withSameInstancePreference();
      case "request-based-sticky-session" -> base.withRequestBasedStickySession();
      case "health-check" ->
          hasBean(context, "org.springframework.web.client.RestTemplate")
              ? base.withBlockingHealthChecks()
              : hasBean(context, "org.springframework.web.client.RestClient")
                  ? base.withBlockingRestClientHealthChecks()
                  : base.withHealthChecks();
      case "api-version" ->
          hasBean(context, "org.springframework.web.reactive.DispatcherHandler")
              ? base.withReactiveApiVersioning()
              : base.withBlockingApiVersioning();
      default ->
          throw new IllegalArgumentException(
              PREFIX
                  + "configurations has the unknown value "
                  + configuration
                  + ". Correct it, or define a supplier with the bean ConsulInstances");
    };
  }

  /// Takes the name of the type, because it may be missing from the class path.
  private static boolean hasBean(ConfigurableApplicationContext context, String type) {
    ClassLoader loader = context.getClassLoader();
    return ClassUtils.isPresent(type, loader)
        && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                    context, ClassUtils.resolveClassName(type, loader))
                .length
            > 0;
  }
}
