package org.consulkv.spring.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.consulkv.client.ConsulClient;
import org.springframework.aot.AotDetector;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/// The application of [AheadOfTimeTest]. It exits with 0 if all parts of the starter work.
@EnableAutoConfiguration
public class AheadOfTimeShop {
  @Bean
  @LoadBalanced
  RestClient.Builder restClient() {
    return RestClient.builder();
  }

  public static void main(String[] arguments) {
    try (var shop = SpringApplication.run(AheadOfTimeShop.class, arguments)) {
      assertTrue(AotDetector.useGeneratedArtifacts());
      assertEquals("red", shop.getEnvironment().getProperty("color"));

      DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
      await("the registration", () -> !discovery.getInstances("shop").isEmpty());
      RestClient rest = shop.getBean(RestClient.Builder.class).build();
      String health = rest.get().uri("http://shop/actuator/health").retrieve().body(String.class);
      assertTrue(Objects.requireNonNull(health).contains("UP"), health);

      shop.getBean(ConsulClient.class).kv().put("config/shop/color", "blue");
      await("the change", () -> "blue".equals(shop.getEnvironment().getProperty("color")));
    }
  }

  private static void await(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - start < Duration.ofSeconds(30).toNanos(),
          "timed out waiting for " + what);
      LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
    }
  }
}
