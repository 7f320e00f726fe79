package org.consulkv.server.catalog;

import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;
import org.consulkv.server.acl.Access;
import org.consulkv.server.acl.Authorizer;
import org.consulkv.server.acl.Resource;
import org.consulkv.state.StateView;
import org.consulkv.state.WatchSet;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// Who may read and write what is in the catalog.
public final class CatalogPermissions {
  private CatalogPermissions() {}

  public static boolean mayRead(Authorizer caller, Node node) {
    return mayReadNode(caller, node.name());
  }

  public static boolean mayReadNode(Authorizer caller, String node) {
    return caller.allows(Resource.NODE, Access.READ, node);
  }

  /// A service without regard to where it runs.
  public static boolean mayRead(Authorizer caller, Service service) {
    return caller.allows(Resource.SERVICE, Access.READ, service.name());
  }

  public static boolean mayRead(Authorizer caller, Instance instance) {
    return mayRead(caller, instance.node()) && mayRead(caller, instance.service());
  }

  public static boolean mayRead(Authorizer caller, Health instance) {
    return mayRead(caller, instance.node()) && mayRead(caller, instance.service());
  }

  public static boolean mayRead(Authorizer caller, Check check) {
    return mayReadNode(caller, check.node())
        && (check.serviceName().isEmpty()
            || caller.allows(Resource.SERVICE, Access.READ, check.serviceName()));
  }

  /// Whether a change may be made: who writes a service needs no permission for its node as long as
  /// the node stays as it is, and who writes a node may also remove what is on it.
  ///
  /// @throws ApiException if it may not
  public static void require(Authorizer caller, StateView state, CatalogCommand command) {
    boolean allowed =
        switch (command) {
          case Register register -> mayRegister(caller, state, register);
          case Deregister deregister -> mayDeregister(caller, state, deregister);
        };
    if (!allowed) {
      throw new ApiException(ErrorKind.FORBIDDEN, "Permission denied");
    }
  }

  private static boolean mayRegister(Authorizer caller, StateView state, Register asked) {
    Node node = asked.node();
    Optional<Node> known = state.first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE);
    if (!known.map(found -> asked.skipNodeUpdate() || isSame(node, found)).orElse(false)
        && !mayWrite(caller, state, node)) {
      return false;
    }
    if (asked.service().isPresent()
        && !mayWrite(caller, state, node.name(), asked.service().get())) {
      return false;
    }
    return asked.checks().stream()
        .allMatch(check -> {
          boolean ofNewService =
              asked
                  .service()
                  .filter(service -> FoldedName.same(idOf(service), check.serviceId()))
                  .isPresent();
          return ofNewService
              ? mayReplaceCheck(caller, state, node.name(), check.id())
              : mayWrite(caller, state, node.name(), check);
        });
  }

  /// Whether a registration leaves the node as it is. One without an id would clear the id.
  private static boolean isSame(Node asked, Node known) {
    return asked.id().equals(known.id())
        && asked.name().equals(known.name())
        && asked.address().equals(known.address())
        && Objects.equals(asked.taggedAddresses(), known.taggedAddresses())
        && Objects.equals(asked.meta(), known.meta());
  }

  private static boolean mayDeregister(Authorizer caller, StateView state, Deregister asked) {
    if (mayWriteNode(caller, asked.node())) {
      return true;
    }
    if (!asked.serviceId().isEmpty()) {
      return serviceName(state, asked.node(), asked.serviceId())
          .filter(name -> mayWriteService(caller, name))
          .isPresent();
    }
    return !asked.checkId().isEmpty()
        && check(state, asked.node(), asked.checkId())
            .filter(check -> !check.serviceName().isEmpty())
            .filter(check -> mayWriteService(caller, check.serviceName()))
            .isPresent();
  }

  public static boolean mayWriteNode(Authorizer caller, String node) {
    return caller.allows(Resource.NODE, Access.WRITE, node);
  }

  private static boolean mayWriteService(Authorizer caller, String name) {
    return caller.allows(Resource.SERVICE, Access.WRITE, name);
  }

  /// Whether a node may be written, and one with the same id, which would be renamed and lose its
  /// services, checks and sessions.
  public static boolean mayWrite(Authorizer caller, StateView state, Node node) {
    Node sameId =
        node.id().isEmpty()
            ? null
            : state.all(CatalogTables.NODE_ID, node.id(), WatchSet.NONE).next();
    return mayWriteNode(caller, node.name())
        && (sameId == null || mayWriteNode(caller, sameId.name()));
  }

  /// Whether a service may be written, and one with the same id that it replaces. One that is not
  /// there, and is named by its id only, belongs to the node only.
  public static boolean mayWrite(Authorizer caller, StateView state, String node, Service service) {
    Optional<String> known = serviceName(state, node, idOf(service));
    if (service.name().isEmpty() && known.isEmpty()) {
      return mayWriteNode(caller, node);
    }
    return (service.name().isEmpty() || mayWriteService(caller, service.name()))
        && proxiedBy(service).map(name -> mayWriteService(caller, name)).orElse(true)
        && known.map(name -> mayWriteService(caller, name)).orElse(true);
  }

  /// The service whose traffic a proxy receives. Registering the proxy needs permission to write
  /// that service.
  public static Optional<String> proxiedBy(Service proxy) {
    return Optional.of(proxy.mesh().proxy().destinationServiceName())
        .filter(name -> !name.isEmpty());
  }

  private static String idOf(Service service) {
    return service.id().isEmpty() ? service.name() : service.id();
  }

  /// Whether a check may be written, and one with the same id that it replaces: a caller who may
  /// write the service that a check is about, or else the node.
  public static boolean mayWrite(Authorizer caller, StateView state, String node, Check check) {
    return mayWriteCheck(caller, node, serviceName(state, node, check.serviceId()))
        && mayReplaceCheck(caller, state, node, check.id());
  }

  private static boolean mayReplaceCheck(
      Authorizer caller, StateView state, String node, String id) {
    return check(state, node, id)
        .map(known ->
            mayWriteCheck(
                caller, node, Optional.of(known.serviceName()).filter(name -> !name.isEmpty())))
        .orElse(true);
  }

  private static boolean mayWriteCheck(Authorizer caller, String node, Optional<String> service) {
    return service
        .map(name -> mayWriteService(caller, name))
        .orElseGet(() -> mayWriteNode(caller, node));
  }

  /// Ids are compared as the state does, without case.
  private static Optional<String> serviceName(StateView state, String node, String id) {
    return state
        .first(CatalogTables.SERVICE_ID, new NodeScopedId(node, id), WatchSet.NONE)
        .map(Service::name);
  }

  private static Optional<Check> check(StateView state, String node, String id) {
    return state.first(CatalogTables.CHECK_ID, new NodeScopedId(node, id), WatchSet.NONE);
  }
}
