package org.consulkv.server.catalog;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.StateView;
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
  private final Set<Ownership> owners = new LinkedHashSet<>();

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
    return writesEverything ? List.of() : List.copyOf(owners);
  }

  private Optional<String> owner(Ownership.Kind kind, String node, String id) {
    Ownership found = Ownership.of(state, kind, node, id);
    owners.add(found);
    return Optional.ofNullable(found.owner());
  }

  /// Returns the registration that the caller may make. A service can be written without permission
  /// for its node if the node exists and stays as it is.
  ///
  /// @throws ApiException if a permission is missing
  Register authorize(Register request) {
    Node node = request.node();
    boolean keepsNode =
        (request.skipNodeUpdate() || isStored(node))
            && (!mayWriteNode(node.name()) || !mayTakeId(node));
    require(keepsNode ? owner(Ownership.Kind.NODE, node.name(), "").isPresent() : mayWrite(node));
    request.service().ifPresent(service -> require(mayWrite(node.name(), service)));
    for (Check check : request.checks()) {
      boolean ofNewService =
          request.service().filter(it -> FoldedName.same(idOf(it), check.serviceId())).isPresent();
      require(
          ofNewService ? mayReplaceCheck(node.name(), check.id()) : mayWrite(node.name(), check));
    }
    return keepsNode ? new Register(node, true, request.service(), request.checks()) : request;
  }

  /// Only decides whether the node is written, so a later change of it does not matter.
  private boolean isStored(Node node) {
    return state
        .first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE)
        .filter(known -> known.equals(node.withIndexes(known.createIndex(), known.modifyIndex())))
        .isPresent();
  }

  /// Permission for a node includes removing everything on it.
  ///
  /// @throws ApiException if a permission is missing
  Deregister authorize(Deregister request) {
    if (!mayWriteNode(request.node())) {
      Optional<String> service =
          request.serviceId().isEmpty()
              ? owner(Ownership.Kind.CHECK, request.node(), request.checkId())
              : owner(Ownership.Kind.SERVICE, request.node(), request.serviceId());
      require(!request.serviceId().isEmpty() || !request.checkId().isEmpty());
      require(service.filter(name -> !name.isEmpty() && mayWriteService(name)).isPresent());
    }
    return request;
  }

  private static void require(boolean allowed) {
    if (!allowed) {
      throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
    }
  }

  private boolean mayWriteNode(String name) {
    return caller.allows(Resource.NODE, Access.WRITE, name);
  }

  private boolean mayWriteService(String name) {
    return caller.allows(Resource.SERVICE, Access.WRITE, name);
  }

  public boolean mayWrite(Node node) {
    return mayWriteNode(node.name()) && mayTakeId(node);
  }

  /// Another node with the same id would be renamed, and lose its services, checks and sessions.
  private boolean mayTakeId(Node node) {
    return node.id().isEmpty()
        || owner(Ownership.Kind.NODE_ID, "", node.id()).map(this::mayWriteNode).orElse(true);
  }

  /// Whether a service may be written, and one with the same id that it replaces. One that does not
  /// exist, and is named by its id only, needs permission for the node.
  public boolean mayWrite(String node, Service service) {
    Optional<String> known = owner(Ownership.Kind.SERVICE, node, idOf(service));
    if (service.name().isEmpty() && known.isEmpty()) {
      return mayWriteNode(node);
    }
    return (service.name().isEmpty() || mayWriteService(service.name()))
        && CatalogPermissions.proxiedBy(service).map(this::mayWriteService).orElse(true)
        && known.map(this::mayWriteService).orElse(true);
  }

  private static String idOf(Service service) {
    return service.id().isEmpty() ? service.name() : service.id();
  }

  /// Whether a check may be written, and one with the same id that it replaces. A check needs
  /// permission for its service or, without one, for the node.
  public boolean mayWrite(String node, Check check) {
    String service =
        check.serviceId().isEmpty()
            ? ""
            : owner(Ownership.Kind.SERVICE, node, check.serviceId()).orElse("");
    return mayWriteCheck(node, service) && mayReplaceCheck(node, check.id());
  }

  private boolean mayReplaceCheck(String node, String id) {
    return owner(Ownership.Kind.CHECK, node, id)
        .map(service -> mayWriteCheck(node, service))
        .orElse(true);
  }

  private boolean mayWriteCheck(String node, String service) {
    return service.isEmpty() ? mayWriteNode(node) : mayWriteService(service);
  }
}
