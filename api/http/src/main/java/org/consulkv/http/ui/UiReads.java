package org.consulkv.http.ui;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.read.SelfFilteringQuery;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.radix.WatchSet;

/// The queries of `GET /v1/internal/ui`.
final class UiReads {
  private static final ResponseFormat<List<NodeSummary>> NODES = ResponseFormat.list(UiJson::node);
  private static final ResponseFormat<List<NodeSummary>> NODE = ResponseFormat.first(UiJson::node);
  private static final ResponseFormat<Overview> OVERVIEW = ResponseFormat.json(UiJson::overview);

  private UiReads() {}

  /// The filter can select nodes by their services and checks, so it only sees readable ones.
  record Nodes(Filter<NodeSummary> filter, boolean pretty, Authorizer caller)
      implements SelfFilteringQuery<List<NodeSummary>> {
    @Override
    public Nodes forCaller(Authorizer other) {
      boolean readsAll = NodeSummary.READABLE.passesAll().test(other);
      return new Nodes(filter, pretty, readsAll ? Authorizer.UNRESTRICTED : other);
    }

    @Override
    public Indexed<ReadResult<List<NodeSummary>>> evaluate(Snapshot snapshot, WatchSet watches) {
      List<NodeSummary> summaries = new ArrayList<>();
      for (Node node : CatalogQueries.nodes(snapshot, WatchSet.NONE).value()) {
        summary(snapshot, node.name()).ifPresent(summaries::add);
      }
      List<NodeSummary> readable =
          caller.equals(Authorizer.UNRESTRICTED)
              ? summaries
              : NodeSummary.READABLE.keep().apply(caller, summaries);
      return new Indexed<>(
          index(snapshot, watches),
          new ReadResult<>(filter.of(readable), NODES, pretty, !readable.equals(summaries)));
    }
  }

  record OneNode(String name, boolean pretty)
      implements BlockingQuery<ReadResult<List<NodeSummary>>> {
    @Override
    public Indexed<ReadResult<List<NodeSummary>>> evaluate(Snapshot snapshot, WatchSet watches) {
      List<NodeSummary> summary = summary(snapshot, name).map(List::of).orElse(List.of());
      return new Indexed<>(index(snapshot, watches), new ReadResult<>(summary, NODE, pretty));
    }
  }

  record Services(Filter<Health> filter, String datacenter, boolean pretty)
      implements BlockingQuery<ReadResult<List<ServiceInstances>>> {
    @Override
    public Indexed<ReadResult<List<ServiceInstances>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      List<ServiceInstances> summaries = new ArrayList<>();
      for (String name : CatalogQueries.services(snapshot, WatchSet.NONE).value().keySet()) {
        List<Health> selected =
            filter.of(CatalogQueries.health(snapshot, WatchSet.NONE, name).value());
        if (!selected.isEmpty()) {
          List<Instance> proxies = ServiceInstances.proxiesOf(snapshot, name);
          summaries.add(new ServiceInstances(name, selected, proxies));
        }
      }
      ResponseFormat<List<ServiceInstances>> format =
          ResponseFormat.list(
              (json, service) -> UiJson.service(json, service.summary(), datacenter));
      return new Indexed<>(index(snapshot, watches), new ReadResult<>(summaries, format, pretty));
    }
  }

  record CatalogOverview(boolean pretty) implements BlockingQuery<ReadResult<Overview>> {
    @Override
    public Indexed<ReadResult<Overview>> evaluate(Snapshot snapshot, WatchSet watches) {
      Overview overview = Overview.of(snapshot);
      return new Indexed<>(index(snapshot, watches), new ReadResult<>(overview, OVERVIEW, pretty));
    }
  }

  private static Optional<NodeSummary> summary(Snapshot snapshot, String name) {
    Optional<NodeServices> found =
        CatalogQueries.nodeByNameOrId(snapshot, WatchSet.NONE, name).value();
    List<Check> checks = CatalogQueries.nodeChecks(snapshot, WatchSet.NONE, name).value();
    return found.map(node -> new NodeSummary(node.node(), node.services(), checks));
  }

  /// The index of the whole catalog, which is also watched as a whole: one watch for each table
  /// instead of one for each node.
  static long index(Snapshot snapshot, WatchSet watches) {
    var _ = snapshot.everything(CatalogTables.NODE_NAME, watches);
    var _ = snapshot.everything(CatalogTables.SERVICE_ID, watches);
    var _ = snapshot.everything(CatalogTables.CHECK_ID, watches);
    long nodes = snapshot.lastIndex(CatalogTables.NODES);
    long services = snapshot.lastIndex(CatalogTables.SERVICES);
    long checks = snapshot.lastIndex(CatalogTables.CHECKS);
    return Math.max(Math.max(1, nodes), Math.max(services, checks));
  }
}
