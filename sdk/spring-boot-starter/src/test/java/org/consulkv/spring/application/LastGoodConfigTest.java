package org.consulkv.spring.application;

import static org.consulkv.client.KvOperation.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;

/// What an application keeps, saves and publishes when a change is bad or cannot be read.
@ProcessTier
class LastGoodConfigTest extends ImportingApplications {
  private static final String ROUTE = "config/shop/spring/cloud/gateway/server/webflux/routes[0]/";

  /// Only a start finds that this is no number.
  static class Eager {
    Eager(@Value("${threads:1}") int threads) {
      assertTrue(threads > 0);
    }
  }

  /// Stands for a bean that connects to a server.
  static class Flaky {
    final AtomicInteger failures = new AtomicInteger();

    @Bean
    @RefreshScope
    Runnable connection() {
      if (failures.getAndDecrement() > 0) {
        throw new IllegalStateException("connection refused");
      }
      return () -> {};
    }
  }

  static class Refusing implements ApplicationRunner {
    static volatile Callable<?> duringStart = () -> "";

    @Override
    public void run(ApplicationArguments arguments) throws Exception {
      duringStart.call();
    }
  }

  @ConfigurationProperties("counted")
  public static class Counted implements InitializingBean {
    final AtomicInteger bindings = new AtomicInteger();
    private volatile String text = "";

    public String getText() {
      return text;
    }

    public void setText(String text) {
      this.text = text;
    }

    @Override
    public void afterPropertiesSet() {
      bindings.incrementAndGet();
    }
  }

  @Test
  void startsInAnOutageAfterAPushWithWhichNoStartSucceeds() throws InterruptedException {
    String eager = "spring.main.sources=" + Eager.class.getName();
    try (var shop = start(state(), eager)) {
      kv.transaction(put("config/shop/threads", "many"), put("config/shop/cart/max-items", "5"));
      awaitLog("configuration refreshed");
      assertReady(shop, 5);
    }
    for (int restart = 0; restart < 2; restart++) {
      try (var shop = start(state(), eager, NO_AGENT)) {
        awaitLog("has started with an older configuration");
        assertReady(shop, 5);
      }
    }
  }

  @Test
  void anOptionalImportThatHasNeverStartedWithKeysStartsWithoutThem() throws InterruptedException {
    String[] settings = {
      state(),
      "spring.main.sources=" + Eager.class.getName(),
      "spring.config.import=optional:consul-kv:"
    };
    consul.stop(0);
    try (var shop = start(settings)) {
      consul.restart(0);
      consul.leader();
      kv.put("config/shop/threads", "many");
      awaitLog("configuration refreshed");
      assertReady(shop, 1);
    }
    try (var shop = start(settings[0], settings[1], settings[2], NO_AGENT)) {
      assertEquals("many", property(shop, "threads"));
    }
  }

  @Test
  void aManualRefreshInAnOutageKeepsTheValues() {
    kv.put("config/shop/cart/max-items", "5");
    try (var shop = start(state(), "consul-kv.config.watch.enabled=false")) {
      kv.put("config/shop/cart/max-items", "6");
      shop.getBean(ContextRefresher.class).refresh();
      consul.stop(0);
      shop.getBean(ContextRefresher.class).refresh();
      assertReady(shop, 6);
    } finally {
      consul.restart(0);
      consul.leader();
    }
  }

