package org.consulkv.spring;

import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroups;
import org.springframework.context.annotation.Bean;

/// Actuator's health groups, whose classes are in other packages in Spring Boot 3 and 4.
interface HealthGroups {
  String BOOT_3 = "org.springframework.boot.actuate.health.HealthEndpoint";
  String BOOT_4 = "org.springframework.boot.health.actuate.endpoint.HealthEndpoint";

  /// Returns a test that runs the indicators of a group; empty if there is no such group.
  Optional<BooleanSupplier> find(String name);

  /// A status of the application's own fails if the endpoint would respond with an error.
  private static boolean isUp(String status, int httpStatus) {
    return !status.equals("DOWN") && !status.equals("OUT_OF_SERVICE") && httpStatus < 400;
  }

  @ConditionalOnClass(name = BOOT_3)
  @ConditionalOnMissingClass(BOOT_4)
  class Boot3 {
    @Bean
    HealthGroups consulKvHealthGroups(
        ObjectProvider<org.springframework.boot.actuate.health.HealthEndpoint> endpoints,
        ObjectProvider<org.springframework.boot.actuate.health.HealthEndpointGroups> groups) {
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

  @ConditionalOnClass(
      name = {BOOT_4, "org.springframework.boot.actuate.endpoint.OperationResponseBody"})
  class Boot4 {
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
