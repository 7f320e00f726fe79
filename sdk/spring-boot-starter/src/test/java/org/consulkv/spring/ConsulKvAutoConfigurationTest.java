package org.consulkv.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientSpecification;
import org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.web.client.RestClient;

/// Tests which beans the properties select. The server here answers with the token that it
/// receives.
class ConsulKvAutoConfigurationTest {
  private HttpServer echo;

  @BeforeEach
  void startEcho() throws IOException {
    echo = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    echo.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          String token = String.valueOf(exchange.getRequestHeaders().getFirst("X-Consul-Token"));
          exchange.getResponseBody().write(token.getBytes(UTF_8));
          exchange.close();
        });
    echo.start();
  }

  @AfterEach
  void stopEcho() {
    echo.stop(0);
  }

  @ParameterizedTest
  @CsvSource({
    "consul-kv.addresses=http://127.0.0.1:PORT consul-kv.token=a, a",
    "consul-kv.addresses=http://127.0.0.1:PORT spring.cloud.consul.port=9 consul-kv.token=a"
        + " spring.cloud.consul.token=b, a",
    "spring.cloud.consul.host=127.0.0.1 spring.cloud.consul.port=PORT"
        + " spring.cloud.consul.config.acl-token=b, b",
    "spring.cloud.consul.host=http://127.0.0.1 spring.cloud.consul.port=PORT"
        + " spring.cloud.consul.token=b, b",
    "spring.cloud.consul.port=PORT spring.cloud.consul.config.acl-token=b"
        + " spring.cloud.consul.discovery.acl-token=c, c",
    "spring.cloud.consul.port=PORT spring.cloud.consul.token=b consul-kv.token-file=FILE, from-file"
  })
  void ourPropertiesOverrideThoseOfSpringCloudConsul(
      String properties, String token, @TempDir Path folder) throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "from-file\n");
    try (var context =
        start(
            properties
                .replace("PORT", "" + echo.getAddress().getPort())
                .replace("FILE", file.toString())
                .split(" ", -1))) {
      assertThat(context.getBean(ConsulClient.class).request("GET", "/", "")).isEqualTo(token);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "unrelated, 1, 1, 1",
    "consul-kv.enabled, 0, 0, 0",
    "consul-kv.load-balancer.enabled, 1, 0, 1",
    "management.health.consul-kv.enabled, 1, 1, 0",
    "management.health.defaults.enabled, 1, 1, 0"
  })
  void eachPartCanBeSwitchedOff(String property, int clients, int balancers, int indicators) {
    try (var context = start(property + "=false")) {
      assertThat(context.getBeanNamesForType(ConsulClient.class)).hasSize(clients);
      assertThat(context.getBeanNamesForType(LoadBalancerClientSpecification.class))
          .filteredOn(name -> name.contains("consulkv"))
          .hasSize(balancers);
      assertThat(context.getBeanNamesForType(HealthIndicator.class)).hasSize(indicators);
    }
  }

  @Test
  void springsConfigurationsSelectTheChainOfSuppliers() {
    Map<String, String> chains =
        Map.of(
            "default",
            "FallbackSupplier",
            "zone-preference",
            "ZonePreference",
            "weighted",
            "Weighted",
            "subset",
            "Subset",
            "same-instance-preference",
            "SameInstancePreference",
            "request-based-sticky-session",
            "RequestBasedStickySession",
            "health-check",
            "HealthCheck",
            "api-version",
            "BlockingApiVersion");
    String[] properties =
        Stream.concat(
                Stream.of("consul-kv.addresses=http://127.0.0.1:9"),
                chains.keySet().stream()
                    .map(name ->
                        "spring.cloud.loadbalancer.clients." + name + ".configurations=" + name))
            .toArray(String[]::new);
    try (var context = start(properties)) {
      chains.forEach((name, type) -> assertThat(chain(supplier(context, name))).contains(type));
    }
  }

  @Test
  void refusesAnUnknownConfiguration() {
    try (var context = start("spring.cloud.loadbalancer.configurations=fastest")) {
      assertThatThrownBy(() -> supplier(context, "web"))
          .hasMessageContaining("unknown value fastest");
    }
  }

  /// Returns the names of the classes in a chain of suppliers.
  private static String chain(ServiceInstanceListSupplier supplier) {
    return supplier.getClass().getSimpleName()
        + (supplier instanceof DelegatingServiceInstanceListSupplier link
            ? " " + chain(link.getDelegate())
            : "");
  }

  private static ServiceInstanceListSupplier supplier(
      AnnotationConfigApplicationContext context, String service) {
    return Objects.requireNonNull(
        context
            .getBean(LoadBalancerClientFactory.class)
            .getInstance(service, ServiceInstanceListSupplier.class));
  }

  private static AnnotationConfigApplicationContext start(String... properties) {
    Map<String, Object> values = new HashMap<>();
    for (String property : List.of(properties)) {
      String[] parts = property.split("=", 2);
      values.put(parts[0], parts[1]);
    }
    var context = new AnnotationConfigApplicationContext();
    context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", values));
    context.register(ConsulKvAutoConfiguration.class, LoadBalancerAutoConfiguration.class);
    context.registerBean(RestClient.class, () -> RestClient.create());
    context.refresh();
    return context;
  }
}
