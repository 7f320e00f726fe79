package org.consulkv.spring;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.context.annotation.Bean;

/// Actuator's health groups, for classes that must also load without Actuator.
interface HealthGroups {
  String ENDPOINT = "org.springframework.boot.health.actuate.endpoint.HealthEndpoint";

  /// Returns a test that runs the indicators of a group; empty if there is no such group.
  Optional<BooleanSupplier> find(String name);

  /// A status of the application's own fails if the endpoint would respond with an error.
  private static boolean isUp(String status, int httpStatus) {
    return !status.equals("DOWN") && !status.equals("OUT_OF_SERVICE") && httpStatus < 400;
  }

  @ConditionalOnClass({HealthEndpoint.class, OperationResponseBody.class})
  class WithActuator {
    @Bean
    HealthGroups consulKvHealthGroups(
        ObjectProvider<HealthEndpoint> endpoints, ObjectProvider<HealthEndpointGroups> groups) {
      return name -> {
        var endpoint = endpoints.getIfAvailable();
        var group = endpoint == null ? null : groups.getObject().get(name);
        if (endpoint == null || group == null) {
          return Optional.empty();
        }
        return Optional.of(() -> {
          var health = endpoint.healthForPath(name); // null for a group without members
          return health == null
              || isUp(
                  health.getStatus().getCode(),
                  group.getHttpCodeStatusMapper().getStatusCode(health.getStatus()));
        });
      };
    }
  }
}
