package org.consulkv.server.discovery.overview;

import java.util.Map;
import java.util.TreeMap;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;

/// The size of a datacenter's catalog, as `GET /v1/operator/usage` reports it.
///
/// @param connectServiceInstances the number of proxies, gateways and native instances by kind
/// @param billableServiceInstances the instances that are neither proxies, gateways nor servers
public record Usage(
    int services,
    int serviceInstances,
    Kinds connectServiceInstances,
    int billableServiceInstances,
    int nodes) {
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

    static Kinds of(Map<String, Integer> counts) {
      return new Kinds(
          counts.getOrDefault(NATIVE, 0),
          counts.getOrDefault(Service.PROXY, 0),
          counts.getOrDefault(Service.INGRESS_GATEWAY, 0),
          counts.getOrDefault(Service.MESH_GATEWAY, 0),
          counts.getOrDefault(Service.TERMINATING_GATEWAY, 0));
    }
  }

  public static final JsonMapping<Usage> JSON =
      JsonMapping.of(Usage.class)
          .field("Services")
          .field("ServiceInstances")
          .field("ConnectServiceInstances", Kinds.JSON)
          .field("BillableServiceInstances")
          .field("Nodes");

  /// Whether an instance is neither a proxy, a gateway nor a server.
  public static boolean isBillable(Service service) {
    return service.kind().isEmpty() && !FoldedName.same(service.name(), "consul");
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
      var nodes = CatalogQueries.nodes(state, context.watches());
      var names = CatalogQueries.services(state, context.watches());
      var _ = state.everything(CatalogTables.SERVICE_ID, context.watches());
      Map<String, Integer> kinds = new TreeMap<>();
      int instances = 0;
      int billable = 0;
      var rows = state.rows(CatalogTables.SERVICES);
      for (Service service = rows.next(); service != null; service = rows.next()) {
        instances++;
        if (!service.kind().isEmpty()) {
          kinds.merge(service.kind(), 1, Integer::sum);
        } else if (isBillable(service)) {
          billable++;
        }
        if (service.mesh().connectNative()) {
          kinds.merge(NATIVE, 1, Integer::sum);
        }
      }
      return new Indexed<>(
          Math.max(state.lastIndex(CatalogTables.NODES), state.lastIndex(CatalogTables.SERVICES)),
          new Usage(
              names.value().size(), instances, Kinds.of(kinds), billable, nodes.value().size()));
    }

    @Override
    public ResultFilter<Usage> filter() {
      return ResultFilter.none();
    }
  }
}
