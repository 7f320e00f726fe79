package org.consulkv.server.discovery.catalog;

import org.consulkv.server.format.json.FieldSource;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// Reads nodes, services and checks in request bodies, and fills in what they leave out. Clients
/// may send back what they read from the catalog or from an agent.
public final class CatalogBody {
  private static final JsonMapping<Node> NODE = CatalogJson.NODE.accepts("PeerName");
  private static final JsonMapping<Check> CHECK = CatalogJson.CHECK.accepts("PeerName");
  private static final JsonMapping<Service> SERVICE =
      CatalogJson.SERVICE.accepts("ContentHash", "Datacenter", "PeerName");

  private CatalogBody() {}

  /// @param fields null for an empty node
  /// @param datacenter the datacenter to use if the node has none
  public static Node node(@Nullable FieldSource fields, String datacenter)
      throws JsonDecodeException {
    return in(datacenter, NODE.read(orEmpty(fields)));
  }

  static Node in(String datacenter, Node node) {
    return node.datacenter().isEmpty() ? node.withDatacenter(datacenter) : node;
  }

  /// @param fields null for an empty service
  public static Service service(@Nullable FieldSource fields, String node)
      throws JsonDecodeException {
    Service service = SERVICE.read(orEmpty(fields));
    return service.toBuilder()
        .node(node)
        .id(or(service.id(), service.name()))
        .build()
        .withDefaultPort();
  }

  /// @param fields null for an empty check
  /// @param node the node to use if the check has none
  public static Check check(@Nullable FieldSource fields, String node) throws JsonDecodeException {
    Check check = CHECK.read(orEmpty(fields));
    return check.withId(or(check.node(), node), or(check.id(), check.name()));
  }

  private static FieldSource orEmpty(@Nullable FieldSource fields) {
    return fields == null ? JsonObject.EMPTY : fields;
  }

  private static String or(String given, String fallback) {
    return given.isEmpty() ? fallback : given;
  }
}
