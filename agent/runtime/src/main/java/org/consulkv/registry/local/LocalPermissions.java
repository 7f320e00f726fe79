package org.consulkv.registry.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.Sidecar;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// Finds the permissions that a change of this agent's services and checks needs. Replacing a
/// service or check also needs the permission for the existing one, so the result is valid only
/// until the next change; see [Registrations#authorized].
public record LocalPermissions(LocalState state) {
  /// The permission for a service and its sidecar, with their checks.
  public Permission toRegister(ServiceDefinition definition) {
    Service service = definition.service();
    List<Permission> all = new ArrayList<>();
    all.add(AgentPermissions.toWriteService(service.name()));
    all.add(toChangeService(service.id()));
    CatalogPermissions.proxiedBy(service).map(AgentPermissions::toWriteService).ifPresent(all::add);
    definition.checks().forEach(check -> all.add(toChangeCheck(check.id())));
    definition
        .sidecar()
        .ifPresent(sidecar -> all.add(toRegister(sidecar.toDefinition(definition, 0))));
    return Permission.all(all);
  }

  /// A check that deregisters its service needs the permission for that.
  public Permission toRegister(CheckDefinition check) {
    Permission owner;
    if (check.serviceId().isEmpty()) {
      owner = AgentPermissions.toWriteNode(state.node().name());
    } else if (check.deregisterAfter().isPositive()) {
      owner = toDeregisterService(check.serviceId());
    } else {
      owner = toChangeService(check.serviceId());
    }
    return owner.and(toChangeCheck(check.id()));
  }

  /// A sidecar is removed with its service.
  public Permission toDeregisterService(String id) {
    return toChangeService(id).and(toChangeSidecar(id));
  }

  /// The permission for the service with this id, if it exists.
  public Permission toChangeService(String id) {
    return toChange(state.service(id));
  }

  /// The permission for the check with this id, if it exists.
  public Permission toChangeCheck(String id) {
    return state.check(id).map(known -> toChange(known.check())).orElse(Permission.NONE);
  }

  public Permission toChange(Check check) {
    return check.serviceName().isEmpty()
        ? AgentPermissions.toWriteNode(state.node().name())
        : AgentPermissions.toWriteService(check.serviceName());
  }

  private Permission toChangeSidecar(String serviceId) {
    return toChange(state.service(Sidecar.idFor(serviceId)).filter(LocalService::isSidecar));
  }

  private static Permission toChange(Optional<LocalService> existing) {
    return existing
        .map(local -> AgentPermissions.toWriteService(local.service().name()))
        .orElse(Permission.NONE);
  }
}
