package org.consulkv.state.catalog;

import java.util.Optional;
import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// The tables of nodes, services and checks. Names are compared without case.
public final class CatalogTables {
  private CatalogTables() {}

  /// Identifies a service or check on a node.
  public record NodeScopedId(String node, String id) implements Comparable<NodeScopedId> {
    /// Keeps hash tables fast if many IDs have the same hash code.
    @Override
    public int compareTo(NodeScopedId other) {
      int order = node.compareTo(other.node);
      return order != 0 ? order : id.compareTo(other.id);
    }
  }

  /// The index at which a service, its nodes or its checks last changed. There is a row for each
  /// service that has instances. The row with an empty name has the index at which any service last
  /// lost its last instance.
  public record ServiceChange(String service, long index) {}

  public static final Index<Node, String> NODE_NAME =
      Index.unique("name", Node::name, Index::nameKey);

  /// Nodes by their UUID, without those that have none.
  public static final Index<Node, String> NODE_ID =
      Index.sparse(
          "id", node -> Optional.of(node.id()).filter(id -> !id.isEmpty()), Index::nameKey);

  public static final Table<Node> NODES =
      Table.of(5, CatalogCodec.NODE, Node::modifyIndex, NODE_NAME, NODE_ID);

  public static final Index<Service, NodeScopedId> SERVICE_ID =
      Index.unique(
          "id",
          service -> new NodeScopedId(service.node(), service.id()),
          at -> Index.nameKey(at.node(), at.id()));

  /// The instances of a service, in the order of their nodes.
  public static final Index<Service, String> SERVICE_NAME =
      Index.shared("name", Service::name, Index::nameKey);

  /// The instances through which mesh clients reach a service.
  static final Index<Service, String> SERVICE_CONNECT =
      Index.sparse("connect", Service::connectName, Index::nameKey);

  public static final Table<Service> SERVICES =
      Table.of(
          6, CatalogCodec.SERVICE, Service::modifyIndex, SERVICE_ID, SERVICE_NAME, SERVICE_CONNECT);

  public static final Index<Check, NodeScopedId> CHECK_ID =
      Index.unique(
          "id",
          check -> new NodeScopedId(check.node(), check.id()),
          at -> Index.nameKey(at.node(), at.id()));

  /// The checks of all instances of a service.
  public static final Index<Check, String> CHECK_SERVICE =
      Index.sparse(
          "service",
          check -> Optional.of(check.serviceName()).filter(name -> !name.isEmpty()),
          Index::nameKey);

  /// The checks of a service on a node. The checks of the node itself have an empty service id.
  public static final Index<Check, NodeScopedId> CHECK_NODE_SERVICE =
      Index.shared(
          "node-service",
          check -> new NodeScopedId(check.node(), check.serviceId()),
          at -> Index.nameKey(at.node(), at.id()));

  public static final Index<Check, String> CHECK_STATUS =
      Index.shared("status", Check::status, Index::nameKey);

  /// The checks that follow a session, by their node and the session's name.
  public static final Index<Check, NodeScopedId> CHECK_SESSION =
      Index.sparse(
          "session",
          check -> check.sessionName().map(name -> new NodeScopedId(check.node(), name)),
          at -> Index.nameKey(at.node(), at.id()));

  public static final Table<Check> CHECKS =
      Table.of(
              7,
              CatalogCodec.CHECK,
              Check::modifyIndex,
              CHECK_ID,
              CHECK_SERVICE,
              CHECK_NODE_SERVICE,
              CHECK_STATUS,
              CHECK_SESSION)
          .withCascadeBytes(CatalogTables::rewriteBytes);

  /// Name of the row with the index at which any service last lost its last instance.
  public static final String LAST_INSTANCE_REMOVED = "";

  public static final Index<ServiceChange, String> CHANGE_SERVICE =
      Index.unique("service", ServiceChange::service, Index::nameKey);

  public static final Table<ServiceChange> SERVICE_CHANGES =
      Table.of(8, CatalogCodec.SERVICE_CHANGE, ServiceChange::index, CHANGE_SERVICE);

  /// The start or end of a session rewrites all checks that follow it, and their histories, which
  /// are smaller.
  private static int rewriteBytes(Check check, int storedBytes) {
    return check.sessionName().isPresent() ? storedBytes + storedBytes / 2 : 0;
  }
}
