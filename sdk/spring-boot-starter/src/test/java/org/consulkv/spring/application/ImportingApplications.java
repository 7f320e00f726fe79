package org.consulkv.spring.application;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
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
public abstract class ImportingApplications {
  private static final Logger LOG = Logger.getLogger("org.consulkv.spring");
  protected static final String SERVICES =
      "service_prefix \"\" { policy = \"write\" } node_prefix \"\" { policy = \"read\" }";
  protected static final String KEYS =
      " key_prefix \"config/application\" { policy = \"read\" }"
          + " key_prefix \"config/shop\" { policy = \"read\" }"
          + " key_prefix \"other/\" { policy = \"read\" }";
  protected static final String NO_AGENT = "consul-kv.addresses=http://127.0.0.1:9";

  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  protected final BlockingQueue<Set<String>> refreshes = new LinkedBlockingQueue<>();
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

  protected TestConsul consul;
  protected Kv kv;
  protected Path directory;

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

  protected void useNewToken(String rules) throws IOException {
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

  protected static void assertContains(String part, @Nullable String text) {
    assertTrue(String.valueOf(text).contains(part), text);
  }

  protected static void assertReady(ConfigurableApplicationContext shop, int maxItems) {
    assertEquals(maxItems, shop.getBean(Cart.class).getMaxItems());
    assertEquals(
        ReadinessState.ACCEPTING_TRAFFIC,
        shop.getBean(ApplicationAvailability.class).getReadinessState());
  }

  protected static String property(ConfigurableApplicationContext shop, String name) {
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
