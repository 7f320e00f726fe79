package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.StateView;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Ownership;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// Decides which changes of the catalog a caller may make, and collects the stored data that the
/// decisions depend on. It reads the state only through [#owner], so none can be forgotten.
///
/// Threading: confined to the authorization of one command.
public final class CatalogWriteAccess {
  private final Authorizer caller;
  private final StateView state;
  private final List<Ownership> owners = new ArrayList<>();

  public CatalogWriteAccess(Authorizer caller, StateView state) {
    this.caller = caller;
    this.state = state;
  }

  /// The owners that must be the same when the command is applied.
  public List<Ownership> owners() {
    boolean writesEverything =
        owners.isEmpty()
            || (caller.allows(Resource.NODE, Access.WRITE)
                && caller.allows(Resource.SERVICE, Access.WRITE));
    return writesEverything ? List.of() : owners.stream().distinct().toList();
  }

  private Optional<String> owner(Ownership.Kind kind, String node, String id) {
    Ownership found = Ownership.of(state, kind, node, id);
    owners.add(found);
    return Optional.ofNullable(found.owner());
  }

  /// Whether a registration leaves its node as it is, because the caller may not write it. A
  /// service can be written without permission for its node if the node exists and stays the same.
  boolean keepsNode(Register request) {
    return (request.skipNodeUpdate() || isStored(request.node()))
        && !(node(request.node().name()).isGrantedBy(caller)
            && toWrite(request.node()).isGrantedBy(caller));
  }

  /// Only decides whether the node is written, so a later change of it does not matter.
  private boolean isStored(Node node) {
    return state
        .first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE)
        .filter(known -> known.equals(node.withIndexes(known.createIndex(), known.modifyIndex())))
        .isPresent();
  }

  Permission toRegister(Register request, boolean keepsNode) {
    String node = request.node().name();
    List<Permission> needed = new ArrayList<>();
    if (!keepsNode || owner(Ownership.Kind.NODE, node, "").isEmpty()) {
      needed.add(toWrite(request.node()));
    }
    request.service().ifPresent(service -> needed.add(toWrite(node, service)));
    for (Check check : request.checks()) {
      boolean ofNewService =
          request.service().filter(it -> FoldedName.same(idOf(it), check.serviceId())).isPresent();
      needed.add(ofNewService ? toReplaceCheck(node, check.id()) : toWrite(node, check));
    }
    return Permission.all(needed);
  }

  /// Permission for a node includes removing everything on it, except on the virtual node, where it
  /// only permits probes.
  Permission toDeregister(Deregister request) {
    Permission node = node(request.node());
    if ((node.isGrantedBy(caller) && !AgentlessNode.hasName(request.node()))
        || (request.serviceId().isEmpty() && request.checkId().isEmpty())) {
      return node;
    }
    Optional<String> service =
        request.serviceId().isEmpty()
            ? owner(Ownership.Kind.CHECK, request.node(), request.checkId())
            : owner(Ownership.Kind.SERVICE, request.node(), request.serviceId());
    return serviceOrNode(service.orElse(""), request.node());
  }

  /// Another node with the same id would be renamed, and lose its services, checks and sessions.
  public Permission toWrite(Node node) {
    Optional<String> renamed =
        node.id().isEmpty() ? Optional.empty() : owner(Ownership.Kind.NODE_ID, "", node.id());
    return node(node.name())
        .and(renamed.map(name -> node(name).concealingName()).orElse(Permission.NONE));
  }

  /// Includes the service with the same id that is replaced. One that does not exist, and is named
  /// by its id only, needs permission for the node.
  public Permission toWrite(String node, Service service) {
    Optional<String> known = owner(Ownership.Kind.SERVICE, node, idOf(service));
    if (service.name().isEmpty() && known.isEmpty()) {
      return node(node);
    }
    return (service.name().isEmpty() ? Permission.NONE : service(service.name()))
        .and(
            CatalogPermissions.proxiedBy(service)
                .map(CatalogWriteAccess::service)
                .orElse(Permission.NONE))
        .and(
            known
                .map(name ->
                    service.name().isEmpty()
                        ? serviceOrNode(name, node)
                        : service(name).concealingName())
                .orElse(Permission.NONE));
  }

  /// Includes the check with the same id that is replaced. A check needs permission for its service
  /// or, without one, for the node.
  public Permission toWrite(String node, Check check) {
    String service =
        check.serviceId().isEmpty()
            ? ""
            : owner(Ownership.Kind.SERVICE, node, check.serviceId()).orElse("");
    return serviceOrNode(service, node).and(toReplaceCheck(node, check.id()));
  }

  private Permission toReplaceCheck(String node, String id) {
    return owner(Ownership.Kind.CHECK, node, id)
        .map(service -> serviceOrNode(service, node))
        .orElse(Permission.NONE);
  }

  private static String idOf(Service service) {
    return service.id().isEmpty() ? service.name() : service.id();
  }

  /// A caller that may not read the stored service is first denied as if there were none.
  private Permission serviceOrNode(String service, String node) {
    if (service.isEmpty()) {
      return node(node);
    }
    return caller.allows(Resource.SERVICE, Access.READ, service)
        ? service(service)
        : node(node).and(service(service).concealingName());
  }

  private static Permission node(String name) {
    return Permission.of(Resource.NODE, Access.WRITE, name);
  }

  private static Permission service(String name) {
    return Permission.of(Resource.SERVICE, Access.WRITE, name);
  }
}
