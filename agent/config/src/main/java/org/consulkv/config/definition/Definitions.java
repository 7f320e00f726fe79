package org.consulkv.config.definition;

import java.util.List;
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
}
