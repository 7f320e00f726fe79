package org.consulkv.config.definition;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.IntStream;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.net.AddressFormat;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.ProxyBuilder;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// The sidecar proxy that a service requests with `connect.sidecar_service`. It is a service of its
/// own that is registered and deregistered together with its parent. What its definition leaves out
/// follows from the parent; the agent assigns a port if none is set.
///
/// An existing sidecar keeps its port through updates, reloads and restarts, because its proxy
/// would otherwise have to be restarted.
///
/// @param service as defined by the user
/// @param token empty to use the parent's token
/// @param checks as defined by the user; the default checks are used if there are none
/// @param fieldError an error in a field that this record cannot represent, such as an invalid
///   status
public record Sidecar(
    Service service, String token, List<CheckDefinition> checks, Optional<String> fieldError) {
  private static final String SUFFIX = "-sidecar-proxy";
  private static final String LOOPBACK = "127.0.0.1";
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

  public Sidecar {
    checks = List.copyOf(checks);
  }

  /// Returns the id of a service's sidecar.
  public static String idFor(String serviceId) {
    return serviceId + SUFFIX;
  }

  /// Whether the agent has to assign a port.
  public boolean needsPort() {
    return service.port() == 0 && service.socketPath().isEmpty();
  }

  /// Returns the complete definition of the sidecar.
  ///
  /// @param parent the service that it belongs to
  /// @param port the port that it listens on
  public ServiceDefinition toDefinition(ServiceDefinition parent, int port) {
    Service parentService = parent.service();
    boolean inheritsAddress = service.address().isEmpty() && service.socketPath().isEmpty();
    Service completed =
        service.toBuilder()
            .id(idFor(parentService.id()))
            .name(service.name().isEmpty() ? parentService.name() + SUFFIX : service.name())
            .kind(Service.PROXY)
            .tags(isEmpty(service.tags()) ? parentService.tags() : service.tags())
            .meta(isEmpty(service.meta()) ? parentService.meta() : service.meta())
            .address(inheritsAddress ? parentService.address() : service.address())
            .locality(
                service.locality().equals(Locality.NONE)
                    ? parentService.locality()
                    : service.locality())
            .port(port)
            .mesh(new MeshSettings(service.mesh().connectNative(), proxy(parentService)))
            .build();
    return ServiceDefinition.completed(
        completed,
        token.isEmpty() ? parent.token() : token,
        checks.isEmpty() ? defaultChecks(completed, parentService.id()) : checks,
        Optional.empty(),
        fieldError);
  }

  private static boolean isEmpty(@Nullable List<String> tags) {
    return tags == null || tags.isEmpty();
  }

  private static boolean isEmpty(@Nullable Map<String, String> meta) {
    return meta == null || meta.isEmpty();
  }

  private Proxy proxy(Service parentService) {
    Proxy proxy = service.mesh().proxy();
    ProxyBuilder completed = proxy.toBuilder();
    if (proxy.destinationServiceName().isEmpty()) {
      completed.destinationServiceName(parentService.name());
    }
    if (proxy.destinationServiceId().isEmpty()) {
      completed.destinationServiceId(parentService.id());
    }
    boolean hasLocalAddress =
        !proxy.localServiceAddress().isEmpty()
            || proxy.localServicePort() != 0
            || !proxy.localServiceSocketPath().isEmpty();
    if (!hasLocalAddress && !parentService.socketPath().isEmpty()) {
      completed.localServiceSocketPath(parentService.socketPath());
    } else if (proxy.localServiceSocketPath().isEmpty()) {
      completed
          .localServiceAddress(
              proxy.localServiceAddress().isEmpty() ? LOOPBACK : proxy.localServiceAddress())
          .localServicePort(
              proxy.localServicePort() == 0 ? parentService.port() : proxy.localServicePort());
    }
    return completed.build();
  }

  /// Checks whether the sidecar accepts connections, and whether its parent is healthy.
  private static List<CheckDefinition> defaultChecks(Service sidecar, String parentId) {
    CheckDefinition alias =
        CheckDefinition.ofAlias("Connect Sidecar Aliasing " + parentId, parentId);
    if (sidecar.port() == 0) {
      return List.of(alias);
    }
    String address = sidecar.address().isEmpty() ? LOOPBACK : sidecar.address();
    CheckDefinition listening =
        CheckDefinition.ofTcp(
            "Connect Sidecar Listening",
            AddressFormat.hostPort(address, sidecar.port()),
            CHECK_INTERVAL);
    return List.of(listening, alias);
  }

  /// `ports.sidecar_min_port` to `ports.sidecar_max_port`: the range for sidecars that do not set a
  /// port. No ports are assigned if the minimum is 0.
  public record SidecarPorts(int min, int max) {
    public static final SidecarPorts DEFAULT = new SidecarPorts(21_000, 21_255);

    /// Returns the lowest port that is not used.
    public OptionalInt free(Set<Integer> used) {
      return min <= 0
          ? OptionalInt.empty()
          : IntStream.rangeClosed(min, max).filter(port -> !used.contains(port)).findFirst();
    }

    public boolean contains(int port) {
      return min > 0 && port >= min && port <= max;
    }
  }
}
