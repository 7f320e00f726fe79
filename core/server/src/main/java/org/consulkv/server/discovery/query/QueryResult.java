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
/// @param belowThreshold whether there are instances, and failing checks did not exclude any
public record QueryResult(
    PreparedQuery query,
    List<Health> nodes,
    String datacenter,
    int failovers,
    boolean belowThreshold) {
  public QueryResult {
    nodes = List.copyOf(nodes);
    belowThreshold = belowThreshold && !nodes.isEmpty();
  }

  /// Whether no other datacenter needs to be asked.
  boolean isHealthy() {
    return !nodes.isEmpty() && !belowThreshold;
  }
}
