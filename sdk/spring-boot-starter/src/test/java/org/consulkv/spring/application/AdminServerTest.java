package org.consulkv.spring.application;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/// Runs the server of Spring Boot Admin, which the POM adds to the class path.
@ConsulTest(exportAddress = true)
@ProcessTier
class AdminServerTest {
  /// The class that `@EnableAdminServer` imports.
  private static final String ADMIN_SERVER =
      "de.codecentric.boot.admin.server.config.AdminServerMarkerConfiguration";

  private static final Pattern LISTED = Pattern.compile("\"serviceUrl\":\"http://[^\"]*:(\\d+)");
  private static final Registration.Options OPTIONS =
      Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);

  @EnableAutoConfiguration
  static class Admin {
    @Bean
    WebClient.Builder webClient() {
      return WebClient.builder();
    }
  }

  @Test
  void listsExactlyTheHealthyInstances(ConsulClient consul) {
    consul.services().register(instance("orders", 1), OPTIONS);
    try (var admin = start()) {
      awaitPorts(admin, 1);
      Registration other = consul.services().register(instance("billing", 2), OPTIONS);
      awaitPorts(admin, 1, 2);

      var healthy = new AtomicBoolean(true);
      Registration second =
          consul
              .services()
              .registerAgentless(instance("orders", 3), OPTIONS.withHealth(healthy::get));
      awaitPorts(admin, 1, 2, 3);
      healthy.set(false);
      second.update();
      awaitPorts(admin, 1, 2);
      healthy.set(true);
      second.update();
      awaitPorts(admin, 1, 2, 3);
      second.close();
      awaitPorts(admin, 1, 2);

      consul.request(
          "PUT",
          "/v1/agent/service/register",
          "{\"ID\": \"unchecked\", \"Name\": \"orders\", \"Port\": 4}");
      awaitPorts(admin, 1, 2, 4);
      consul.request(
          "PUT",
          "/v1/agent/check/register",
          "{\"Name\": \"load\", \"ServiceID\": \"unchecked\", \"TTL\": \"1h\","
              + " \"Status\": \"warning\"}");
      awaitPorts(admin, 1, 2);
      other.close();
      awaitPorts(admin, 1);
    }
  }

  private static ServiceInstance instance(String service, int port) {
    return ServiceInstance.of(service, "127.0.0.1", port);
  }

  private static void awaitPorts(ConfigurableApplicationContext admin, Integer... ports) {
    String url = "http://127.0.0.1:" + admin.getEnvironment().getProperty("local.server.port");
    RestClient rest = RestClient.create(url);
    long start = System.nanoTime();
    while (true) {
      String body =
          rest.get()
              .uri("/applications")
              .accept(MediaType.APPLICATION_JSON)
              .retrieve()
              .body(String.class);
      Set<Integer> listed =
          LISTED
              .matcher(Objects.requireNonNull(body))
              .results()
              .map(match -> Integer.valueOf(match.group(1)))
              .collect(Collectors.toSet());
      if (listed.equals(Set.of(ports))) {
        return;
      }
      assertTrue(
          System.nanoTime() - start < Duration.ofSeconds(30).toNanos(),
          "timed out waiting for the ports " + Set.of(ports) + "; listed are " + listed);
      LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
    }
  }

  private static ConfigurableApplicationContext start() {
    var application = new SpringApplication(Admin.class);
    application.setSources(Set.of(ADMIN_SERVER));
    application.setDefaultProperties(
        Map.of(
            "spring.main.banner-mode", "off",
            "spring.cloud.consul.enabled", "false",
            "consul-kv.enabled", "true",
            "consul-kv.registration.enabled", "false",
            "spring.boot.admin.discovery.ignored-services", "consul",
            "logging.level.de.codecentric", "error",
            "server.address", "127.0.0.1",
            "server.port", "0",
            "server.shutdown", "immediate"));
    return application.run();
  }
}
