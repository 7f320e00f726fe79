package org.consulkv.http.agent;

import org.consulkv.base.text.Quoting;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.Sidecar;
import org.consulkv.http.call.ApiCall;
import org.consulkv.node.local.LocalService;
import org.consulkv.node.local.LocalState;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// Permissions for local services and checks. A check requires permission for its service or,
/// without one, for the node. Replacing a service or check also requires permission for the
/// existing one.
final class LocalPermissions {
  private final LocalState state;

  LocalPermissions(LocalState state) {
    this.state = state;
  }

  static boolean mayRead(Authorizer caller, Service service) {
    return caller.allows(Resource.SERVICE, Access.READ, service.name());
  }

  static boolean mayRead(Authorizer caller, Check check) {
    return check.serviceName().isEmpty()
        ? caller.allows(Resource.NODE, Access.READ, check.node())
        : caller.allows(Resource.SERVICE, Access.READ, check.serviceName());
  }

  /// Requires permission to register the service and its sidecar, with their checks.
  void requireWrite(ApiCall call, ServiceDefinition definition) {
    requireService(call, definition.service().name());
    requireServiceId(call, definition.service().id());
    CatalogPermissions.proxiedBy(definition.service())
        .ifPresent(name -> requireService(call, name));
    definition.checks().forEach(check -> requireCheckId(call, check.id()));
    requireSidecarOf(call, definition.service().id());
    definition
        .sidecar()
        .ifPresent(sidecar -> requireWrite(call, sidecar.toDefinition(definition, 0)));
  }

  /// Requires permission for the service with this id, if it exists.
  void requireServiceId(ApiCall call, String id) {
    state
        .service(id)
        .map(LocalService::service)
        .ifPresent(service -> requireService(call, service.name()));
  }

  /// Requires permission for the sidecar of a service, which is replaced and removed with it.
  private void requireSidecarOf(ApiCall call, String serviceId) {
    state
        .service(Sidecar.idFor(serviceId))
        .filter(LocalService::isSidecar)
        .ifPresent(sidecar -> requireService(call, sidecar.service().name()));
  }

  /// Requires permission for a service and its sidecar. With access control an unknown service is
  /// an error, as in Consul.
  void requireRemoval(ApiCall call, String id) {
    if (call.api().access().isEnabled() && state.service(id).isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "Unknown service " + Quoting.go(id));
    }
    requireServiceId(call, id);
    requireSidecarOf(call, id);
  }

  void requireWrite(ApiCall call, CheckDefinition definition) {
    if (definition.serviceId().isEmpty()) {
      requireNode(call);
    } else {
      requireServiceId(call, definition.serviceId());
      if (definition.deregisterAfter().isPositive()) {
        requireSidecarOf(call, definition.serviceId());
      }
    }
    requireCheckId(call, definition.id());
  }

  /// Requires permission for the check with this id, if it exists.
  void requireCheckId(ApiCall call, String id) {
    state.check(id).ifPresent(known -> requireCheck(call, known.check()));
  }

  void requireCheck(ApiCall call, Check check) {
    if (check.serviceName().isEmpty()) {
      requireNode(call);
    } else {
      requireService(call, check.serviceName());
    }
  }

  private void requireNode(ApiCall call) {
    require(call, Resource.NODE, state.node().name());
  }

  private static void requireService(ApiCall call, String name) {
    require(call, Resource.SERVICE, name);
  }

  private static void require(ApiCall call, Resource resource, String name) {
    if (!call.authorizer().allows(resource, Access.WRITE, name)) {
      throw new ApiException(
          ErrorKind.FORBIDDEN,
          "Permission denied: Missing " + resource.word() + ":write on " + name);
    }
  }
}
