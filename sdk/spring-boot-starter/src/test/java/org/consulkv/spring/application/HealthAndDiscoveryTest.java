package org.consulkv.spring.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.junit.ConsulTest;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.openfeign.FeignClientBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/// Runs applications with Actuator, Feign and Gateway against an agent.
@ConsulTest(exportAddress = true)
@SuppressWarnings("removal") // applications still use RestTemplate
@ProcessTier
class HealthAndDiscoveryTest {
  private static final String HOST = "127.0.0.1";
  private static final Registration.Options OPTIONS =
      Registration.Options.DEFAULT.withTtl(Duration.ofHours(1)).withDrain(Duration.ZERO);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private static final String[] GATEWAY = {
    "spring.main.web-application-type=reactive",
    "spring.cloud.gateway.server.webflux.enabled=true",
    "spring.cloud.gateway.server.webflux.discovery.locator.enabled=true",
    "consul-kv.load-balancer.empty-grace-period=1h",
    "consul-kv.load-balancer.ejection-time=1h",
    "consul-kv.load-balancer.max-ejection-time=1h"
  };

  private final List<HttpServer> servers = new ArrayList<>();
  private final ExecutorService callers = Executors.newCachedThreadPool();

  @EnableAutoConfiguration
  static class Shop {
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

    /// Spring's health checks send their requests with the primary one.
    @Bean
    @Primary
    RestTemplate direct() {
      return new RestTemplate();
    }

    @Bean
    @LoadBalanced
    WebClient.Builder webClient() {
      return WebClient.builder();
    }
  }

  interface Backend {
    @GetMapping("/")
    feign.Response get();
  }

  @AfterEach
  void stopBackends() {
    servers.forEach(server -> server.stop(0));
    callers.shutdownNow();
  }

