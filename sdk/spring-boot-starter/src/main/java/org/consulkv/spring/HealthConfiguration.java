package org.consulkv.spring;

import java.util.List;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/// The health indicator `consulKv`.
///
/// It is never `DOWN` and sends no request. Many deployments probe `/actuator/health` as a whole,
/// and an agent that fails or hangs must not get every application restarted.
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnExpression(
    "${management.health.consul-kv.enabled:${management.health.defaults.enabled:true}}")
class HealthConfiguration {
  @Bean
  HealthIndicator consulKvHealthIndicator(Registrar registrar, ConsulInstances instances) {
    return () -> health(registrar, instances);
  }

  private static Health health(Registrar registrar, ConsulInstances instances) {
    List<PushedSupplier> watches = instances.watches();
    List<String> stale =
        watches.stream().filter(PushedSupplier::isStale).map(PushedSupplier::getServiceId).toList();
    boolean registered = registrar.isRegistered();
    boolean up = stale.isEmpty() && (registrar.isRunning() ? registered : !watches.isEmpty());
    return (up ? Health.up() : Health.unknown())
        .withDetails(Map.of("registered", registered, "staleServices", stale))
        .build();
  }
}
