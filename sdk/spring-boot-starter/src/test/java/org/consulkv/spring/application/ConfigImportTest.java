package org.consulkv.spring.application;

import static org.consulkv.client.KvOperation.delete;
import static org.consulkv.client.KvOperation.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.validation.constraints.Max;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.client.ConsulClient;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.Lifecycle;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.client.RestClient;

/// Imports, pushes and outages.
@ProcessTier
class ConfigImportTest extends ImportingApplications {
  @Validated
  @ConfigurationProperties("discount")
  record Discount(@Max(50) int percent) {}

  @EnableConfigurationProperties(Discount.class)
  static class Discounts {}

  @Test
  void appliesBeanValidation() throws InterruptedException {
    try (var shop = start("spring.main.sources=" + Discounts.class.getName())) {
      kv.put("config/shop/discount/percent", "99");
      awaitLog("discount.percent: ");
      assertNull(shop.getEnvironment().getProperty("discount.percent"));
    }
  }

  @Test
  void getsItsConfigurationRegistersAndCallsAnother(ConsulClient client) throws Exception {
    kv.put("config/application/server/port", "0");
    kv.put("config/shop/supplier", "shop-stock");
    kv.put("config/shop-stock/greeting", "7 in stock");
    kv.put("config/shop/consul-kv/registration/id", "from-a-key");
    String web = "spring.main.web-application-type=servlet";
    try (var stock = start(web, "spring.application.name=shop-stock");
        var shop = start(web);
        var shops = client.services().balancer("shop");
        var stocks = client.services().balancer("shop-stock")) {
      assertEquals("from-a-key", shops.next(Duration.ofSeconds(60)).orElseThrow().id());
      assertEquals(
          property(stock, "local.server.port"),
          "" + stocks.next(Duration.ofSeconds(60)).orElseThrow().port());
      var call =
          shop.getBean(RestClient.Builder.class)
              .baseUrl("http://" + property(shop, "supplier"))
              .build();
      assertEquals("7 in stock", call.get().uri("/").retrieve().body(String.class));

      kv.put("config/shop-stock/greeting", "sold out");
      awaitLog("configuration refreshed");
      assertEquals("sold out", call.get().uri("/").retrieve().body(String.class));
    }
  }