  @Test
  void refusesAnUnknownLoggingLevel() throws InterruptedException {
    try (var shop = start(state())) {
      kv.put("config/shop/logging/level/example", "LOUD");
      awaitLog("cannot bind logging.level.example");
      assertReady(shop, 1);
    }
    try (var shop = start(state(), NO_AGENT)) {
      assertReady(shop, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"consul-kv.token=", "consul-kv.token-file="})
  void doesNotStartWithoutKeysThatItMayNotRead(String token) throws Exception {
    kv.put("config/shop/cart/max-items", "5");
    start(state()).close();
    useNewToken(SERVICES);
    assertContains(
        "may read these keys",
        assertThrows(RuntimeException.class, () -> start(token)).getMessage());
    try (var shop = start(state(), token)) {
      awaitLog("may no longer read");
      assertReady(shop, 5);
    }
    try (var shop = start(state(), NO_AGENT)) {
      assertReady(shop, 5);
    }
  }

  @Test
  void keepsTheSavedStateIfItMayReadOnlySomeOfItsFormerFolders() throws Exception {
    kv.put("config/application/banner", "sale");
    kv.put("config/shop/cart/max-items", "5");
    start(state()).close();
    useNewToken(SERVICES + " key_prefix \"config/application\" { policy = \"read\" }");
    try (var shop = start(state())) {
      assertReady(shop, 5);
    }
  }

  @Test
  void distinguishesADeletedKeyFromADeniedOne() throws Exception {
    String deny = " key_prefix \"config/shop/%s/\" { policy = \"deny\" }";
    useNewToken(SERVICES + KEYS + deny.formatted("admin"));
    kv.transaction(put("config/shop/admin/name", "root"), put("config/shop/banner", "sale"));
    try (var shop = start()) {
      kv.delete("config/shop/banner");
      awaitLog("configuration refreshed");
      kv.transaction(put("config/shop/cart/max-items", "5"), put("config/shop/banner", "new"));
      awaitLog("configuration refreshed");

      useNewToken(SERVICES + KEYS + deny.formatted("cart"));
      kv.put("config/shop/banner", "newer");
      awaitLog("may no longer read the key config/shop/cart/max-items");
      assertEquals("5", property(shop, "cart.max-items"));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reversesAChangeThatAddsAProperty(boolean lazy) throws InterruptedException {
    try (var shop = start("spring.main.lazy-initialization=" + lazy)) {
      assertEquals("none", shop.getBean(Banner.class).text());
      assertReady(shop, 1);
      kv.transaction(put("config/shop/cart/max-items", "5"), put("config/shop/banner", "explode"));
      awaitLog("cannot create the bean scopedTarget.banner");
      shop.getBean("consulKvConfigRefresher", Lifecycle.class).stop(); // ends the retries
      assertEquals("none", shop.getBean(Banner.class).text());
      assertReady(shop, 1);
    }
  }

  @Test
  void savesTheKeysOfAStartDuringWhichItHasRefusedAChange() {
    kv.put("config/shop/cart/max-items", "7");
    Refusing.duringStart =
        () -> {
          kv.put("config/shop/cart/max-items", "0");
          return awaitLog("must be positive");
        };
    start(state(), "spring.main.sources=" + Refusing.class.getName()).close();
    try (var shop = start(state(), NO_AGENT)) {
      assertReady(shop, 7);
    }
  }

  @Test
  void savesTheStateOfSeveralImports() {
    kv.transaction(put("other/a/banner", "sale"), put("other/b/cart/max-items", "5"));
    String imports = "spring.config.import=consul-kv:/other/a,consul-kv:/other/b";
    start(state(), imports).close();
    try (var shop = start(state(), imports, NO_AGENT)) {
      assertEquals("sale", property(shop, "banner"));
      assertReady(shop, 5);
    }
  }

  @Test
  void triesAChangeAgainAfterABeanHasFailed() throws InterruptedException {
    try (var shop = start("spring.main.sources=" + Flaky.class.getName())) {
      shop.getBean(Flaky.class).failures.set(3); // the change, its reversal, and the first retry
      kv.put("config/shop/cart/max-items", "5");
      awaitLog("cannot create the bean scopedTarget.connection");
      awaitLog("configuration refreshed");
      assertReady(shop, 5);
    }
  }

  @Test
  void bindsOnlyTheBeansWhosePropertiesChange() throws InterruptedException {
    try (var shop =
        start("spring.main.sources=" + Counted.class.getName(), "counted.text=${word:none}")) {
      Counted counted = shop.getBean(Counted.class);
      kv.put("config/shop/counted-elsewhere", "1");
      awaitLog("configuration refreshed");
      assertEquals(1, counted.bindings.get());

      kv.put("config/shop/word", "new");
      awaitLog("configuration refreshed");
      assertEquals("new", counted.getText());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void publishesWhatItRunsAndWhatItRefuses(boolean agentless) {
    kv.put("config/application/banner", "sale");
    try (var shop =
        start("consul-kv.registration.port=1", "consul-kv.registration.agentless=" + agentless)) {
      awaitPublished("config/application/");

      kv.put("config/shop/cart/max-items", "0");
      awaitPublished("must be positive");
      assertReady(shop, 1);

      // A deletion leaves no key with its index, for which a guard waits.
      kv.delete("config/shop/cart/max-items");
      kv.delete("config/application/banner");
      kv.put("elsewhere", "next");
      long next = kv.get("elsewhere").orElseThrow().modifyIndex();
      awaitPublished("\"Index\":" + (next - 1));
    }
  }

  /// Waits until a passing instance has this text in the notes of a check.
  private void awaitPublished(String text) {
    HealthAndDiscoveryTest.await(
        "a publication with " + text,
        () ->
            consul
                .client()
                .request("GET", "/v1/health/service/shop?passing", "")
                .replace("\\\"", "\"")
                .contains(text));
  }

  @Test
  void aGatewayStartsInAnOutageAfterAPushOfAnUnknownFilter() throws InterruptedException {
    String web = "spring.main.web-application-type=reactive";
    String gateway = "spring.cloud.gateway.server.webflux.enabled=true";
    kv.transaction(
        put("config/shop/server/port", "0"),
        put(ROUTE + "id", "stock"),
        put(ROUTE + "uri", "lb://stock"),
        put(ROUTE + "predicates[0]", "Path=/stock"));
    try (var shop = start(state(), web, gateway)) {
      kv.put(ROUTE + "filters[0]", "Unknown=1");
      awaitLog("changed=[spring.cloud.gateway");
      assertReady(shop, 1);
    }
    try (var shop = start(state(), web, gateway, NO_AGENT)) {
      assertReady(shop, 1);
    }
  }

  private String state() {
    return "consul-kv.state-directory=" + directory.resolve("state");
  }
}
