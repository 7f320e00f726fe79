package org.consulkv.spring;

import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.consulkv.client.ServiceInstance;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/// Describes this application as it is registered. Until the web server has started, the port is
/// the configured one, which may be 0. Metadata that beans add before then is registered too.
///
/// Threading: thread-safe; only the metadata is mutable, and it is a concurrent map.
final class LocalInstance implements Registration {
  private final ConsulKvProperties.Instance settings;
  private final Environment environment;
  private final String name;
  private final Supplier<String> host;
  private final Map<String, String> metadata;

  LocalInstance(ConsulKvProperties.Instance settings, ApplicationContext context) {
    this.settings = settings;
    environment = context.getEnvironment();
    name = Objects.requireNonNullElseGet(settings.name(), () -> normalize(applicationName()));
    host =
        SingletonSupplier.of(
            () -> Objects.requireNonNullElseGet(settings.host(), () -> machineAddress(context)));
    // The names that Spring Cloud Consul and Spring's load balancer use.
    metadata = new ConcurrentHashMap<>(settings.metadata());
    Optional.ofNullable(environment.getProperty("spring.cloud.loadbalancer.zone"))
        .ifPresent(zone -> metadata.putIfAbsent("zone", zone));
    usesTls(Binder.get(environment), "server.ssl")
        .ifPresent(secure -> metadata.putIfAbsent("secure", secure.toString()));
  }

  /// Replaces each run of other characters than letters and digits with a hyphen, as Spring Cloud
  /// Consul does. A name that it refuses has no callers to keep, and stays as it is.
  static String normalize(String name) {
    boolean isAccepted = name.matches("(?s)\\p{L}(.*[\\p{L}\\p{Nd}])?");
    return isAccepted ? name.replaceAll("[^\\p{L}\\p{Nd}]+", "-") : name;
  }

  /// Returns whether a server has TLS; empty if it has no such properties.
  static Optional<Boolean> usesTls(Binder binder, String prefix) {
    return binder.bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound()
        ? Optional.of(binder.bind(prefix + ".enabled", Boolean.class).orElseGet(() -> true))
        : Optional.empty();
  }

  /// Returns the address of a server that listens on only one.
  static Optional<InetAddress> boundAddress(Binder binder, String property) {
    return Optional.ofNullable(binder.bind(property, InetAddress.class).orElse(null))
        .filter(address -> !address.isAnyLocalAddress());
  }

  String applicationName() {
    return environment.getProperty("spring.application.name", "");
  }

  /// Returns the port for callers; empty while no web server runs and none is set.
  Optional<Integer> knownPort() {
    return Optional.ofNullable(settings.port())
        .or(() -> Optional.ofNullable(environment.getProperty("local.server.port", Integer.class)));
  }

  /// Returns the definition to register. The name must not be empty.
  ServiceInstance definition() {
    ServiceInstance instance =
        ServiceInstance.of(getServiceId(), getHost(), getPort())
            .withTags(settings.tags().toArray(String[]::new))
            .withMeta(metadata)
            .withWeight(settings.weight())
            .withLocality(settings.region(), settings.zone());
    return settings.id() == null ? instance : instance.withId(settings.id());
  }

  boolean hasName() {
    return !name.isBlank();
  }

  @Override
  public String getServiceId() {
    return hasName() ? name : "application";
  }

  @Override
  public String getInstanceId() {
    return definition().id();
  }

  /// Returns an empty host if callers use the address of the agent.
  @Override
  public String getHost() {
    return host.get();
  }

  @Override
  public int getPort() {
    return knownPort()
        .orElseGet(() -> Math.max(0, environment.getProperty("server.port", Integer.class, 8080)));
  }

  @Override
  public boolean isSecure() {
    return Boolean.parseBoolean(metadata.get("secure"));
  }

  @Override
  public String getScheme() {
    return isSecure() ? "https" : "http";
  }

  @Override
  public URI getUri() {
    String address = getHost().isEmpty() ? "localhost" : getHost();
    return URI.create(
        getScheme()
            + "://"
            + (address.contains(":") ? "[" + address + "]" : address)
            + ":"
            + getPort());
  }

  @Override
  public Map<String, String> getMetadata() {
    return metadata;
  }

  /// Returns the address of this machine; empty for that of the agent.
  private static String machineAddress(ApplicationContext context) {
    return boundAddress(Binder.get(context.getEnvironment()), "server.address")
        .or(() ->
            context.getBeanProvider(InetUtils.class).stream()
                .findFirst()
                .map(InetUtils::findFirstNonLoopbackAddress))
        .map(InetAddress::getHostAddress)
        .orElse("");
  }
}
