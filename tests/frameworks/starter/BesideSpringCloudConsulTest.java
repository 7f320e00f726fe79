import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.junit.ConsulTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/// Runs the starter beside Spring Cloud Consul.
@ConsulTest(exportAddress = true)
class BesideSpringCloudConsulTest {
  private static final String HEALTH = "http://shop/actuator/health/consulKv";

  @EnableAutoConfiguration
  static class Shop {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"servlet", "reactive"})
  void registersBalancesAndReportsWithImportedSettings(String type, ConsulClient consul)
      throws InterruptedException {
    consul.kv().put("config/shop/consul-kv/registration/id", "imported");
    try (var shop =
            start(
                "--spring.main.web-application-type=" + type,
                "--spring.cloud.consul.discovery.register=false");
        var instances = consul.services().balancer("shop")) {
      assertEquals("imported", instances.next(Duration.ofSeconds(30)).orElseThrow().id());

      RestClient rest = shop.getBean(RestClient.Builder.class).build();
      WebClient web = shop.getBean(WebClient.Builder.class).build();
      String health = rest.get().uri(HEALTH).retrieve().body(String.class);
      assertTrue(health.contains("\"UP\"") && health.contains("\"registered\":true"), health);
      assertEquals(health, web.get().uri(HEALTH).retrieve().bodyToMono(String.class).block());
      assertEquals(1, shop.getBean(MeterRegistry.class).get("consul.kv.instances").gauge().value());
    }
    assertEquals("{}", consul.request("GET", "/v1/agent/services", "").strip());
  }

  @Test
  void leavesTheRegistrationToSpringCloudConsul(ConsulClient consul) {
    try (var shop =
        start(
            "--consul-kv.registration.id=ours",
            "--spring.cloud.consul.discovery.instance-id=theirs")) {
      String services = consul.request("GET", "/v1/agent/services", "");
      assertTrue(services.contains("theirs"), services);
      assertFalse(services.contains("ours"), services);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"discovery.register", "service-registry.enabled", "enabled"})
  void aSwitchOfSpringCloudConsulHandsTheRegistrationOver(String name, ConsulClient consul) {
    try (var shop =
        start(
            "--spring.cloud.consul." + name + "=false",
            "--spring.cloud.consul.discovery.tags=kept",
            "--consul-kv.registration.id=ours")) {
      String services = consul.request("GET", "/v1/agent/services", "");
      assertTrue(services.contains("ours") && services.contains("kept"), services);
      assertEquals(1, shop.getBeansOfType(Registration.class).size());
    }
  }

  private static ConfigurableApplicationContext start(String... arguments) {
    Stream<String> common =
        Stream.of(
            "--spring.application.name=shop",
            "--spring.config.import=optional:consul:",
            "--spring.cloud.consul.config.watch.enabled=false",
            "--spring.cloud.consul.discovery.catalog-services-watch.enabled=false",
            "--management.endpoint.health.show-details=always",
            "--server.port=0");
    return SpringApplication.run(
        Shop.class, Stream.concat(common, Stream.of(arguments)).toArray(String[]::new));
  }
}
