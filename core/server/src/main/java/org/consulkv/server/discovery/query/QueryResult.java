package org.consulkv.server.discovery.query;

import java.util.List;
import java.util.UUID;
import org.consulkv.base.text.Redaction;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;

/// The result of executing a prepared query.
///
/// @param query the query, with its placeholders replaced; only a part of it in the result of
///   [QueryOperations.Execute]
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

  /// The same without what a caller that may only execute the query must not learn, above all its
  /// token, id and session. It keeps the service, the TTL, the conditions on checks, and in `near`
  /// whether the instances are sorted, and whether by the address of the client.
  QueryResult forCaller() {
    ServiceQuery all = query.service();
    String near = all.near().isEmpty() || all.near().equals("_ip") ? all.near() : Redaction.HIDDEN;
    var service =
        new ServiceQuery(
            all.service(),
            Failover.NONE,
            all.onlyPassing(),
            all.ignoreCheckIds(),
            near,
            null,
            null,
            null,
            all.connect());
    var shown =
        new PreparedQuery(
            new QueryId(new UUID(0, 0)), "", "", "", service, query.dnsTtl(), Template.NONE, 0, 0);
    // Another datacenter has answered for the query's token.
    List<Health> visible =
        query.token().isEmpty() ? nodes : CheckSecrets.instances(CheckSecrets.READER, nodes);
    return new QueryResult(shown, visible, datacenter, failovers, belowThreshold);
  }

  /// The same result with those of these instances that meet the query's conditions on checks.
  public QueryResult withHealthy(List<Health> instances) {
    List<Health> healthy =
        instances.stream()
            .filter(one -> InstanceMatcher.isHealthy(query.service(), one, belowThreshold))
            .toList();
    return new QueryResult(query, healthy, datacenter, failovers, belowThreshold);
  }

  /// Whether no other datacenter needs to be asked.
  boolean isHealthy() {
    return !nodes.isEmpty() && !belowThreshold;
  }
}
