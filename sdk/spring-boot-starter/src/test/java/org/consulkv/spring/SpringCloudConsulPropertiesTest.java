package org.consulkv.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.consulkv.client.ServiceInstance;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import tools.jackson.databind.json.JsonMapper;

/// In the settings of a case, `~` stands for `spring.cloud.consul`.
class SpringCloudConsulPropertiesTest {
  /// The build copies the jars here.
  private static final Path LIBRARIES = Path.of("target/spring-cloud-consul");

  /// Some properties only modify one of these.
  private static final String MODIFIED =
      "~.discovery.instance-zone=z ~.discovery.hostname=h ~.discovery.health-check-path=/x";

  @Test
  void everyPropertyOfSpringCloudConsulHasAnEffectOrIsNamed() throws IOException {
    Set<String> names = declaredNames();
    assertThat(names).hasSizeGreaterThan(80);
    assertThat(SpringCloudConsulProperties.names()).containsAll(names).doesNotHaveDuplicates();
    assertThat(names)
        .allSatisfy(name ->
            assertThat(changesSomething("", name) || changesSomething(MODIFIED, name))
                .as(name)
                .isTrue());
  }

  @ParameterizedTest
  @CsvSource({
    "~.host=h ~.scheme=https ~.path=/consul/, addresses, https://h:8500/consul",
    "CONSUL_TOKEN=a, discovery.token, a",
    "SPRING_CLOUD_CONSUL_TOKEN=a, config.token, a",
    "consul.token=a ~.token=b, config.token, a",
    "consul.token=a ~.config.acl-token=b, config.token, b",
    "consul.token=a ~.config.acl-token=b, discovery.token, a",
    "~.discovery.enabled=false, load-balancer.enabled, false",
    "~.discovery.enabled=false, registration.enabled,",
    "~.discovery.health-check-path=/x, registration.http-check.path, /x",
    "~.discovery.health-check-path=/x ~.discovery.health-check-grpc-port=9, "
        + "registration.http-check.path,",
    "~.discovery.register=false consul-kv.registration.enabled=true, registration.enabled, true",
    "~.discovery.hostname=h ~.discovery.ip-address=i, registration.host, h",
    "~.discovery.hostname=h ~.discovery.prefer-ip-address=true, registration.host,",
    "~.discovery.hostname=h ~.discovery.prefer-agent-address=true, registration.host, ''",
    "~.discovery.service-name=a_-.b, registration.name, a-b",
    "~.discovery.service-name=Café_x, registration.name, Café-x",
    "~.discovery.service-name=1_shop, registration.name, 1_shop",
    "~.discovery.heartbeat.enabled=true ~.discovery.health-check-path=/x,"
        + " registration.http-check.path,",
    "~.discovery.health-check-path=/x consul-kv.registration.http-check.url=http://h,"
        + " registration.http-check.path,",
    "~.discovery.health-check-timeout=1s server.servlet.context-path=/shop,"
        + " registration.http-check.path, /shop/actuator/health"
  })
  void translates(String settings, String ours, String expected) {
    assertThat(
            StarterSettings.of(environment(settings))
                .get(ours, Bindable.of(String.class))
                .orElse(null))
        .isEqualTo(expected);
  }

  @Test
  void readsDurationsAsSpringCloudConsulAndTheAgentDo() {
    ConsulKvProperties.Instance instance =
        StarterSettings.properties(
                environment(
                    "~.discovery.heartbeat.ttl=20 ~.discovery.health-check-interval=1m30s"
                        + " ~.discovery.health-check-timeout=0.5s"))
            .registration();
    assertThat(instance.ttl()).isEqualTo(Duration.ofSeconds(20));
    assertThat(instance.httpCheck().interval()).isEqualTo(Duration.ofSeconds(90));
    assertThat(instance.httpCheck().timeout()).isEqualTo(Duration.ofMillis(500));
  }

  @ParameterizedTest
  @CsvSource({
    "/actuator/health, a=b, http://h:9/actuator/health",
    "/readyz, a=b, http://h:80/readyz",
    "/actuator/health, management.server.base-path=/m, http://h:9/m/actuator/health",
    "/m/actuator/health, management.server.base-path=/m, http://h:9/m/actuator/health",
    "/health, management.endpoints.web.base-path=/, http://h:9/health",
    "/actuator/health, management.server.address=127.0.0.2, http://127.0.0.2:9/actuator/health",
    "/actuator/health, management.server.ssl.bundle=b, https://h:9/actuator/health",
    "/actuator/health, ~.discovery.management-port=7, http://h:7/actuator/health"
  })
  void checksActuatorOnTheManagementServer(String path, String settings, URI expected) {
    Environment environment =
        environment(
            "management.server.port=0 local.management.port=9 ~.discovery.health-check-path="
                + path
                + " "
                + settings);
    ConsulKvProperties.HttpCheck check =
        StarterSettings.properties(environment).registration().httpCheck();
    assertThat(HttpCheckTarget.url(check, ServiceInstance.of("shop", "h", 80), environment))
        .contains(expected);
  }

  private static boolean changesSomething(String others, String name) {
    boolean isMap = name.matches(".*(metadata|headers|query-tags|datacenters)");
    boolean isTime = name.matches(".*(ttl|interval|timeout)");
    List<String> values =
        isTime ? List.of("=7s") : isMap ? List.of(".a=b") : List.of("=on", "=off");
    return values.stream()
        .anyMatch(value -> !outcome(others + " " + name + value).equals(outcome(others)));
  }

  private static List<Object> outcome(String settings) {
    Translation result = StarterSettings.of(environment(settings)).translation();
    return List.of(result.defaults(), result.warnings(), result.refusals());
  }

  private static Environment environment(String settings) {
    Map<String, Object> values = new HashMap<>();
    Stream.of(settings.replace("~", "spring.cloud.consul").split(" ", -1))
        .filter(setting -> !setting.isEmpty())
        .map(setting -> setting.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    var environment = new StandardEnvironment();
    environment.getPropertySources().addFirst(new MapPropertySource("test", values));
    return environment;
  }

  private static Set<String> declaredNames() throws IOException {
    Set<String> names = new TreeSet<>();
    try (Stream<Path> jars = Files.list(LIBRARIES)) {
      for (Path jar : jars.toList()) {
        try (var zip = new ZipFile(jar.toFile())) {
          var metadata = zip.getEntry("META-INF/spring-configuration-metadata.json");
          JsonMapper.shared()
              .readTree(zip.getInputStream(metadata))
              .path("properties")
              .forEach(property -> names.add(property.path("name").asString()));
        }
      }
    }
    return names;
  }
}
