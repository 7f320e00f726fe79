package org.consulkv.spring.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ServiceInstance;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.EnableDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/// Starts applications that have the properties of Spring Cloud Consul, but not that library.
///
/// In the settings of a case, `~` stands for `spring.cloud.consul`, and a name in capitals is an
/// environment variable.
@ConsulTest
@ProcessTier
class MigratedSettingsTest {
  private static final String WEB = "spring.main.web-application-type=servlet server.port=0 ";

  private final Logger logger = Logger.getLogger("org.consulkv.spring");
  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Handler recorder =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          warnings.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  @SuppressWarnings("NullAway.Init")
  @TempDir
  Path directory;

  @SuppressWarnings("NullAway.Init")
  private TestConsul agent;

  @EnableAutoConfiguration
  static class Shop {}

  @EnableDiscoveryClient(autoRegister = false)
  static class Unregistered {}

  static class Injecting {
    @Bean
    String cacheName(Registration registration) {
      Objects.requireNonNull(registration.getMetadata()).put("cache", "on");
      return registration.getServiceId();
    }
  }

  @BeforeEach
  void remember(TestConsul consul) {
    agent = consul;
  }

  @AfterEach
  void stopRecording() {
    logger.removeHandler(recorder);
  }

  @ParameterizedTest
  @CsvSource({
    "~.enabled=false, false, false",
    "~.config.enabled=false, true, false",
    "SPRING_CLOUD_CONSUL_DISCOVERY_REGISTER=false, false, true",
    "spring.cloud.service-registry.auto-registration.enabled=false, false, true",
    "spring.main.sources=org.consulkv.spring.application.MigratedSettingsTest$Unregistered, false,"
        + " true",
    "~.enabled=false consul-kv.registration.enabled=true, true, false"
  })
  void switchesApply(String settings, boolean registers, boolean reads, ConsulClient consul) {
    consul.kv().put("config/shop/color", "blue");
    try (var shop =
        start("spring.config.import=consul-kv: consul-kv.registration.port=80 " + settings)) {
      assertEquals(registers, services().contains("shop"));
      assertEquals(reads, shop.getEnvironment().containsProperty("color"));
    }
  }

  @Test
  void registersWithPropertiesFromEverySource(ConsulClient consul) throws InterruptedException {
    consul.kv().put("config/shop/spring/cloud/consul/discovery/tags", "a,b");
    try (var shop =
            start(
                "spring.config.import=consul-kv: ~.discovery.serviceName=web_shop"
                    + " SPRING_CLOUD_CONSUL_DISCOVERY_INSTANCE_ID=shop:1 ~.discovery.port=81"
                    + " SPRING_CLOUD_CONSUL_DISCOVERY_PREFERIPADDRESS=true ~.discovery.hostname=h"
                    + " ~.discovery.ip_address=10.0.0.7 ~.discovery.scheme=https"
                    + " ~.discovery.instance-zone=z ~.discovery.metadata.team=theirs"
                    + " ~.discovery.metadata.tier=1 consul-kv.registration.metadata.team=ours");
        var instances = consul.services().balancer("web-shop")) {
      assertEquals(
          ServiceInstance.of("web-shop", "10.0.0.7", 81)
              .withId("shop-1")
              .withTags("a", "b")
              .withMeta(Map.of("secure", "true", "zone", "z", "team", "ours", "tier", "1")),
          instances.next(Duration.ofSeconds(10)).orElseThrow());
      assertEquals("https://10.0.0.7:81", shop.getBean(Registration.class).getUri().toString());
      assertFalse(log().contains("consul-kv ignores"), log());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "spring.application.name=order_service, order-service, true",
    "consul-kv.registration.name=order_service, order_service, false"
  })
  void normalizesOnlyTheApplicationName(String settings, String name, boolean warns) {
    try (var shop = start("consul-kv.registration.port=80 " + settings)) {
      assertTrue(services().contains("\"" + name + "\""), services());
      assertEquals(warns, log().contains("order_service as order-service"), log());
      assertEquals(name, shop.getBean(Registration.class).getServiceId());
    }
  }

  @Test
  void lookupsUseQueryTagsAndDatacenters(ConsulClient consul) {
    for (String service : List.of("web", "db", "remote")) {
      for (String tag : List.of("blue", "green")) {
        consul.request(
            "PUT",
            "/v1/catalog/register",
            """
            {"Node": "%2$s", "Address": "%2$s",
             "Service": {"Service": "%1$s", "Port": 80, "Tags": ["%2$s"]}}
            """
                .formatted(service, tag));
      }
    }
    try (var shop =
        start(
            "~.discovery.default-query-tag=blue ~.discovery.server-list-query-tags.db=green"
                + " ~.discovery.datacenters.remote=elsewhere ~.discovery.datacenters.db=dc1"
                + " consul-kv.datacenter=dc1")) {
      DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
      Map.of("web", List.of("blue"), "db", List.of("green"), "remote", List.of())
          .forEach((service, hosts) ->
              assertEquals(
                  hosts,
                  discovery.getInstances(service).stream().map(it -> it.getHost()).toList()));
    }
  }