  @ParameterizedTest
  @ValueSource(strings = {"servlet", "reactive"})
  void isCriticalWhileTheReadinessGroupIsDown(
      String type, @TempDir Path folder, ConsulClient consul) throws IOException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    try (var shop =
        start(
            "spring.main.web-application-type=" + type,
            "management.endpoint.health.group.readiness.include=readinessState,diskSpace",
            "management.health.diskspace.path=" + disk,
            "consul-kv.registration.ttl=3s")) {
      awaitHealthy(consul, "shop", 1);
      Files.delete(disk);
      awaitHealthy(consul, "shop", 0);
      assertEquals(503, get(address(shop) + "/actuator/health/readiness"));
      Files.createDirectory(disk);
      awaitHealthy(consul, "shop", 1);
    }
  }

  @Test
  void refusesAHealthGroupThatDoesNotExist() {
    Exception error =
        assertThrows(
            Exception.class, () -> start("consul-kv.registration.health-group=typo").close());
    assertTrue(String.valueOf(error.getCause()).contains("no health group typo"), error::toString);
  }

  @Test
  void isCriticalWhileItsHttpCheckFails(@TempDir Path folder, ConsulClient consul)
      throws IOException {
    Path disk = Files.createDirectory(folder.resolve("disk"));
    // No heartbeat is due, so the readiness group must have been up at the first attempt.
    try (var shop =
        start(
            "management.health.diskspace.path=" + disk,
            "consul-kv.registration.ttl=1h",
            "consul-kv.registration.http-check.path=/actuator/health",
            "consul-kv.registration.http-check.interval=1s")) {
      awaitHealthy(consul, "shop", 1);
      Files.delete(disk);
      awaitHealthy(consul, "shop", 0);
      assertEquals(200, get(address(shop) + "/actuator/health/readiness"));
    }
    assertEquals("{}", consul.request("GET", "/v1/agent/checks", "").strip());
  }

  @Test
  void eachClientAvoidsAPassingInstanceThatIsBroken(ConsulClient consul) throws IOException {
    int good = serve(status(200));
    Map<String, Integer> faults =
        Map.of(
            "refusing", 9,
            "failing", serve(status(503)),
            "closing", serve(exchange -> exchange.close()),
            "hanging", serve(exchange -> {}));
    try (var shop = start(GATEWAY)) {
      clients(shop)
          .forEach((client, connect) ->
              faults.forEach((fault, port) -> {
                String service = client + "-" + fault;
                register(consul, service, good);
                register(consul, service, port);
                awaitHealthy(consul, service, 2);
                awaitOnlySuccesses(service, connect.apply(service));
              }));
    }
  }

  @ParameterizedTest
  @CsvSource({"unrelated=true, 2", "consul-kv.load-balancer.max-ejection-percent=25, 3"})
  void aFaultOfAllInstancesDoesNotSendAllCallsToOne(String property, int left, ConsulClient consul)
      throws IOException {
    var broken = new AtomicBoolean(true);
    for (int i = 0; i < 4; i++) {
      int own = 200 + i;
      register(consul, "four", serve(call -> status(broken.get() ? 500 : own).handle(call)));
    }
    awaitHealthy(consul, "four", 4);
    try (var shop =
        start(
            property,
            "consul-kv.load-balancer.ejection-time=1h",
            "consul-kv.load-balancer.max-ejection-time=1h")) {
      IntSupplier call = restClient(shop, "four");
      for (int i = 0; i < 11; i++) {
        assertThrows(HttpServerErrorException.class, call::getAsInt);
      }
      broken.set(false);
      assertTrue(IntStream.generate(call).limit(8).distinct().count() >= left);
    }
  }

  @Test
  void eachChainOfSuppliersAvoidsABrokenInstance(ConsulClient consul) throws IOException {
    int good = serve(status(200));
    int broken =
        serve(exchange ->
            status(exchange.getRequestURI().getPath().equals("/") ? 500 : 200).handle(exchange));
    List<String> chains =
        List.of(
            "zone-preference",
            "weighted",
            "subset",
            "request-based-sticky-session",
            "health-check");
    Stream<String> properties =
        chains.stream()
            .map(name -> "spring.cloud.loadbalancer.clients." + name + ".configurations=" + name);
    try (var shop = start(Stream.concat(properties, Stream.of(GATEWAY)).toArray(String[]::new))) {
      for (String service : chains) {
        register(consul, service, good);
        register(consul, service, broken);
        awaitHealthy(consul, service, 2);
        awaitOnlySuccesses(service, restClient(shop, service));
      }
    }
  }

  @Test
  void theLocatorFindsAServiceThatBecomesHealthyLater(ConsulClient consul) throws IOException {
    int port = serve(status(200));
    register(consul, "early", port);
    try (var gateway = start(GATEWAY)) {
      awaitRoute(gateway, "early");

      var healthy = new AtomicBoolean();
      Registration late =
          consul
              .services()
              .register(ServiceInstance.of("late", HOST, port), OPTIONS.withHealth(healthy::get));
      DiscoveryClient blocking = gateway.getBean(DiscoveryClient.class);
      await("the name of a critical service", () -> blocking.getServices().contains("late"));
      register(consul, "later", port);
      awaitRoute(gateway, "later");
      assertEquals(404, get(address(gateway) + "/late/"));
      assertEquals(List.of(), blocking.getInstances("late"));

      healthy.set(true);
      late.update();
      awaitRoute(gateway, "late");
      assertEquals(port, blocking.getInstances("late").get(0).getPort());
      ReactiveDiscoveryClient reactive = gateway.getBean(ReactiveDiscoveryClient.class);
      assertEquals(
          port, Objects.requireNonNull(reactive.getInstances("late").blockFirst()).getPort());
    }
  }

  @Test
  void aRouteOutlastsTheLossOfTheAgent(ConsulClient consul) throws IOException {
    int port = serve(status(200));
    String lost =
        """
        {"Node": "remote", "Address": "%s", "Service": {"Service": "lost", "Port": %d},
         "Check": {"CheckID": "serfHealth", "Name": "agent", "Status": "passing"}}
        """
            .formatted(HOST, port);
    consul.request("PUT", "/v1/catalog/register", lost);
    try (var gateway = start(GATEWAY)) {
      awaitRoute(gateway, "lost");
      consul.request("PUT", "/v1/catalog/deregister", "{\"Node\": \"remote\"}");
      awaitHealthy(consul, "lost", 0);
      register(consul, "other", port);
      awaitRoute(gateway, "other");
      assertEquals(200, get(address(gateway) + "/lost/"));
    }
  }

  @Test
  void aServiceMovesFromAnotherSourceToTheCatalog(ConsulClient consul) throws IOException {
    int old = serve(status(201));
    try (var shop = start(otherSource(old))) {
      IntSupplier legacy = restClient(shop, "legacy");
      assertEquals(201, legacy.getAsInt());
      assertTrue(shop.getBean(DiscoveryClient.class).getServices().contains("legacy"));

      register(consul, "legacy", serve(status(202)));
      await("a call of the registered instance", () -> legacy.getAsInt() == 202);
      assertNotEquals(
          old, shop.getBean(DiscoveryClient.class).getInstances("legacy").get(0).getPort());
    }
  }

  @Test
  void otherSourcesWorkWithoutAnAgent() throws IOException {
    int old = serve(status(200));
    try (var shop = start(otherSource(old), "consul-kv.addresses=http://127.0.0.1:9")) {
      for (int i = 0; i < 2; i++) {
        assertEquals(
            old,
            Objects.requireNonNull(shop.getBean(LoadBalancerClient.class).choose("legacy"))
                .getPort());
      }
      DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
      assertEquals(List.of("legacy"), discovery.getServices());
      assertEquals(old, discovery.getInstances("legacy").get(0).getPort());
    }
  }

  private static String otherSource(int port) {
    return "spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://"
        + HOST
        + ":"
        + port;
  }

  /// Returns, by the name of a client, a factory of calls that return their status. None has a
  /// timeout that expires in a test.
  private static Map<String, Function<String, IntSupplier>> clients(
      ConfigurableApplicationContext shop) {
    WebClient web = shop.getBean(WebClient.Builder.class).build();
    RestTemplate template = shop.getBean("restTemplate", RestTemplate.class);
    Map<String, Function<String, IntSupplier>> clients = new LinkedHashMap<>();
    clients.put("rest", service -> restClient(shop, service));
    clients.put(
        "template",
        service ->
            () ->
                template
                    .postForEntity("http://" + service + "/", "body", Void.class)
                    .getStatusCode()
                    .value());
    clients.put(
        "web",
        service ->
            () ->
                Objects.requireNonNull(
                        web.get()
                            .uri("http://" + service + "/")
                            .retrieve()
                            .toBodilessEntity()
                            .block())
                    .getStatusCode()
                    .value());
    clients.put(
        "feign",
        service -> {
          Backend backend = new FeignClientBuilder(shop).forType(Backend.class, service).build();
          return () -> {
            try (feign.Response response = backend.get()) {
              return response.status();
            }
          };
        });
    clients.put("gateway", service -> () -> get(address(shop) + "/" + service + "/"));
    return clients;
  }

  private static IntSupplier restClient(ConfigurableApplicationContext shop, String service) {
    RestClient rest = shop.getBean(RestClient.Builder.class).build();
    return () ->
        rest.get()
            .uri("http://" + service + "/")
            .retrieve()
            .toBodilessEntity()
            .getStatusCode()
            .value();
  }

  /// With a broken instance in the rotation, every second call would fail.
  private void awaitOnlySuccesses(String service, IntSupplier call) {
    var consecutive = new AtomicInteger();
    await(
        "ten consecutive successes of " + service,
        () -> {
          int status =
              CompletableFuture.supplyAsync(call::getAsInt, callers)
                  .orTimeout(300, TimeUnit.MILLISECONDS)
                  .exceptionally(failure -> 0)
                  .join();
          return consecutive.updateAndGet(count -> status == 200 ? count + 1 : 0) == 10;
        });
  }

  private int serve(HttpHandler handler) throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", handler);
    server.start();
    servers.add(server);
    return server.getAddress().getPort();
  }

  private static HttpHandler status(int status) {
    return exchange -> {
      exchange.getRequestBody().readAllBytes();
      exchange.sendResponseHeaders(status, -1);
      exchange.close();
    };
  }

  private static int get(String url) {
    return HTTP.sendAsync(
            HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.discarding())
        .join()
        .statusCode();
  }

  private static void register(ConsulClient consul, String service, int port) {
    consul.services().register(ServiceInstance.of(service, HOST, port), OPTIONS);
  }

  private static void awaitRoute(ConfigurableApplicationContext gateway, String service) {
    await("a route to " + service, () -> get(address(gateway) + "/" + service + "/") == 200);
  }

  private static void awaitHealthy(ConsulClient consul, String service, int count) {
    await(
        count + " healthy instances of " + service,
        () -> consul.services().healthy(service).size() == count);
  }

  static void await(String what, BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertTrue(
          System.nanoTime() - start < Duration.ofSeconds(30).toNanos(),
          "timed out waiting for " + what);
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }

  private static String address(ConfigurableApplicationContext shop) {
    return "http://" + HOST + ":" + shop.getEnvironment().getProperty("local.server.port");
  }

  private static ConfigurableApplicationContext start(String... properties) {
    var application = new SpringApplication(Shop.class);
    application.setDefaultProperties(
        Map.of(
            "spring.application.name", "shop",
            "spring.main.banner-mode", "off",
            "spring.cloud.consul.enabled", "false",
            "consul-kv.enabled", "true",
            "management.endpoint.health.probes.enabled", "true",
            "server.address", HOST,
            "server.port", "0",
            "server.shutdown", "immediate",
            "consul-kv.registration.drain", "0s"));
    return application.run(
        Stream.of(properties).map(property -> "--" + property).toArray(String[]::new));
  }
}
