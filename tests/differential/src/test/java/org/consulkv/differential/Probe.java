package org.consulkv.differential;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ReflectionUtils;

/// The application under test. It knows neither library. It has a web server if its arguments have
/// `server.port`.
///
/// Threading: confined to the thread of the tests.
public final class Probe implements Function<String, Map<String, String>>, AutoCloseable {
  /// The service whose instances it looks up.
  static final String CALLED_SERVICE = "stock";

  enum Report {
    /// The `@ConfigurationProperties` bean and a `@Value`, as bound at the start.
    BEANS,
    /// The present values of the `Environment`, one by one and through a `Binder`.
    ENVIRONMENT,
    /// The keys of the bound map `labels`, in the order of iteration.
    MAP_ORDER,
    /// The ports of the web servers.
    PORTS,
    /// The instances that the discovery client and the load balancer return.
    INSTANCES
  }

  @ConfigurationProperties("probe")
  record Settings(
      @Nullable String color,
      @Nullable String text,
      @Nullable String greeting,
      @Nullable Integer maxItems,
      @Nullable Boolean darkMode,
      @Nullable Duration readTimeout,
      @Nullable List<String> hosts,
      @Nullable List<Route> routes,
      @Nullable Map<Integer, String> codes,
      @Nullable Map<String, String> labels,
      @Nullable Map<String, Map<String, String>> tenants) {}

  record Route(@Nullable String path, @Nullable Integer weight) {}

  record Injected(String color, String maxItems) {}

  @EnableConfigurationProperties(Settings.class)
  static class Beans {
    @Bean
    Injected injected(
        @Value("${probe.color:unset}") String color,
        @Value("${probe.max-items:unset}") String maxItems) {
      return new Injected(color, maxItems);
    }
  }

  @EnableAutoConfiguration
  static class WebApplication {}

  @Import(CloudOnly.class)
  static class PlainApplication {}

  /// Omits the auto-configuration of the web and of Actuator, which takes most of a start.
  static class CloudOnly extends AutoConfigurationImportSelector {
    @Override
    protected @Nullable AnnotationAttributes getAttributes(AnnotationMetadata metadata) {
      return super.getAttributes(AnnotationMetadata.introspect(WebApplication.class));
    }

    @Override
    protected List<String> getCandidateConfigurations(
        AnnotationMetadata metadata, @Nullable AnnotationAttributes attributes) {
      return super.getCandidateConfigurations(metadata, attributes).stream()
          .filter(name -> name.matches(".*\\.(cloud|consulkv|context|availability)\\..*"))
          .toList();
    }
  }

  /// Replaces the environment variables before any library reads them.
  private record Variables(Map<String, Object> values)
      implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
      String name = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
      event
          .getEnvironment()
          .getPropertySources()
          .replace(name, new SystemEnvironmentPropertySource(name, values));
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }
  }

  private final ConfigurableApplicationContext context;

  public Probe(Map<String, String> arguments, Map<String, String> variables)
      throws ReflectiveOperationException {
    // A JVM can have only one such factory, and each stack has its own Tomcat.
    Class.forName("org.apache.catalina.webresources.TomcatURLStreamHandlerFactory")
        .getMethod("disable")
        .invoke(null);
    boolean isWeb = arguments.containsKey("server.port");
    var application =
        new SpringApplication(Beans.class, isWeb ? WebApplication.class : PlainApplication.class);
    application.addListeners(new Variables(new HashMap<>(variables)));
    context =
        application.run(
            Stream.concat(
                    Stream.of("--spring.main.web-application-type=" + (isWeb ? "servlet" : "none")),
                    arguments.entrySet().stream().map(argument -> "--" + argument))
                .toArray(String[]::new));
  }

  /// Returns the [Report] with this name.
  @Override
  public Map<String, String> apply(String report) {
    Environment environment = context.getEnvironment();
    Map<String, String> values = new TreeMap<>();
    switch (Report.valueOf(report)) {
      case BEANS -> {
        flatten("bean", context.getBean(Settings.class), values);
        flatten("@Value", context.getBean(Injected.class), values);
      }
      case ENVIRONMENT -> {
        flatten("bound", Binder.get(environment).bindOrCreate("probe", Settings.class), values);
        propertyNames().forEach(name -> flatten(name, environment.getProperty(name), values));
        values.put("profiles", String.join(",", environment.getActiveProfiles()));
      }
      case MAP_ORDER -> {
        Map<String, String> labels = context.getBean(Settings.class).labels();
        values.put("order", String.join(",", labels == null ? Set.of() : labels.keySet()));
      }
      case PORTS -> {
        flatten("server", environment.getProperty("local.server.port"), values);
        flatten("management", environment.getProperty("local.management.port"), values);
      }
      case INSTANCES -> {
        DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
        discovery.getInstances(CALLED_SERVICE).forEach(it -> describe("discovered", it, values));
        balancedInstances().forEach(it -> describe("balanced", it, values));
      }
    }
    return values;
  }

  /// Returns the canonical names of the settings, and all spellings that any source has.
  private Stream<String> propertyNames() {
    Stream<String> canonical =
        Stream.of(Settings.class.getRecordComponents())
            .map(field -> "probe." + DataObjectPropertyName.toDashedForm(field.getName()));
    Stream<String> listed =
        context.getEnvironment().getPropertySources().stream()
            .flatMap(source ->
                source instanceof EnumerablePropertySource<?> enumerable
                    ? Stream.of(enumerable.getPropertyNames())
                    : Stream.empty());
    return Stream.concat(canonical, listed).filter(name -> name.startsWith("probe."));
  }

  private List<ServiceInstance> balancedInstances() {
    ServiceInstanceListSupplier supplier =
        context
            .getBean(LoadBalancerClientFactory.class)
            .getInstance(CALLED_SERVICE, ServiceInstanceListSupplier.class);
    return Objects.requireNonNull(
        Objects.requireNonNull(supplier).get().blockFirst(Duration.ofMinutes(1)));
  }

  private static void describe(String source, ServiceInstance instance, Map<String, String> into) {
    String name = source + " " + instance.getInstanceId();
    into.put(name, instance.getServiceId() + " " + instance.getUri());
    flatten(name + " metadata", instance.getMetadata(), into);
  }

  private static void flatten(String name, @Nullable Object value, Map<String, String> into) {
    switch (value) {
      case null -> {}
      case Map<?, ?> map -> map.forEach((key, entry) -> flatten(name + "." + key, entry, into));
      case List<?> list -> {
        into.put(name + ".size", String.valueOf(list.size()));
        for (int i = 0; i < list.size(); i++) {
          flatten(name + "[" + i + "]", list.get(i), into);
        }
      }
      case Record fields -> {
        for (RecordComponent field : fields.getClass().getRecordComponents()) {
          ReflectionUtils.makeAccessible(field.getAccessor());
          Object component = ReflectionUtils.invokeMethod(field.getAccessor(), fields);
          flatten(name + "." + field.getName(), component, into);
        }
      }
      default -> into.put(name, value.toString());
    }
  }

  @Override
  public void close() {
    context.close();
  }
}