  /// The client refuses this token, which shows that it has received it.
  @ParameterizedTest
  @ValueSource(strings = {"", " spring.config.import=consul-kv:"})
  void usesTheTokenOfTheEnvironmentVariable(String more) {
    assertTrue(failure("CONSUL_TOKEN=é" + more).contains("token"));
  }

  @ParameterizedTest
  @CsvSource({
    "consul-kv.registration.http-check.path=/actuator/health, /actuator/health",
    "~.discovery.health-check-interval=1s management.server.base-path=/m, /m/actuator/health"
  })
  void checksTheManagementPort(String settings, String path, ConsulClient consul)
      throws InterruptedException {
    try (var shop =
            start(
                WEB
                    + "management.server.port=0 consul-kv.registration.http-check.interval=1s "
                    + settings);
        var instances = consul.services().balancer("shop")) {
      assertTrue(instances.next(Duration.ofSeconds(15)).isPresent());
      String port = shop.getEnvironment().getProperty("local.management.port");
      String checks = consul.request("GET", "/v1/agent/checks", "");
      assertTrue(checks.contains(":" + port + path), checks);
    }
  }

  @Test
  void providesARegistrationBeforeTheServerStarts(ConsulClient consul) throws InterruptedException {
    try (var shop = start(WEB + "spring.main.sources=" + Injecting.class.getName());
        var instances = consul.services().balancer("shop")) {
      ServiceInstance registered = instances.next(Duration.ofSeconds(30)).orElseThrow();
      Registration bean = shop.getBean(Registration.class);
      assertEquals("shop", shop.getBean("cacheName"));
      assertEquals(registered.id(), bean.getInstanceId());
      assertEquals(registered.port(), bean.getPort());
      assertEquals("on", registered.meta().get("cache"));
    }
  }

  @Test
  void namesWhatItIgnores() {
    start(
            "~.discovery.query-passing=false SPRING_CLOUD_CONSUL_RETRY_MAX_ATTEMPTS=3"
                + " ~.discovery.health-check-headers.X-Key[0]=secret ~.discovery.tgas=a"
                + " spring.config.import=optional:consul:")
        .close();
    for (String name :
        List.of("query-passing", "max-attempts", "check-headers", "tgas", "import=consul:")) {
      assertTrue(log().contains(name), log());
    }
    assertFalse(log().contains("secret"), log());
  }

  @Test
  void refusesToConnectWithoutTheKeyStore() {
    String message = failure("~.tls.key-store-path=trust.jks");
    assertTrue(message.contains("tls.key-store-path") && message.contains("CONSUL_CACERT"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"bootstrap.yml", "bootstrap.properties"})
  void aBootstrapFileNeedsAnImport(String file) throws IOException {
    Files.writeString(directory.resolve(file), "spring.cloud.consul.config.name: store");
    String location = "spring.cloud.bootstrap.location=file:" + directory + "/";
    assertTrue(failure(location).contains("spring.config.import=consul-kv:"));

    start(location + " spring.config.import=consul-kv:").close();
    assertTrue(log().contains("spring.cloud.consul.config.name in " + file), log());
  }

  private String services() {
    return agent.client().request("GET", "/v1/agent/services", "");
  }

  private String log() {
    return String.join("\n", warnings);
  }

  private String failure(String settings) {
    Exception error = assertThrows(RuntimeException.class, () -> start(settings).close());
    return String.valueOf(NestedExceptionUtils.getMostSpecificCause(error).getMessage());
  }

  private ConfigurableApplicationContext start(String settings) {
    Map<String, Object> properties = new HashMap<>();
    Map<String, Object> variables = new HashMap<>();
    String common =
        "spring.application.name=shop spring.main.web-application-type=none"
            + " spring.main.banner-mode=off server.address=127.0.0.1 server.shutdown=immediate"
            + " consul-kv.registration.drain=0s ~.host=127.0.0.1 ~.port="
            + agent.address().getPort();
    Stream.of((common + " " + settings).replace("~", "spring.cloud.consul").split(" ", -1))
        .map(setting -> setting.split("=", 2))
        .forEach(
            pair -> (pair[0].matches("[A-Z_]+") ? variables : properties).put(pair[0], pair[1]));
    var environment = new StandardEnvironment();
    String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
    environment
        .getPropertySources()
        .replace(name, new SystemEnvironmentPropertySource(name, variables));
    var application = new SpringApplication(Shop.class);
    application.setEnvironment(environment);
    application.setDefaultProperties(properties);
    // Spring Boot resets the logging before it runs the initializers.
    application.addInitializers(context -> {
      logger.removeHandler(recorder);
      logger.addHandler(recorder);
    });
    return application.run();
  }
}