  @Test
  void theMostSpecificFolderWinsAndOverridesFilesButNotArguments() throws IOException {
    List<String> folders = List.of("application", "shop", "application,eu", "shop,dev", "shop,eu");
    for (int i = 0; i < folders.size(); i++) {
      for (int level = i; level < folders.size(); level++) {
        kv.put("config/" + folders.get(i) + "/level" + level, folders.get(i));
      }
    }
    kv.put("config/shop,prod/level0", "inactive profile");
    kv.put("config/shop-stock/level0", "another application");
    kv.put("config/shop/argument", "key");
    kv.put("config/application/cart/max-items", "2");
    kv.put("config/shop/cart/maxItems", "3");
    Files.writeString(directory.resolve("application-dev.properties"), "level0=file\nlocal=file");
    try (var shop = start("spring.profiles.active=dev,eu", "argument=argument")) {
      for (int level = 0; level < folders.size(); level++) {
        assertEquals(folders.get(level), property(shop, "level" + level));
      }
      assertEquals("file", property(shop, "local"));
      assertEquals("argument", property(shop, "argument"));
      assertEquals(3, shop.getBean(Cart.class).getMaxItems());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          consul-kv.config.format=properties          | config/shop/data       | banner=é
          spring.cloud.consul.config.format=FILES     | config/shop-dev.yml    | banner: é
          spring.cloud.consul.config.prefixes=a,other | other/shop,dev/banner  | é
          spring.config.import=consul-kv:/other/a;/b  | other/a/banner         | é
          """)
  void readsOtherLayouts(String setting, String key, String value) {
    kv.put(key, value);
    try (var shop = start(setting, "spring.profiles.active=dev")) {
      assertEquals("é", shop.getBean(Banner.class).text());
    }
  }

  @Test
  void mergesYamlLikeFilesAndKeepsItIfItCannotBeParsed() throws InterruptedException {
    kv.put("config/application/data", "colors: [red, green, blue]\ncart.max-items: 5");
    kv.put(
        "config/shop/data",
        """
        colors: [black]
        ---
        spring.config.activate.on-profile: dev
        banner: dev
        ---
        spring.config.activate.on-profile: '!dev'
        banner: other
        """);
    try (var shop = start("consul-kv.config.format=yaml", "spring.profiles.active=dev")) {
      Binder binder = Binder.get(shop.getEnvironment());
      assertEquals(List.of("black"), binder.bind("colors", Bindable.listOf(String.class)).get());
      assertEquals(5, shop.getBean(Cart.class).getMaxItems());

      for (String invalid : List.of("banner: [secret", "secret")) {
        kv.put("config/shop/data", invalid);
        assertFalse(awaitLog("the key config/shop/data is not").contains("secret"));
        assertEquals("dev", shop.getBean(Banner.class).text());
      }
      assertEquals(List.of(), List.copyOf(refreshes));
    }
    var refused = assertThrows(RuntimeException.class, () -> start("consul-kv.config.format=yaml"));
    assertContains("config/shop/data", refused.getMessage());
  }

  @Test
  void aTransactionOverSeveralFoldersIsOneRefresh() throws InterruptedException {
    kv.put("config/shop/old", "0");
    try (var shop = start("spring.profiles.active=dev")) {
      for (int round = 2; round < 12; round++) {
        kv.put("config/shop-stock/banner", "of another application " + round);
        kv.transaction(
            put("config/application/cart/max-items", "" + round),
            put("config/shop/banner", "sale " + round),
            put("config/shop,dev/round", "" + round));
        awaitLog("configuration refreshed");
        assertEquals(Set.of("cart.max-items", "banner", "round"), refreshes.poll());
        assertEquals(round, shop.getBean(Cart.class).getMaxItems());
        assertEquals("sale " + round, shop.getBean(Banner.class).text());
      }
      kv.delete("config/shop/old");
      awaitLog("configuration refreshed");
      assertEquals(List.of(Set.of("old")), List.copyOf(refreshes));
      assertNull(shop.getEnvironment().getProperty("old"));
    }
  }

  @Test
  void noBeanSeesAChangeWithAValueThatDoesNotBindOrValidate() throws InterruptedException {
    kv.put("config/shop/cart/max-items", "5");
    Map<List<String>, String> reasons =
        Map.of(
            List.of("cart/max-items", "secret"), "cannot bind cart.max-items to int",
            List.of("cart/max-items", "0"), "cart.maxItems: must be positive",
            List.of("pool/size", "101"), "cannot bind pool",
            List.of("repeat", "secret"), "${repeat:1} is missing or not a valid int",
            List.of("banner", "${missing}"), "${banner:none} is missing");
    try (var shop = start()) {
      for (var reason : reasons.entrySet()) {
        String key = "config/shop/" + reason.getKey().get(0);
        kv.transaction(put(key, reason.getKey().get(1)), put("config/application/valid", "new"));
        assertFalse(awaitLog(reason.getValue()).contains("secret"));
        assertNull(shop.getEnvironment().getProperty("valid"));
        assertEquals(List.of(), List.copyOf(refreshes));

        shop.getBean(ContextRefresher.class).refresh(); // as /actuator/refresh does
        refreshes.clear();
        assertNull(shop.getEnvironment().getProperty("valid"));
        assertEquals(5, shop.getBean(Cart.class).getMaxItems());
        assertEquals("none", shop.getBean(Banner.class).text());
        kv.transaction(
            delete(key),
            delete("config/application/valid"),
            put("config/shop/cart/max-items", "5"));
      }
      kv.put("config/shop/cart/max-items", "6");
      awaitLog("configuration refreshed");
      assertEquals(6, shop.getBean(Cart.class).getMaxItems());
    }
  }

  @Test
  void revertsAChangeWithWhichABeanCannotStart() throws InterruptedException {
    kv.transaction(put("config/shop/cart/max-items", "5"), put("config/shop/banner", "sale"));
    try (var shop = start()) {
      kv.transaction(put("config/shop/cart/max-items", "6"), put("config/shop/banner", "explode"));
      awaitLog("cannot create the bean scopedTarget.banner");
      assertEquals(5, shop.getBean(Cart.class).getMaxItems());
      assertEquals("sale", shop.getBean(Banner.class).text());
    }
  }

  @Test
  void startsFromTheLastGoodStateInAnOutageAndCatchesUp() throws InterruptedException {
    String state = "consul-kv.state-directory=" + directory.resolve("state");
    try (var shop = start(state)) {
      kv.put("config/shop/cart/max-items", "5");
      awaitLog("configuration refreshed");
      kv.put("config/shop/cart/max-items", "0");
      awaitLog("must be positive");

      consul.stop(0);
      awaitLog("keeping the last good configuration");
      assertReady(shop, 5);
    }
    try (var saved = start(state);
        var optional = start("spring.config.import=optional:consul-kv:")) {
      assertReady(saved, 5);
      assertReady(optional, 1);

      consul.restart(0);
      consul.leader();
      kv.put("config/shop/cart/max-items", "6");
      awaitLog("configuration refreshed");
      awaitLog("configuration refreshed");
      assertReady(saved, 6);
      assertReady(optional, 6);
    }
  }

  @Test
  void keepsItsKeysWhileItsTokenMayNotReadThem() throws Exception {
    kv.put("config/shop/cart/max-items", "5");
    try (var shop = start()) {
      // Also if the permission is lost before the watch has read anything.
      Lifecycle watch = shop.getBean("consulKvConfigRefresher", Lifecycle.class);
      watch.stop();
      useNewToken(SERVICES);
      watch.start();
      kv.put("config/shop/cart/max-items", "6");
      assertContains("config/shop/", awaitLog("may no longer read"));
      int kept = shop.getBean(Cart.class).getMaxItems();
      assertEquals(5, kept);

      useNewToken(KEYS);
      awaitLog("configuration refreshed");
      assertReady(shop, 6);
    }
  }

  @ParameterizedTest
  @CsvSource({
    NO_AGENT + ", consul-kv.state-directory",
    "spring.config.import=consul-kv:localhost:8500, consul-kv.addresses",
    "consul-kv.config.format=xml, consul-kv.config.format"
  })
  void aStartThatFailsNamesTheSetting(String setting, String advice) {
    assertContains(advice, assertThrows(RuntimeException.class, () -> start(setting)).getMessage());
  }

  @Test
  void aFirstStartInAnOutageSaysThatNothingIsSaved() {
    String state = "consul-kv.state-directory=" + directory.resolve("empty");
    var failure = assertThrows(RuntimeException.class, () -> start(NO_AGENT, state));
    assertContains("has no usable copy", failure.getMessage());
  }

  @ParameterizedTest
  @CsvSource({"consul-kv.enabled=false", "spring.cloud.consul.config.fail-fast=false"})
  void needsNoAgentIfThePropertiesSaySo(String setting) {
    try (var shop = start(NO_AGENT, setting)) {
      assertReady(shop, 1);
    }
  }

  @Test
  void doesNotWatchIfThatIsSwitchedOff() {
    kv.put("config/shop/cart/max-items", "5");
    try (var shop = start("consul-kv.config.watch.enabled=false")) {
      kv.put("config/shop/cart/max-items", "6");
      assertEquals(Set.of("cart.max-items"), shop.getBean(ContextRefresher.class).refresh());
      assertReady(shop, 6);
      assertFalse(shop.getBean("consulKvConfigRefresher", Lifecycle.class).isRunning());
    }
  }
}
