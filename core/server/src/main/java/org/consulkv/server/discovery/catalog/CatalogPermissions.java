package org.consulkv.server.discovery.catalog;

import java.util.Optional;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// The permissions for reading the catalog. [CatalogWriteAccess] has those for changing it.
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
    return mayReadCheck(caller, check.node(), check.serviceName());
  }

  /// @param service empty for a check of the node
  public static boolean mayReadCheck(Authorizer caller, String node, String service) {
    return mayReadNode(caller, node)
        && (service.isEmpty() || caller.allows(Resource.SERVICE, Access.READ, service));
  }

  /// The service whose traffic a proxy receives. Registering the proxy needs permission to write
  /// that service.
  public static Optional<String> proxiedBy(Service proxy) {
    return Optional.of(proxy.mesh().proxy().destinationServiceName())
        .filter(name -> !name.isEmpty());
  }
}
