package org.consulkv.spring;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/// The health indicator `consulKv`, whose interface is in another package in Spring Boot 3 and 4.
///
/// It is never `DOWN` and sends no request. Many deployments probe `/actuator/health` as a whole,
/// and an agent that fails or hangs must not get every application restarted.
final class HealthConfiguration {
  private static final String BOOT_3 = "org.springframework.boot.actuate.health.HealthIndicator";
  private static final String BOOT_4 =
      "org.springframework.boot.health.contributor.HealthIndicator";
  private static final String ENABLED =
      "${management.health.consul-kv.enabled:${management.health.defaults.enabled:true}}";

  private HealthConfiguration() {}

  /// Passes the status and its details to a constructor of either version.
  private static <T> T health(
      Registrar registrar,
      ConsulInstances instances,
      BiFunction<String, Map<String, Object>, T> create) {
    List<PushedSupplier> watches = instances.watches();
    List<String> stale =
        watches.stream().filter(PushedSupplier::isStale).map(PushedSupplier::getServiceId).toList();
    boolean registered = registrar.isRegistered();
    boolean up = stale.isEmpty() && (registrar.isRunning() ? registered : !watches.isEmpty());
    return create.apply(
        up ? "UP" : "UNKNOWN", Map.of("registered", registered, "staleServices", stale));
  }

  @ConditionalOnClass(name = BOOT_3)
  @ConditionalOnMissingClass(BOOT_4)
  @ConditionalOnExpression(ENABLED)
  static class Boot3 {
    @Bean
    org.springframework.boot.actuate.health.HealthIndicator consulKvHealthIndicator(
        Registrar registrar, ConsulInstances instances) {
      return () ->
          health(
              registrar,
              instances,
              (status, details) ->
                  org.springframework.boot.actuate.health.Health.status(status)
                      .withDetails(details)
                      .build());
    }
  }

  @ConditionalOnClass(name = BOOT_4)
  @ConditionalOnExpression(ENABLED)
  static class Boot4 {
    @Bean
    HealthIndicator consulKvHealthIndicator(Registrar registrar, ConsulInstances instances) {
      return () ->
          health(
              registrar,
              instances,
              (status, details) -> Health.status(status).withDetails(details).build());
    }
  }
}
