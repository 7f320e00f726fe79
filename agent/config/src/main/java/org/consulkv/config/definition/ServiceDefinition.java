package org.consulkv.config.definition;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// The definition of a service and its checks. Everything that the user left out has been filled
/// in.
///
/// @param service without a node; with an id, tags, and the tagged addresses that follow from its
///   address
/// @param token the ACL token for writing the service to the catalog
/// @param checks each with an id, a name and the service's id
/// @param sidecar the sidecar proxy to register together with the service
/// @param fieldError an error in a field that this record cannot represent, such as an invalid
///   status
public record ServiceDefinition(
    Service service,
    String token,
    List<CheckDefinition> checks,
    Optional<Sidecar> sidecar,
    Optional<String> fieldError) {
  /// Checks repeat the name and id of their service, so a short definition could fill the heap.
  private static final int MAX_REPEATED_CHARS = 1 << 20;

  public ServiceDefinition {
    checks = List.copyOf(checks);
  }

  /// Fills in what the user left out.
  static ServiceDefinition completed(
      Service definition,
      String token,
      List<CheckDefinition> checks,
      Optional<Sidecar> sidecar,
      Optional<String> fieldError) {
    Service service = complete(definition.withDefaultPort());
    long repeatedChars = (long) checks.size() * (service.name().length() + service.id().length());
    if (repeatedChars > MAX_REPEATED_CHARS) {
      String error =
          "Invalid Checks: they repeat the service's name and ID with more than "
              + MAX_REPEATED_CHARS
              + " characters; define fewer checks";
      return new ServiceDefinition(service, token, List.of(), sidecar, Optional.of(error));
    }
    List<CheckDefinition> named = new ArrayList<>();
    for (int i = 0; i < checks.size(); i++) {
      named.add(complete(checks.get(i), service, checks.size() > 1 ? ":" + (i + 1) : ""));
    }
    return new ServiceDefinition(service, token, named, sidecar, fieldError);
  }

  private static Service complete(Service definition) {
    return definition.toBuilder()
        .id(definition.id().isEmpty() ? definition.name() : definition.id())
        .tags(definition.tags() == null ? List.of() : definition.tags())
        .taggedAddresses(addresses(definition))
        .mesh(complete(definition.mesh()))
        .build();
  }

  /// Upstreams without a type are services.
  private static MeshSettings complete(MeshSettings definition) {
    Proxy proxy = definition.proxy();
    if (proxy.upstreams().stream().noneMatch(each -> each.destinationType().isEmpty())) {
      return definition;
    }
    List<Upstream> typed =
        proxy.upstreams().stream()
            .map(each -> each.destinationType().isEmpty() ? each.ofType("service") : each)
            .toList();
    return new MeshSettings(definition.connectNative(), proxy.toBuilder().upstreams(typed).build());
  }

  /// Adds the tagged addresses by IP version, such as `lan_ipv4`, that follow from the service's
  /// address.
  private static @Nullable Map<String, Service.Address> addresses(Service definition) {
    String version = ipVersion(definition.address());
    if (version.isEmpty()) {
      return definition.taggedAddresses();
    }
    Map<String, Service.Address> all =
        definition.taggedAddresses() == null
            ? new TreeMap<>()
            : new TreeMap<>(definition.taggedAddresses());
    Service.Address own = new Service.Address(definition.address(), definition.port());
    all.putIfAbsent("lan_" + version, own);
    all.putIfAbsent("wan_" + version, own);
    return all;
  }

  /// Returns `ipv4`, `ipv6`, or an empty string for a text that is not an IP address, such as a
  /// host name.
  private static String ipVersion(String text) {
    try {
      return text.isEmpty()
          ? ""
          : InetAddress.ofLiteral(text) instanceof Inet4Address ? "ipv4" : "ipv6";
    } catch (IllegalArgumentException _) {
      return "";
    }
  }

  private static CheckDefinition complete(CheckDefinition check, Service service, String number) {
    return check.withIdentity(
        check.id().isEmpty() ? "service:" + service.id() + number : check.id(),
        check.name().isEmpty() ? "Service '" + service.name() + "' check" : check.name(),
        service.id());
  }

  /// Returns the service with this address and its tagged forms, unless it already has one.
  Service withDefaultAddress(String address) {
    return service.address().isEmpty()
        ? complete(service.toBuilder().address(address).build())
        : service;
  }

  /// Returns this definition with a token, unless it already has one.
  public ServiceDefinition withDefaultToken(String other) {
    return token.isEmpty()
        ? new ServiceDefinition(service, other, checks, sidecar, fieldError)
        : this;
  }

  /// Returns why the definition is invalid, in Consul's wording; empty if it is valid.
  public Optional<String> fault() {
    return ServiceValidator.fault(this);
  }
}
