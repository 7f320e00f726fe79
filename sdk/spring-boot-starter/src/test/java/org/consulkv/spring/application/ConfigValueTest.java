package org.consulkv.spring.application;

import static org.consulkv.client.KvOperation.delete;
import static org.consulkv.client.KvOperation.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.security.crypto.encrypt.TextEncryptor;

/// The values that an application gets from several folders and documents.
@ProcessTier
class ConfigValueTest extends ImportingApplications {
  private static final String PROD = "spring.profiles.active=prod";

  @ParameterizedTest
  @ValueSource(strings = {"hosts/%d", "hosts[%d]", "hosts.%d"})
  void aListReplacesThatOfAnotherFolder(String element) throws InterruptedException {
    for (int i = 0; i < 3; i++) {
      kv.put("config/shop/" + element.formatted(i), "shared" + i);
    }
    kv.put("config/shop,prod/" + element.formatted(0), "x");
    try (var shop = start(PROD)) {
      assertEquals(List.of("x"), hosts(shop));

      kv.delete("config/shop,prod/" + element.formatted(0));
      awaitLog("configuration refreshed");
      assertEquals(List.of("shared0", "shared1", "shared2"), hosts(shop));
    }
  }

  @Test
  void aMapWithNumericKeysHasTheEntriesOfAllFoldersAndDocuments() {
    kv.put("config/application/data", "codes: {404: a}");
    kv.put("config/shop/data", "codes: {500: b}\n---\ncodes: {503: c}");
    try (var shop = start("consul-kv.config.format=yaml")) {
      assertEquals(
          Map.of(404, "a", 500, "b", 503, "c"),
          Binder.get(shop.getEnvironment())
              .bind("codes", Bindable.mapOf(Integer.class, String.class))
              .get());
    }
  }

  @Test
  void ordersFoldersAsSpringCloudConsulDoes() {
    kv.put("config/application,prod/color", "of the profile");
    kv.put("config/shop/color", "of the application");
    try (var inFile = start(PROD);
        var asArgument = start(PROD, "spring.config.import=consul-kv:")) {
      assertEquals("of the profile", property(inFile, "color"));
      assertEquals("of the application", property(asArgument, "color"));
    }
  }

  @Test
  void anEmptyKeySetsNothing() {
    kv.put("config/application/color", "red");
    kv.put("config/shop/color", "");
    try (var shop = start()) {
      assertEquals("red", property(shop, "color"));
    }
  }

  @Test
  void readsFilesWithBothSeparators() {
    kv.put("config/shop,prod.yml", "comma: 1\nboth: comma");
    kv.put("config/shop-prod.yml", "dash: 2\nboth: dash");
    try (var shop = start(PROD, "consul-kv.config.format=files")) {
      assertEquals(
          "1 2 comma", shop.getEnvironment().resolvePlaceholders("${comma} ${dash} ${both}"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "properties, #---, spring.config.activate.on-profile=%s",
    "properties, !---, spring.profiles=%s",
    "yaml, ---, 'spring.profiles: %s'",
    "yaml, ---, 'spring.config.activate.on-profile: ${missing:%s}'",
    "yaml, ---, 'spring: {profiles: [%s, other]}'",
    "yaml, ---, 'spring.config.activate.on-profile: [other, %s]'"
  })
  void appliesOnlyActiveDocumentsAtTheStartAndInAPush(
      String format, String separator, String condition) throws InterruptedException {
    String text =
        String.join(
            "\n",
            "color: plain\nsize: 1",
            separator,
            condition.formatted("prod"),
            "color: 赤",
            separator,
            condition.formatted("test"),
            "color: test\nsize: 0");
    kv.put("config/shop/data", text);
    try (var shop = start("consul-kv.config.format=" + format, PROD)) {
      assertEquals("赤 1", shop.getEnvironment().resolvePlaceholders("${color} ${size}"));

      kv.put("config/shop/data", text.replace("size: 1", "size: 2").replace("prod", "dev"));
      awaitLog("configuration refreshed");
      assertEquals("plain 2", shop.getEnvironment().resolvePlaceholders("${color} ${size}"));
    }
  }

  /// These are the keys that `consul kv sync -expand` writes for a document with a condition.
  @ParameterizedTest
  @ValueSource(
      strings = {"spring.profiles", "spring/profiles/0", "spring/config/activate/on-profile"})
  void aKeyWithAConditionAppliesToItsFolder(String condition) {
    kv.transaction(
        put("config/application/color", "plain"),
        put("config/shop,prod/" + condition, "prod"),
        put("config/shop,prod/size", "9"),
        put("config/shop/" + condition, "test"),
        put("config/shop/color", "test"));
    try (var shop = start(PROD)) {
      assertEquals("plain 9", shop.getEnvironment().resolvePlaceholders("${color} ${size}"));
    }
  }

  @Test
  void decryptsAChangedValueAndRefusesOneThatItCannotDecrypt() throws InterruptedException {
    TextEncryptor encryptor = new EncryptorFactory().create("key");
    kv.put("config/shop/banner", "{cipher}" + encryptor.encrypt("old"));
    try (var shop = start("encrypt.key=key")) {
      kv.transaction(
          put("config/shop/banner", "{cipher}" + encryptor.encrypt("new")),
          put("config/shop/cart/max-items", "{cipher}" + encryptor.encrypt("7")));
      awaitLog("configuration refreshed");
      assertEquals("new", shop.getBean(Banner.class).text());
      assertReady(shop, 7);

      kv.put("config/shop/banner", "{cipher}00");
      awaitLog("cannot decrypt");
      assertEquals("new", property(shop, "banner"));

      kv.put("config/shop/banner", "plain");
      awaitLog("configuration refreshed");
      assertEquals("plain", shop.getBean(Banner.class).text());
    }
  }

  /// Each transaction moves `moving` to the other folder, and raises a counter in both.
  @Test
  void aLookupNeverSeesPartOfATransaction() throws Exception {
    List<String> folders = List.of("config/application/", "config/shop/");
    kv.transaction(
        put(folders.get(0) + "low", "0"),
        put(folders.get(1) + "high", "0"),
        put(folders.get(0) + "moving", "here"));
    try (var shop = start()) {
      var running = new AtomicBoolean(true);
      CompletableFuture<Void> reader =
          CompletableFuture.runAsync(
              () -> {
                for (int last = 0; running.get(); ) {
                  assertEquals("here", property(shop, "moving"));
                  for (String counter : List.of("low", "high")) {
                    int next = Integer.parseInt(property(shop, counter));
                    assertTrue(next >= last, counter + " is older than the other counter");
                    last = next;
                  }
                }
              },
              task -> new Thread(task).start());
      try {
        for (int round = 1; round <= 10; round++) {
          kv.transaction(
              put(folders.get(0) + "low", "" + round),
              put(folders.get(1) + "high", "" + round),
              put(folders.get(round % 2) + "moving", "here"),
              delete(folders.get(1 - round % 2) + "moving"));
          awaitLog("configuration refreshed");
        }
      } finally {
        running.set(false);
      }
      reader.get();
    }
  }

  private static List<String> hosts(ConfigurableApplicationContext shop) {
    return Binder.get(shop.getEnvironment()).bind("hosts", Bindable.listOf(String.class)).get();
  }
}
