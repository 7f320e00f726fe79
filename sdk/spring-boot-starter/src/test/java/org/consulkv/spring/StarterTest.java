package org.consulkv.spring;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.ConsulException;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.embedded.EmbeddedAgent;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/// Runs whole applications against an agent.
@ConsulTest(exportAddress = true)
@ProcessTier
@SuppressWarnings("removal") // applications still use RestTemplate
class StarterTest {
  @EnableAutoConfiguration
  @RestController
  static class Shop {
    private final Environment environment;

    Shop(Environment environment) {
      this.environment = environment;
    }

    @GetMapping("/")
    String name() {
      return environment.getRequiredProperty("spring.application.name");
    }

    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
      return RestClient.builder();
    }

    @Bean
    @LoadBalanced
    RestTemplate restTemplate() {
      return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"servlet", "reactive"})
  void isPassingWhileItAcceptsTrafficAndAllClientsReachIt(String type, ConsulClient consul) {
    // No heartbeat is due in this test, so each change of the status was reported at once.
    try (var shop =
        start(
            "spring.main.web-application-type=" + type,
            "consul-kv.registration.ttl=1h",
            "consul-kv.load-balancer.empty-grace-period=0s")) {
      Await.until(() -> consul.services().healthy("shop").size() == 1);
      assertThat(consul.services().healthy("shop").get(0).uri("http")).isEqualTo(address(shop));

      // On a thread on which Reactor refuses to block, as the first call.
      WebClient web = shop.getBean(WebClient.Builder.class).build();
      assertThat(
              Mono.delay(Duration.ZERO)
                  .then(web.get().uri("http://shop/").retrieve().bodyToMono(String.class))
                  .block())
          .isEqualTo("shop");
      assertThat(call(shop, "shop")).isEqualTo("shop");
      assertThat(shop.getBean(RestTemplate.class).getForObject("http://shop/", String.class))
          .isEqualTo("shop");

      AvailabilityChangeEvent.publish(shop, ReadinessState.REFUSING_TRAFFIC);
      Await.until(() -> shop.getBean(LoadBalancerClient.class).choose("shop") == null);
      AvailabilityChangeEvent.publish(shop, ReadinessState.ACCEPTING_TRAFFIC);
      Await.until(() -> shop.getBean(LoadBalancerClient.class).choose("shop") != null);
    }
  }

  @Test
  void servesAndCallsOthersWhileItDrains(ConsulClient consul) {
    try (var stock = start("spring.application.name=stock")) {
      ConfigurableApplicationContext shop = start("consul-kv.registration.drain=1h");
      URI address = address(shop);
      Await.until(() ->
          registered(consul).contains("shop") && !consul.services().healthy("stock").isEmpty());
      var closing = new Thread(shop::close);
      closing.start();
      try {
        Await.until(() -> !registered(consul).contains("shop"));

        assertThat(new RestTemplate().getForObject(address, String.class)).isEqualTo("shop");
        assertThat(call(shop, "stock")).isEqualTo(stock.getBean(Shop.class).name());
      } finally {
        closing.interrupt();
        Await.until(() -> !closing.isAlive());
      }
    }
  }

  @Test
  void registersWithTheClusterIfThePropertySaysSo(ConsulClient consul) {
    try (var shop = start("consul-kv.registration.agentless=true")) {
      Await.until(() -> !consul.services().healthy("shop").isEmpty());
      assertThat(consul.request("GET", "/v1/catalog/service/shop", "")).contains("_agentless");
      assertThat(call(shop, "shop")).isEqualTo("shop");
    }
    assertThat(consul.request("GET", "/v1/catalog/services", "")).doesNotContain("shop");
  }

  @Test
  void registersWhatThePropertiesSay(ConsulClient consul) {
    try (var shop =
        start(
            "spring.main.web-application-type=none",
            "spring.cloud.loadbalancer.zone=left",
            "server.ssl.bundle=web",
            "consul-kv.registration.name=store",
            "consul-kv.registration.id=store-1",
            "consul-kv.registration.host=10.0.0.7",
            "consul-kv.registration.port=443",
            "consul-kv.registration.tags=a,b",
            "consul-kv.registration.metadata.version=2",
            "consul-kv.registration.weight=3",
            "consul-kv.registration.region=eu",
            "consul-kv.registration.zone=eu-1")) {
      Await.until(() -> !consul.services().healthy("store").isEmpty());

      assertThat(consul.services().healthy("store"))
          .containsExactly(
              ServiceInstance.of("store", "10.0.0.7", 443)
                  .withId("store-1")
                  .withTags("a", "b")
                  .withMeta(Map.of("version", "2", "zone", "left", "secure", "true"))
                  .withWeight(3)
                  .withLocality("eu", "eu-1"));
      assertThat(requireNonNull(shop.getBean(LoadBalancerClient.class).choose("store")).getUri())
          .hasToString("https://10.0.0.7:443");
    }
  }

  @Test
  void springsSuppliersSeeZonesWeightsAndTags(ConsulClient consul) {
    for (String service : List.of("zoned", "weighted", "tagged")) {
      register(
          consul,
          ServiceInstance.of(service, "10.0.0.1", 80).withLocality("eu", "a").withWeight(3));
      register(
          consul,
          ServiceInstance.of(service, "fd00::2", 80).withLocality("eu", "b").withTags("v2"));
    }
    try (var shop =
        start(
            "spring.main.web-application-type=none",
            "spring.cloud.loadbalancer.zone=a",
            "spring.cloud.loadbalancer.configurations=zone-preference",
            "spring.cloud.loadbalancer.clients.weighted.configurations=weighted",
            "consul-kv.load-balancer.tags.tagged=v2")) {
      assertThat(choices(shop, "zoned")).containsOnly("http://10.0.0.1:80");
      assertThat(choices(shop, "weighted")).filteredOn("http://10.0.0.1:80"::equals).hasSize(6);
      assertThat(choices(shop, "tagged")).containsOnly("http://[fd00::2]:80");
    }
  }

  @Test
  void doesNotRegisterIfThatIsSwitchedOffOrImpossible(ConsulClient consul) {
    for (String property :
        List.of(
            "consul-kv.registration.enabled=false",
            "spring.main.web-application-type=none",
            "spring.application.name=")) {
      try (var shop = start(property)) {
        assertThat(shop.isRunning()).isTrue();
        assertThat(registered(consul).strip()).as(property).isEqualTo("{}");
      }
    }
  }

  @Test
  void startsWithoutAnAgentAndRecoversWithoutEverBeingDown() {
    int port = FreePort.next();
    try (var shop = start("consul-kv.addresses=http://127.0.0.1:" + port)) {
      var meters = new SimpleMeterRegistry();
      shop.getBean("consulKvMetrics", MeterBinder.class).bindTo(meters);
      assertThatThrownBy(() -> call(shop, "shop")).isInstanceOf(ConsulException.class);
      assertThat(status(shop, meters)).isEqualTo("UNKNOWN registered=0.0 instances=0.0 stale=1.0");

      try (var agent = EmbeddedAgent.builder().config("ports { http = " + port + " }").start()) {
        assertThat(agent.address().getPort()).isEqualTo(port);
        Await.until(() -> shop.getBean(LoadBalancerClient.class).choose("shop") != null);
        Await.until(() -> status(shop, meters).equals("UP registered=1.0 instances=1.0 stale=0.0"));
      }

      Await.until(
          () -> status(shop, meters).equals("UNKNOWN registered=0.0 instances=1.0 stale=1.0"));
      assertThat(call(shop, "shop")).isEqualTo("shop");
    }
  }

  private static String status(ConfigurableApplicationContext shop, SimpleMeterRegistry meters) {
    return requireNonNull(shop.getBean("consulKvHealthIndicator", HealthIndicator.class).health())
            .getStatus()
        + " registered="
        + meters.get("consul.kv.registered").gauge().value()
        + " instances="
        + meters.get("consul.kv.instances").tag("service", "shop").gauge().value()
        + " stale="
        + meters.get("consul.kv.stale").tag("service", "shop").gauge().value();
  }

  private static void register(ConsulClient consul, ServiceInstance instance) {
    consul.services().register(instance, Registration.Options.DEFAULT.withDrain(Duration.ZERO));
    Await.until(() -> consul.services().healthy(instance.name()).contains(instance));
  }

  private static String registered(ConsulClient consul) {
    return consul.request("GET", "/v1/agent/services", "");
  }

  private static List<String> choices(ConfigurableApplicationContext shop, String service) {
    LoadBalancerClient balancer = shop.getBean(LoadBalancerClient.class);
    return Stream.generate(() -> requireNonNull(balancer.choose(service)).getUri().toString())
        .limit(8)
        .toList();
  }

  private static String call(ConfigurableApplicationContext from, String service) {
    RestClient client = from.getBean(RestClient.Builder.class).build();
    return requireNonNull(
        client.get().uri("http://" + service + "/").retrieve().body(String.class));
  }

  private static URI address(ConfigurableApplicationContext shop) {
    return URI.create(
        "http://127.0.0.1:" + shop.getEnvironment().getProperty("local.server.port") + "/");
  }

  private static ConfigurableApplicationContext start(String... properties) {
    var application = new SpringApplication(Shop.class);
    application.setDefaultProperties(
        Map.of(
            "spring.application.name", "shop",
            "spring.main.banner-mode", "off",
            "server.address", "127.0.0.1",
            "server.port", "0",
            "consul-kv.registration.drain", "0s"));
    return application.run(
        Stream.of(properties).map(property -> "--" + property).toArray(String[]::new));
  }
}
