package org.consulkv.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RandomBalancer;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/// Tests Spring Cloud Consul: configuration from keys and service discovery.
@ProcessTier
class SpringCloudConsulTest {

  @SpringBootApplication
  static class Shop {}

  @EnableAutoConfiguration
  @RestController
  static class Backend {
    @GetMapping("/actuator/health")
    String health() {
      return "UP";
    }
  }

  @Test
  void anApplicationReadsItsConfigurationAndDiscoversItself(@TempDir Path folder) throws Exception {
    try (DevAgent agent = DevAgent.start(folder)) {
      put(agent, "config/shop/shop/currency", "EUR");
      try (ConfigurableApplicationContext shop = start(agent)) {
        assertThat(shop.getEnvironment().getProperty("shop.currency")).isEqualTo("EUR");
        assertThat(passing(agent)).contains("\"Service\": \"shop\"");
        assertThat(shop.getBean(DiscoveryClient.class).getInstances("shop"))
            .singleElement()
            .satisfies(instance ->
                assertThat(instance.getPort())
                    .isEqualTo(
                        shop.getEnvironment()
                            .getRequiredProperty("local.server.port", Integer.class)));
        assertThat(shop.getBean(DiscoveryClient.class).getServices())
            .containsExactlyInAnyOrder("consul", "shop");
        BlockingQueue<String> changed = new LinkedBlockingQueue<>();
        ApplicationListener<EnvironmentChangeEvent> listener =
            event -> changed.addAll(event.getKeys());
        shop.addApplicationListener(listener);
        put(agent, "config/shop/shop/currency", "CHF");
        assertThat(changed.poll(30, TimeUnit.SECONDS)).isEqualTo("shop.currency");
        assertThat(shop.getEnvironment().getProperty("shop.currency")).isEqualTo("CHF");
      }
      assertThat(ask(agent, "GET", "/v1/agent/services", "")).doesNotContain("shop");
    }
  }

  /// The leader probes the backends at the address of this machine, because it refuses loopback.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void threeBackendsBehindABalancerAreThreeInstances(boolean heartbeats, @TempDir Path folder)
      throws Exception {
    String setting = "-hcl=agentless { enabled = true }";
    try (DevAgent server = DevAgent.start(folder, setting);
        DevAgent second = server.startClient(folder, "node2", setting);
        DevAgent third = server.startClient(folder, "node3", setting);
        var balancer =
            new RandomBalancer(
                Stream.of(server, second, third)
                    .map(agent -> new InetSocketAddress("127.0.0.1", agent.http()))
                    .toList())) {
      try (var _ = startBackend(balancer, heartbeats);
          var _ = startBackend(balancer, heartbeats);
          var caller = startBackend(balancer, heartbeats)) {
        awaitPassingBackends(server);
        if (heartbeats) {
          balancer.dropConnections();
          for (String check : all(server, "/v1/health/checks/backend", "CheckID")) {
            assertThat(send(server, "PUT", "/v1/agent/check/fail/" + check, "").statusCode())
                .isEqualTo(200);
          }
          awaitPassingBackends(server);
        }
        assertThat(all(server, "/v1/catalog/service/backend", "Node"))
            .containsExactly("_agentless", "_agentless", "_agentless");
        assertThat(caller.getBean(DiscoveryClient.class).getInstances("backend"))
            .hasSize(3)
            .allSatisfy(instance -> assertThat(instance.getHost()).isNotEmpty());
      }
      assertThat(all(server, "/v1/catalog/service/backend", "Node")).isEmpty();
    }
  }

  /// Uses the properties of the guide.
  private static ConfigurableApplicationContext startBackend(
      RandomBalancer balancer, boolean heartbeats) throws IOException {
    String guide = Files.readString(Path.of("../../docs/guides/service-discovery.md"));
    return new SpringApplicationBuilder(Backend.class)
        .properties(guide.split("```properties\n", -1)[1].split("\n```", -1)[0].split("\n", -1))
        .run(
            "--spring.application.name=backend",
            "--server.port=" + FreePort.next(),
            "--spring.cloud.consul.host=127.0.0.1",
            "--spring.cloud.consul.port=" + balancer.port(),
            "--spring.cloud.consul.config.enabled=false",
            "--spring.cloud.consul.discovery.health-check-interval=1s",
            "--spring.cloud.consul.discovery.heartbeat.enabled=" + heartbeats,
            "--spring.cloud.consul.discovery.heartbeat.ttl=5s",
            "--spring.main.banner-mode=off",
            "--logging.level.root=warn");
  }

  private static void awaitPassingBackends(DevAgent agent) {
    Await.until(() -> all(agent, "/v1/health/service/backend?passing", "CheckID").size() == 3);
  }

  /// Returns the values of all text fields with this name in a response.
  private static List<String> all(DevAgent agent, String path, String field) {
    try {
      return Pattern.compile("\"" + field + "\": \"([^\"]*)\"")
          .matcher(ask(agent, "GET", path, ""))
          .results()
          .map(match -> match.group(1))
          .toList();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError("cannot read " + path, e);
    }
  }

  private static ConfigurableApplicationContext start(DevAgent agent) {
    return new SpringApplication(Shop.class)
        .run(
            "--spring.application.name=shop",
            "--server.port=0",
            "--server.address=127.0.0.1",
            "--spring.config.import=consul:127.0.0.1:" + agent.http(),
            "--spring.cloud.consul.host=127.0.0.1",
            "--spring.cloud.consul.port=" + agent.http(),
            "--spring.cloud.consul.config.watch.delay=100",
            "--spring.cloud.consul.config.watch.wait-time=2",
            "--spring.cloud.consul.discovery.prefer-ip-address=true",
            "--spring.cloud.consul.discovery.heartbeat.enabled=true",
            "--spring.main.banner-mode=off",
            "--logging.level.root=warn",
            // Stopping the application interrupts its watches, which it logs as errors.
            "--logging.level.org.springframework.cloud.consul=off");
  }

  /// Waits for a healthy instance of the application and returns the response.
  private static String passing(DevAgent agent) throws IOException, InterruptedException {
    String path = "/v1/health/service/shop?passing&wait=10s&index=";
    long index = 1;
    String found = "[]";
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
    while (!found.contains("shop") && System.nanoTime() < end) {
      var answer = send(agent, "GET", path + index, "");
      found = answer.body();
      index = answer.headers().firstValueAsLong("X-Consul-Index").orElse(1);
    }
    return found;
  }

  private static void put(DevAgent agent, String key, String value)
      throws IOException, InterruptedException {
    assertThat(ask(agent, "PUT", "/v1/kv/" + key, value)).startsWith("true");
  }

  private static String ask(DevAgent agent, String method, String path, String body)
      throws IOException, InterruptedException {
    return send(agent, method, path, body).body();
  }

  private static java.net.http.HttpResponse<String> send(
      DevAgent agent, String method, String path, String body)
      throws IOException, InterruptedException {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + agent.http() + path);
      HttpRequest request =
          HttpRequest.newBuilder(uri).method(method, BodyPublishers.ofString(body)).build();
      return client.send(request, BodyHandlers.ofString());
    }
  }
}
