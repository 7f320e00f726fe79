package org.consulkv.server.discovery.overview;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;

import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogDigests;
import org.consulkv.state.catalog.CatalogDigests.Totals;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.catalog.ServiceDigest.Kind;
import org.consulkv.state.radix.WatchSet;

/// The size of a datacenter's catalog, as `GET /v1/operator/usage` reports it.
///
/// @param connectServiceInstances the number of proxies, gateways and native instances by kind
/// @param billableServiceInstances the instances that are neither proxies, gateways nor servers
/// @param virtualNodes 1 if the nodes include that of the agentless instances, and otherwise 0
public record Usage(
    int services,
    int serviceInstances,
    Kinds connectServiceInstances,
    int billableServiceInstances,
    int nodes,
    int virtualNodes) {
  private static final String NATIVE = "connect-native";

  /// The number of instances of each kind.
  public record Kinds(int natives, int proxies, int ingress, int mesh, int terminating) {
    static final JsonMapping<Kinds> JSON =
        JsonMapping.of(Kinds.class)
            .computed("api-gateway", JsonTypes.INT32, _ -> 0) // excluded, but clients expect it
            .field(NATIVE, "natives")
            .field(Service.PROXY, "proxies")
            .field(Service.INGRESS_GATEWAY, "ingress")
            .field(Service.MESH_GATEWAY, "mesh")
            .field(Service.TERMINATING_GATEWAY, "terminating");

    static Kinds of(Totals totals) {
      return new Kinds(
          totals.instances(Kind::connectNative),
          instances(totals, Service.PROXY),
          instances(totals, Service.INGRESS_GATEWAY),
          instances(totals, Service.MESH_GATEWAY),
          instances(totals, Service.TERMINATING_GATEWAY));
    }
  }

  public static final JsonMapping<Usage> JSON =
      JsonMapping.of(Usage.class)
          .field("Services")
          .field("ServiceInstances")
          .field("ConnectServiceInstances", Kinds.JSON)
          .field("BillableServiceInstances")
          .field("Nodes")
          .field("VirtualNodes", JsonTypes.INT32, OMIT_EMPTY);

  public static Usage of(Snapshot state, CatalogDigests digests) {
    Totals totals = digests.totals(state);
    long servers =
        state.all(CatalogTables.SERVICE_NAME, "consul", WatchSet.NONE).toList().stream()
            .filter(server -> server.kind().isEmpty())
            .count();
    return new Usage(
        totals.names(),
        totals.instances(_ -> true),
        Kinds.of(totals),
        instances(totals, "") - (int) servers,
        digests.nodeCount(state),
        AgentlessNode.of(state).isPresent() ? 1 : 0);
  }

  /// The number of nodes that stand for a machine.
  public int machines() {
    return nodes - virtualNodes;
  }

  private static int instances(Totals totals, String kind) {
    return totals.instances(it -> it.name().equals(kind));
  }

  /// Counts the catalog of this datacenter.
  public record Count() implements Read<Usage> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public Indexed<Usage> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      var _ = state.everything(CatalogTables.NODE_NAME, context.watches());
      var _ = state.everything(CatalogTables.SERVICE_ID, context.watches());
      return new Indexed<>(
          Math.max(state.lastIndex(CatalogTables.NODES), state.lastIndex(CatalogTables.SERVICES)),
          of(state, context.store().digests()));
    }

    @Override
    public ResultFilter<Usage> filter() {
      return ResultFilter.none();
    }
  }
}
