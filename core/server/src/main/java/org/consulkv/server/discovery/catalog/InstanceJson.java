package org.consulkv.server.discovery.catalog;

import static org.consulkv.server.format.json.FieldOption.NULL_AS_EMPTY;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// The JSON of services together with their nodes.
public final class InstanceJson {
  /// An instance and its node as one flat object.
  public static final JsonMapping<Instance> FLAT =
      JsonMapping.of(Instance.class)
          .include("node", CatalogJson.FLAT_NODE)
          .include(
              "service",
              CatalogJson.SERVICE
                  .always("Kind", "Port", "SocketPath")
                  .change("Meta", NULL_AS_EMPTY)
                  .after("TaggedAddresses", "Weights")
                  .rename(InstanceJson::prefixed));

  /// An instance with its node and the checks that determine its health.
  public static final JsonMapping<Health> HEALTH =
      JsonMapping.of(Health.class)
          .field("Node", CatalogJson.NODE)
          .field("Service", CatalogJson.SERVICE)
          .field("Checks", CatalogJson.CHECK.list());

  /// A node with a map of its services by id.
  public static final JsonMapping<NodeServices> NODE_SERVICES =
      JsonMapping.of(NodeServices.class)
          .field("Node", CatalogJson.NODE)
          .computed("Services", CatalogJson.SERVICE.map(), found -> byId(found.services()));

  private record Found(Optional<Node> node, @Nullable List<Service> services) {}

  /// A node with a list of its services; both are `null` if there is no such node.
  public static final JsonType<Optional<NodeServices>> NODE_SERVICE_LIST =
      JsonMapping.of(Found.class)
          .field("Node", CatalogJson.NODE)
          .field("Services", CatalogJson.SERVICE.list())
          .from(it ->
              new Found(it.map(NodeServices::node), it.map(NodeServices::services).orElse(null)));

  private InstanceJson() {}

  private static String prefixed(String name) {
    return switch (name) {
      case "Service" -> "ServiceName";
      case "CreateIndex", "ModifyIndex" -> name;
      default -> "Service" + name;
    };
  }

  private static Map<String, Service> byId(List<Service> services) {
    Map<String, Service> byId = new LinkedHashMap<>();
    services.forEach(service -> byId.put(service.id(), service));
    return byId;
  }
}
