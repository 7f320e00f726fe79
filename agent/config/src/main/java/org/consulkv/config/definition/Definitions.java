package org.consulkv.config.definition;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.Sidecar.SidecarPorts;

/// The services and checks that the configuration defines.
///
/// @param checks checks that are defined outside of a service
/// @param sidecarPorts the ports for sidecar proxies, including those registered over the API
public record Definitions(
    List<ServiceDefinition> services, List<CheckDefinition> checks, SidecarPorts sidecarPorts) {
  public static final Definitions NONE = new Definitions(List.of(), List.of());

  public Definitions {
    services = List.copyOf(services);
    checks = List.copyOf(checks);
  }

  public Definitions(List<ServiceDefinition> services, List<CheckDefinition> checks) {
    this(services, checks, SidecarPorts.DEFAULT);
  }

  /// Reports HTTP checks that can never pass. They are accepted, as in Consul. A URL is not quoted,
  /// because it may have a password.
  public List<String> warnings() {
    Stream<String> ofServices =
        services.stream()
            .filter(service -> service.checks().stream().anyMatch(Definitions::lacksScheme))
            .map(service -> "An HTTP check of the service " + Quoting.go(service.service().name()));
    Stream<String> others =
        checks.stream()
            .filter(Definitions::lacksScheme)
            .map(check -> "The check " + Quoting.go(check.name()));
    return Stream.concat(ofServices, others)
        .map(subject -> subject + " can never pass: its URL must start with http:// or https://")
        .toList();
  }

  private static boolean lacksScheme(CheckDefinition check) {
    return !check.probe().http().matches("(?is)|https?://.*");
  }
}
