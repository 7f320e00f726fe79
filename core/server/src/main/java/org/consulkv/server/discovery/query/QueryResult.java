package org.consulkv.server.discovery.query;

import java.util.List;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.query.PreparedQuery;

/// The result of executing a prepared query.
///
/// @param query the query, with its placeholders replaced
/// @param nodes the instances, best first
/// @param datacenter the datacenter of the instances
/// @param failovers number of other datacenters that were asked
public record QueryResult(
    PreparedQuery query, List<Health> nodes, String datacenter, int failovers) {
  public QueryResult {
    nodes = List.copyOf(nodes);
  }
}
