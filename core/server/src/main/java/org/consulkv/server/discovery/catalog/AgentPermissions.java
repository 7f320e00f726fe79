package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.function.Function;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The permissions for an agent's own services, checks and members. Unlike in the catalog, a
/// service and its checks need no permission for their node.
public final class AgentPermissions {
  public static final ResultFilter<List<Service>> SERVICES =
      ResultFilter.each(CatalogPermissions::mayRead, Resource.SERVICE);

  public static final ResultFilter<List<Check>> CHECKS =
      ResultFilter.each(
          (caller, check) ->
              check.serviceName().isEmpty()
                  ? CatalogPermissions.mayReadNode(caller, check.node())
                  : caller.allows(Resource.SERVICE, Access.READ, check.serviceName()),
          Resource.NODE,
          Resource.SERVICE);

  /// Needed for a change that is too long to be decoded for everybody.
  public static final Permission WRITE_ANY =
      Permission.any(Resource.NODE, Access.WRITE)
          .or(Permission.any(Resource.SERVICE, Access.WRITE));

  private AgentPermissions() {}

  /// Keeps the elements whose node the caller may read.
  public static <E> ResultFilter<List<E>> byNode(Function<E, String> node) {
    return ResultFilter.each(
        (caller, element) -> CatalogPermissions.mayReadNode(caller, node.apply(element)),
        Resource.NODE);
  }

  public static Permission toReadNode(String name) {
    return Permission.of(Resource.NODE, Access.READ, name);
  }

  public static Permission toReadService(String name) {
    return Permission.of(Resource.SERVICE, Access.READ, name);
  }

  public static Permission toWriteNode(String name) {
    return toWrite(Resource.NODE, name);
  }

  public static Permission toWriteService(String name) {
    return toWrite(Resource.SERVICE, name);
  }

  private static Permission toWrite(Resource resource, String name) {
    return Permission.of(resource, Access.WRITE, name)
        .deniedWith(Denial.PHRASE + ": Missing " + resource.word() + ":write on " + name);
  }
}
