package org.consulkv.spring.portable;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.consulkv.client.KvOperation.delete;
import static org.consulkv.client.KvOperation.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.Kv;
import org.consulkv.junit.ConsulTest;
import org.consulkv.junit.TestConsul;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.validation.Errors;
import org.springframework.validation.Validator;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/// Runs applications that import `consul-kv:`. Their token may read only their own folders.
@ConsulTest(
    token = "root",
    config =
        "acl { enabled = true default_policy = \"deny\" tokens { initial_management = \"root\" } }")
public abstract class ConfigImportScenarios {
  private static final Logger LOG = Logger.getLogger("org.consulkv.spring");
  private static final String SERVICES =
      "service_prefix \"\" { policy = \"write\" } node_prefix \"\" { policy = \"read\" }";
  private static final String KEYS =
      " key_prefix \"config/application\" { policy = \"read\" }"
          + " key_prefix \"config/shop\" { policy = \"read\" }"
          + " key_prefix \"other/\" { policy = \"read\" }";
  private static final String NO_AGENT = "consul-kv.addresses=http://127.0.0.1:9";

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private final BlockingQueue<Set<String>> refreshes = new LinkedBlockingQueue<>();
  private final Handler handler =
      new Handler() {
        @Override
        public void publish(LogRecord record) {
          log.add(record.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
      };

  private TestConsul consul;
  private Kv kv;
  private Path directory;

  /// Mutable, and annotated on its `@Bean` method.
  public static class Cart implements Validator {
    private volatile int maxItems = 1;

    public int getMaxItems() {
      return maxItems;
    }

    public void setMaxItems(int maxItems) {
      this.maxItems = maxItems;
    }

    @Override
    public boolean supports(Class<?> type) {
      return type == Cart.class;
    }

    @Override
    public void validate(Object target, Errors errors) {
      if (((Cart) target).maxItems < 1) {
        errors.rejectValue("maxItems", "min", "must be positive");
      }
    }
  }

  /// Immutable, so only the next start would notice an invalid value.
  @ConfigurationProperties("pool")
  public record Pool(@DefaultValue("1") int size) {
    public Pool {
      if (size > 100) {
        throw new IllegalArgumentException("too large");
      }
    }
  }

  public static class Banner implements InitializingBean {
    private final String text;

    Banner(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }

    @Override
    public void afterPropertiesSet() {
      if (text.startsWith("explode")) {
        throw new IllegalStateException("no such banner");
      }
    }
  }

  @EnableAutoConfiguration
  @EnableConfigurationProperties(Pool.class)
  @RestController
  static class Shop {
    private final Environment environment;

    Shop(Environment environment) {
      this.environment = environment;
    }

    @GetMapping("/")
    String greeting() {
      return environment.getRequiredProperty("greeting");
    }

    @Bean
    @ConfigurationProperties("cart")
    Cart cart() {
      return new Cart();
    }

    @Bean
    @RefreshScope
    Banner banner(@Value("${banner:none}") String text, @Value("${repeat:1}") int times) {
      return new Banner(text.repeat(times));
    }

    @Bean
    @LoadBalanced
    RestClient.Builder services() {
      return RestClient.builder();
    }
  }

  @BeforeEach
  void prepare(TestConsul consul, @TempDir Path directory) throws IOException {
    this.consul = consul;
    this.directory = directory;
    kv = consul.client().kv();
    useNewToken(SERVICES + KEYS);
    LOG.addHandler(handler);
  }

  @AfterEach
  void removeHandler() {
    LOG.removeHandler(handler);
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
    List<String> folders = List.of("application", "application,eu", "shop", "shop,dev", "shop,eu");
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

  private void useNewToken(String rules) throws IOException {
    String id = UUID.randomUUID().toString();
    String policy =
        "{\"Name\": \"%s\", \"Rules\": \"%s\"}".formatted(id, rules.replace("\"", "\\\""));
    String token = "{\"SecretID\": \"%s\", \"Policies\": [{\"Name\": \"%s\"}]}".formatted(id, id);
    ConsulClient client = consul.client();
    client.request("PUT", "/v1/acl/policy", policy);
    client.request("PUT", "/v1/acl/token", token);
    Files.writeString(directory.resolve("token"), id);
  }

  /// Returns the next message of the starter that contains the text.
  protected String awaitLog(String text) throws InterruptedException {
    List<String> skipped = new ArrayList<>();
    while (true) {
      String message =
          requireNonNull(log.poll(60, SECONDS), () -> "no message " + text + " among " + skipped);
      if (message.contains(text)) {
        return message;
      }
      skipped.add(message);
    }
  }

  private static void assertContains(String part, @Nullable String text) {
    assertTrue(String.valueOf(text).contains(part), text);
  }

  private static void assertReady(ConfigurableApplicationContext shop, int maxItems) {
    assertEquals(maxItems, shop.getBean(Cart.class).getMaxItems());
    assertEquals(
        ReadinessState.ACCEPTING_TRAFFIC,
        shop.getBean(ApplicationAvailability.class).getReadinessState());
  }

  private static String property(ConfigurableApplicationContext shop, String name) {
    return shop.getEnvironment().getRequiredProperty(name);
  }

  /// The import is in a file, as it is in most applications, unless the arguments have one.
  protected ConfigurableApplicationContext start(String... properties) {
    List<String> arguments = Stream.of(properties).map(it -> "--" + it).toList();
    boolean hasImport = arguments.stream().anyMatch(it -> it.contains("spring.config.import"));
    try {
      Files.writeString(
          directory.resolve("application.properties"),
          "spring.application.name=shop\n" + (hasImport ? "" : "spring.config.import=consul-kv:"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var application = new SpringApplication(Shop.class);
    application.setDefaultProperties(
        Map.of(
            "spring.config.additional-location", "file:" + directory + "/",
            "spring.main.web-application-type", "none",
            "spring.main.banner-mode", "off",
            "logging.level.org.consulkv.spring", "info",
            "server.address", "127.0.0.1",
            "consul-kv.addresses", consul.address().toString(),
            "consul-kv.token-file", directory.resolve("token").toString(),
            "consul-kv.registration.drain", "0s"));
    application.addListeners(
        (ApplicationListener<ApplicationEvent>)
            event -> {
              if (event instanceof EnvironmentChangeEvent change) {
                refreshes.add(change.getKeys());
              }
            });
    return application.run(arguments.toArray(String[]::new));
  }
}
