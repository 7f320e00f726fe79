package org.consulkv.server.discovery.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.GatewayService;

/// Removes from results about the catalog what the caller may not read.
public final class ReadableResults {
  static final ResultFilter<List<Node>> NODES =
      ResultFilter.each(CatalogPermissions::mayRead, Resource.NODE);

  static final ResultFilter<List<Check>> CHECKS =
      ResultFilter.each(CatalogPermissions::mayRead, Resource.NODE, Resource.SERVICE);

  static final ResultFilter<List<Instance>> INSTANCES =
      ResultFilter.each(CatalogPermissions::mayRead, Resource.NODE, Resource.SERVICE);

  static final ResultFilter<List<Health>> HEALTH =
      ResultFilter.each(CatalogPermissions::mayRead, Resource.NODE, Resource.SERVICE);

  static final ResultFilter<List<HealthDetails.DetailedCheck>> DETAILED_CHECKS =
      ResultFilter.each(
          (caller, one) -> CatalogPermissions.mayRead(caller, one.check()),
          Resource.NODE,
          Resource.SERVICE);

  static final ResultFilter<List<HealthDetails.DetailedHealth>> DETAILED_HEALTH =
      ResultFilter.each(
          (caller, one) -> CatalogPermissions.mayRead(caller, one.health()),
          Resource.NODE,
          Resource.SERVICE);

  /// A node that the caller may not read is returned as if it did not exist.
  static final ResultFilter<Optional<NodeServices>> NODE =
      ResultFilter.of(ReadableResults::node, Resource.NODE, Resource.SERVICE);

  static final ResultFilter<Map<String, SortedSet<String>>> SERVICES =
      ResultFilter.of(ReadableResults::services, Resource.SERVICE);

  static final ResultFilter<Optional<List<GatewayService>>> GATEWAY_SERVICES =
      ResultFilter.of(
          (caller, found) ->
              found.map(all ->
                  ResultFilter.readable(
                      caller,
                      all,
                      (authorizer, one) ->
                          authorizer.allows(Resource.SERVICE, Access.READ, one.service()))),
          Resource.SERVICE);

  private ReadableResults() {}

  /// For a read that skips unreadable nodes and services itself.
  public static <T> ResultFilter<T> whileReading() {
    return ResultFilter.whileReading(HEALTH.passesAll());
  }

  /// Extends a filter for the proxies or gateways of a service: they are hidden unless the caller
  /// may also read that service.
  static <E> ResultFilter<List<E>> proxiesOf(String service, ResultFilter<List<E>> filter) {
    return new ResultFilter<>(
        filter.passesAll(),
        (caller, found) ->
            found.isEmpty() || caller.allows(Resource.SERVICE, Access.READ, service)
                ? filter.keep().apply(caller, found)
                : List.of());
  }

  private static Optional<NodeServices> node(Authorizer caller, Optional<NodeServices> found) {
    if (found.isEmpty()) {
      return found;
    }
    NodeServices all = found.get();
    if (!CatalogPermissions.mayRead(caller, all.node())) {
      return Optional.empty();
    }
    List<Service> readable =
        ResultFilter.readable(caller, all.services(), CatalogPermissions::mayRead);
    return readable.size() == all.services().size()
        ? found
        : Optional.of(new NodeServices(all.node(), readable));
  }

  private static Map<String, SortedSet<String>> services(
      Authorizer caller, Map<String, SortedSet<String>> all) {
    Map<String, SortedSet<String>> readable = new TreeMap<>(all);
    readable.keySet().removeIf(name -> !caller.allows(Resource.SERVICE, Access.READ, name));
    return readable.size() == all.size() ? all : readable;
  }
}
