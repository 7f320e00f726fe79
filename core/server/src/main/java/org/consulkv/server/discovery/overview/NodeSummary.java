package org.consulkv.server.discovery.overview;

import java.util.List;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// A node with its services and checks.
public record NodeSummary(Node node, List<Service> services, List<Check> checks) {
  public static final JsonMapping<NodeSummary> JSON =
      JsonMapping.of(NodeSummary.class)
          .include("node", CatalogJson.NODE.without("Datacenter", "CreateIndex", "ModifyIndex"))
          .field("Services", CatalogJson.STORED_SERVICE.list())
          .field("Checks", CatalogJson.STORED_CHECK.list());

  public static final Selectors<NodeSummary> SELECTORS = Selectors.of(JSON);

  static final ResultFilter<List<NodeSummary>> READABLE =
      ResultFilter.of(NodeSummary::readable, Resource.NODE, Resource.SERVICE);

  private static List<NodeSummary> readable(Authorizer caller, List<NodeSummary> all) {
    List<NodeSummary> readable =
        all.stream()
            .filter(one -> CatalogPermissions.mayRead(caller, one.node))
            .map(one -> one.readableBy(caller))
            .toList();
    return readable.equals(all) ? all : readable;
  }

  private NodeSummary readableBy(Authorizer caller) {
    return new NodeSummary(
        node,
        ResultFilter.readable(caller, services, CatalogPermissions::mayRead),
        ResultFilter.readable(caller, checks, CatalogPermissions::mayRead));
  }
}
