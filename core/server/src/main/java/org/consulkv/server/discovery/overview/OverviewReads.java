package org.consulkv.server.discovery.overview;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.discovery.catalog.CatalogRead;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.server.discovery.catalog.ReadableResults;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.state.radix.WatchSet;

/// The operations that summarize the catalog.
public final class OverviewReads {
  private OverviewReads() {}

  /// All nodes. The selection can refer to services and checks, so it sees only readable ones.
  public record Nodes(Filter<NodeSummary> selection) implements CatalogRead<List<NodeSummary>> {
    @Override
    public Indexed<List<NodeSummary>> evaluate(ReadContext context) {
      List<NodeSummary> all = new ArrayList<>();
      for (Node node : CatalogQueries.nodes(context.snapshot(), WatchSet.NONE).value()) {
        summary(context, node.name()).ifPresent(all::add);
      }
      List<NodeSummary> readable =
          context.isRestricted()
              ? NodeSummary.READABLE.keep().apply(context.authorizer(), all)
              : all;
      if (!readable.equals(all)) {
        context.reportHidden();
      }
      return new Indexed<>(index(context), selection.of(readable));
    }

    @Override
    public ResultFilter<List<NodeSummary>> filter() {
      return CheckSecrets.guarding(ReadableResults.whileReading());
    }
  }

  /// The node with this name or id, or none.
  public record OneNode(String name) implements CatalogRead<List<NodeSummary>> {
    @Override
    public Indexed<List<NodeSummary>> evaluate(ReadContext context) {
      return new Indexed<>(index(context), summary(context, name).stream().toList());
    }

    @Override
    public ResultFilter<List<NodeSummary>> filter() {
      return CheckSecrets.guarding(NodeSummary.READABLE);
    }
  }

  /// All services, each with its selected instances.
  public record Services(Filter<Health> selection, String datacenter)
      implements CatalogRead<List<ServiceSummary>> {
    @Override
    public Indexed<List<ServiceSummary>> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      List<ServiceSummary> summaries = new ArrayList<>();
      for (String name : context.store().digests().tags(snapshot, WatchSet.NONE).value().keySet()) {
        List<Health> selected = selection.of(ServiceSummary.instancesOf(snapshot, name));
        if (!selected.isEmpty()) {
          List<Instance> proxies = ServiceSummary.proxiesOf(snapshot, name);
          summaries.add(new ServiceSummary(name, datacenter, selected, proxies));
        }
      }
      return new Indexed<>(index(context), summaries);
    }

    @Override
    public ResultFilter<List<ServiceSummary>> filter() {
      return ServiceSummary.READABLE;
    }
  }

  /// The counts of the whole catalog, regardless of the permissions for its entries.
  public record Counts() implements Read<StatusCounts> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public Indexed<StatusCounts> evaluate(ReadContext context) {
      return new Indexed<>(
          index(context), StatusCounts.of(context.snapshot(), context.store().digests()));
    }

    @Override
    public ResultFilter<StatusCounts> filter() {
      return ResultFilter.none();
    }
  }

  /// The health of all nodes and services.
  ///
  /// @param brief whether to leave out the nodes without failing checks
  public record AllHealth(boolean brief) implements CatalogRead<HealthSummary> {
    @Override
    public Indexed<HealthSummary> evaluate(ReadContext context) {
      if (context.isRestricted()) {
        context.reportHidden();
      }
      return new Indexed<>(
          index(context),
          new HealthSummary(
              context.snapshot(), context.authorizer(), context.store().digests(), brief));
    }

    @Override
    public ResultFilter<HealthSummary> filter() {
      return ReadableResults.whileReading();
    }
  }

  /// The services behind a gateway.
  public record GatewayServices(String gateway, String datacenter)
      implements ConfigRead<List<ServiceSummary>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, gateway);
    }

    @Override
    public Indexed<List<ServiceSummary>> evaluate(ReadContext context) {
      Indexed<List<String>> names = servicesOf(context.snapshot(), context.watches(), gateway);
      List<ServiceSummary> services =
          names.value().stream()
              .map(name -> ServiceSummary.of(context.snapshot(), name, datacenter))
              .toList();
      return new Indexed<>(
          Math.max(names.index(), services.isEmpty() ? 0 : index(context)), services);
    }

    @Override
    public ResultFilter<List<ServiceSummary>> filter() {
      return ServiceSummary.READABLE;
    }
  }

  /// The names of the services behind a gateway.
  public static Indexed<List<String>> servicesOf(
      Snapshot snapshot, WatchSet watches, String gateway) {
    var found = GatewayQueries.services(snapshot, watches, gateway);
    return new Indexed<>(
        Math.max(found.index(), snapshot.lastIndex(ConfigTable.TABLE)),
        found.value().orElse(List.of()).stream().map(GatewayService::service).distinct().toList());
  }

  private static Optional<NodeSummary> summary(ReadContext context, String name) {
    Snapshot snapshot = context.snapshot();
    Optional<NodeServices> found =
        CatalogQueries.nodeByNameOrId(snapshot, WatchSet.NONE, name).value();
    List<Check> checks =
        CheckSecrets.checks(
            context.authorizer(), CatalogQueries.nodeChecks(snapshot, WatchSet.NONE, name).value());
    return found.map(node -> new NodeSummary(node.node(), node.services(), checks));
  }

  /// The index of the whole catalog, which is also watched as a whole: one watch for each table
  /// instead of one for each node.
  public static long index(ReadContext context) {
    Snapshot snapshot = context.snapshot();
    WatchSet watches = context.watches();
    var _ = snapshot.everything(CatalogTables.NODE_NAME, watches);
    var _ = snapshot.everything(CatalogTables.SERVICE_ID, watches);
    var _ = snapshot.everything(CatalogTables.CHECK_ID, watches);
    long nodes = snapshot.lastIndex(CatalogTables.NODES);
    long services = snapshot.lastIndex(CatalogTables.SERVICES);
    long checks = snapshot.lastIndex(CatalogTables.CHECKS);
    return Math.max(Math.max(1, nodes), Math.max(services, checks));
  }
}
