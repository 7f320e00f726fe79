package org.consulkv.spring;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.util.StringUtils;

/// The settings of a client. Our properties override those of Spring Cloud Consul, which override
/// the environment variables.
///
/// Threading: immutable.
final class ClientSettings {
  private final ConsulKvProperties properties;
  private final List<URI> addresses;
  private final Optional<String> token;

  private ClientSettings(
      ConsulKvProperties properties, List<URI> addresses, Optional<String> token) {
    this.properties = properties;
    this.addresses = addresses;
    this.token = token;
  }

  /// Reads the properties of Spring Cloud Consul where ours have no value.
  ///
  /// @param part `discovery` or `config`: the part of Spring Cloud Consul whose token is preferred
  static ClientSettings of(ConsulKvProperties properties, Binder binder, String part) {
    List<URI> addresses = properties.addresses();
    if (addresses.isEmpty() && springCloud(binder, "host", "port", "scheme").isPresent()) {
      String host = springCloud(binder, "host").orElse("localhost");
      String scheme = springCloud(binder, "scheme").orElse("http");
      String port = springCloud(binder, "port").orElse("8500");
      String start = host.contains("://") ? host : scheme + "://" + host;
      addresses = List.of(URI.create(start + ":" + port));
    }
    Optional<String> token =
        Optional.ofNullable(properties.token())
            .filter(StringUtils::hasText)
            .or(() -> springCloud(binder, part + ".acl-token", "token", "config.acl-token"));
    return new ClientSettings(properties, addresses, token);
  }

  boolean hasStateDirectory() {
    return properties.stateDirectory() != null;
  }

  ConsulClient.Builder builder() {
    ConsulClient.Builder builder = ConsulClient.builderFromEnvironment();
    if (!addresses.isEmpty()) {
      builder.addresses(addresses);
    }
    if (StringUtils.hasText(properties.tokenFile())) {
      builder.tokenFile(Path.of(properties.tokenFile()));
    } else {
      token.ifPresent(builder::token);
    }
    Optional.ofNullable(properties.datacenter()).ifPresent(builder::datacenter);
    Optional.ofNullable(properties.timeout()).ifPresent(builder::timeout);
    Optional.ofNullable(properties.stateDirectory())
        .map(Path::of)
        .ifPresent(builder::stateDirectory);
    return builder;
  }

  /// Returns the first of these properties of Spring Cloud Consul that has a value.
  private static Optional<String> springCloud(Binder binder, String... names) {
    return Stream.of(names)
        .map(name -> binder.bind("spring.cloud.consul." + name, String.class).orElseGet(() -> ""))
        .filter(StringUtils::hasText)
        .findFirst();
  }
}
