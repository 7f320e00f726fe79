package org.consulkv.differential;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.differential.Probe.Report;
import org.consulkv.differential.Stack.Application;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.io.TempDir;

/// Gives both libraries the same properties of Spring Cloud Consul. Each start has a web server, so
/// there are fewer seeds than in [SameValuesTest].
@ProcessTier
@ConsulTest
class SameDiscoveryTest {
  private static final String DISCOVERY = "spring.cloud.consul.discovery.";

  @SeededTest(runs = 60)
  void registersAndChoosesWhatSpringCloudConsulDoes(
      Gen gen, TestConsul consul, @TempDir Path directory) throws IOException {
    Testbed testbed = new Testbed(consul, directory);
    Map<String, String> properties = new TreeMap<>();
    addRegistration(gen, properties);
    addServers(gen, properties);
    addQuery(gen, properties);
    Launch launch = Launch.of(properties);

    boolean hasCritical = false;
    for (int number = 1; number <= 6; number++) {
      String status = gen.oneOf("passing", "passing", "passing", "warning", "critical");
      hasCritical |= !status.equals("passing");
      List<String> tags = Stream.of("blue", "v2").filter(_ -> !gen.onceIn(3)).toList();
      Map<String, String> meta =
          gen.oneOf(
              List.of(Map.of(), Map.of("secure", "true"), Map.of("zone", "a", "weight", "5")));
      testbed.addInstance(number, status, tags, meta);
    }

    // Difference.HEALTHY_INSTANCES
    Launch equivalent = hasCritical ? launch.with(DISCOVERY + "query-passing", "true") : launch;
    Testbed.assertSame(
        observe(testbed, Stack.SPRING_CLOUD_CONSUL, equivalent),
        observe(testbed, Stack.STARTER, launch),
        Stack.STARTER + " with\n" + launch);
  }

  private static Map<String, String> observe(Testbed testbed, Stack stack, Launch launch)
      throws IOException {
    try (Application application = testbed.start(stack, launch)) {
      // Difference.DEFAULT_CHECK
      boolean hasCheck = launch.arguments().containsKey(DISCOVERY + "health-check-interval");
      Map<String, String> values = testbed.registration(application, hasCheck);
      // Difference.MANAGEMENT_SERVICE
      values.keySet().removeIf(name -> name.contains("-management "));
      // Difference.SECURE_METADATA
      values.entrySet().removeIf(entry -> entry.toString().endsWith(" Meta.secure=false"));
      // Difference.INSTANCE_ID
      if (!launch.arguments().containsKey(DISCOVERY + "instance-id")) {
        values.keySet().removeIf(name -> name.endsWith(" ID"));
      }
      values.putAll(application.report(Report.INSTANCES));
      // Difference.WEIGHT_METADATA
      values.entrySet().removeIf(entry -> entry.toString().endsWith(" metadata.weight=1"));
      return values;
    }
  }

  private static void addRegistration(Gen gen, Map<String, String> properties) {
    properties.put("spring.cloud.consul.config.enabled", "false");
    properties.put(
        "spring.application.name", gen.oneOf("shop", "order_service", "shop.api", "Shop__V2"));
    // One of them is always set, because of Difference.DEFAULT_ADDRESS.
    if (gen.onceIn(2)) {
      properties.put(DISCOVERY + "hostname", "localhost");
    } else {
      properties.put(DISCOVERY + "prefer-ip-address", "true");
      properties.put(DISCOVERY + "ip-address", "127.0.0.1");
    }
    maybe(gen, properties, DISCOVERY + "service-name", "till", "till_2");
    maybe(gen, properties, DISCOVERY + "instance-id", "shop-1", "${spring.application.name}:a.1");
    maybe(gen, properties, DISCOVERY + "tags", "blue", "v2,blue", "version=2,größe");
    maybe(gen, properties, DISCOVERY + "metadata.team", "checkout", "");
    maybe(gen, properties, DISCOVERY + "metadata.Build-Id", "7");
    maybe(gen, properties, DISCOVERY + "instance-zone", "a");
    maybe(gen, properties, DISCOVERY + "instance-group", "canary");
    maybe(gen, properties, DISCOVERY + "default-zone-metadata-name", "az");
    maybe(gen, properties, DISCOVERY + "scheme", "http", "https");
    maybe(gen, properties, DISCOVERY + "port", "9");
  }

  private static void addServers(Gen gen, Map<String, String> properties) {
    properties.put("server.port", "0");
    maybe(gen, properties, "management.server.port", String.valueOf(FreePort.next()));
    if (!gen.onceIn(3)) {
      properties.put(DISCOVERY + "health-check-interval", "1s");
      maybe(gen, properties, DISCOVERY + "health-check-path", "/actuator/health/ping", "/ping");
      // Difference.CHECK_PORT
      String managementPort = properties.get("management.server.port");
      if (managementPort != null
          && "/ping".equals(properties.get(DISCOVERY + "health-check-path"))) {
        properties.put(DISCOVERY + "management-port", managementPort);
      }
      if (gen.onceIn(6)) {
        properties.put(DISCOVERY + "health-check-url", "http://127.0.0.1:9/elsewhere");
      }
    }
  }

  private static void addQuery(Gen gen, Map<String, String> properties) {
    maybe(gen, properties, DISCOVERY + "default-query-tag", "blue", "v2", "blue,v2");
    maybe(gen, properties, DISCOVERY + "server-list-query-tags.stock", "v2", "blue,v2");
    maybe(gen, properties, DISCOVERY + "server-list-query-tags.other", "green");
    maybe(gen, properties, DISCOVERY + "consistency-mode", "stale", "consistent");
    maybe(gen, properties, "spring.cloud.loadbalancer.configurations", "zone-preference");
  }

  private static void maybe(
      Gen gen, Map<String, String> properties, String name, String... values) {
    if (gen.onceIn(3)) {
      properties.put(name, gen.oneOf(values));
    }
  }
}
