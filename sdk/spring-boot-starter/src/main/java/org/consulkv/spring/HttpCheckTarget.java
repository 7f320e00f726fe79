package org.consulkv.spring;

import java.net.InetAddress;
import java.net.URI;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.client.ServiceInstance;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/// Finds the URL of the HTTP check. With `management.server.port`, the paths of Actuator are on
/// that server, and all others on the application's.
final class HttpCheckTarget {
  private HttpCheckTarget() {}

  /// Returns the path of the health endpoint, given a lookup of properties.
  static String healthPath(Function<String, Optional<String>> properties) {
    String root =
        hasManagementServer(properties)
            ? ""
            : path(properties, "server.servlet.context-path", "")
                + path(properties, "spring.mvc.servlet.path", "")
                + path(properties, "spring.webflux.base-path", "");
    return root
        + endpointsPath(properties)
        + path(properties, "management.endpoints.web.path-mapping.health", "health");
  }

  /// Returns the URL for a registered instance; empty without a check. The servers must be running.
  static Optional<URI> url(
      ConsulKvProperties.HttpCheck check, ServiceInstance instance, Environment environment) {
    String path = check.path();
    if (path == null) {
      return Optional.ofNullable(check.url());
    }
    Binder binder = Binder.get(environment);
    Function<String, Optional<String>> properties =
        name -> Optional.ofNullable(binder.bind(name, String.class).orElse(null));
    boolean isSecure = Boolean.parseBoolean(instance.meta().get("secure"));
    // Without a host, the instance is on the machine of its agent.
    String host = instance.host().isEmpty() ? "localhost" : instance.host();
    int port = instance.port();

    String base = path(properties, "management.server.base-path", "");
    String endpoints = endpointsPath(properties);
    boolean hasBase = isBelow(path, base + endpoints);
    Optional<String> managementPort = properties.apply("local.management.port");
    if (hasManagementServer(properties)
        && managementPort.isPresent()
        && (hasBase || isBelow(path, endpoints))) {
      path = hasBase ? path : base + path;
      port = Integer.parseInt(managementPort.get());
      isSecure = LocalInstance.usesTls(binder, "management.server.ssl").orElse(isSecure);
      host =
          LocalInstance.boundAddress(binder, "management.server.address")
              .map(InetAddress::getHostAddress)
              .orElse(host);
    }
    return Optional.of(
        ServiceInstance.of(instance.name(), host, Objects.requireNonNullElse(check.port(), port))
            .uri(isSecure ? "https" : "http")
            .resolve(path));
  }

  private static boolean hasManagementServer(Function<String, Optional<String>> properties) {
    String main = properties.apply("server.port").orElse("8080");
    return properties
        .apply("management.server.port")
        .filter(port -> port.equals("0") || !(port.isBlank() || port.equals(main)))
        .isPresent();
  }

  private static String endpointsPath(Function<String, Optional<String>> properties) {
    return path(properties, "management.endpoints.web.base-path", "actuator");
  }

  /// Returns a path with a leading slash and no trailing one; empty for the root.
  private static String path(
      Function<String, Optional<String>> properties, String name, String fallback) {
    return ("/" + properties.apply(name).orElse(fallback))
        .replaceAll("/+", "/")
        .replaceAll("/$", "");
  }

  private static boolean isBelow(String path, String folder) {
    return (path + "/").startsWith(folder + "/");
  }
}
