package org.consulkv.http.catalog;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.read.SelfFilteringQuery;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.catalog.CatalogPermissions;
import org.consulkv.server.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The queries of `GET /v1/catalog`.
final class CatalogReads {
  private static final ResponseFormat<Optional<NodeServices>> NODE =
      ResponseFormat.json((json, found) -> {
        if (found.isPresent()) {
          InstanceJson.nodeServices(json, found.get());
        } else {
          json.writeNull();
        }
      });
  private static final ResponseFormat<Optional<NodeServices>> NODE_LIST =
      ResponseFormat.json(InstanceJson::nodeServiceList);
  private static final ResponseFormat<List<Node>> NODES = ResponseFormat.list(CatalogJson::node);
  private static final ResponseFormat<List<Instance>> INSTANCES =
      ResponseFormat.list(InstanceJson::flat);
  private static final ResponseFormat<Map<String, SortedSet<String>>> SERVICES =
      ResponseFormat.json(InstanceJson::services);

  private CatalogReads() {}

  /// @param asList whether the services are written as a list instead of a map by id
  record OneNode(
      String name, Filter<Service> filter, WanAddresses addresses, boolean asList, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<NodeServices>>> {
    @Override
    public Indexed<ReadResult<Optional<NodeServices>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<NodeServices>> found =
          CatalogQueries.nodeByNameOrId(snapshot, watches, name);
      Optional<NodeServices> selected =
          found
              .value()
              .map(all -> new NodeServices(all.node(), filter.of(all.services())))
              .map(addresses::services);
      return new Indexed<>(
          found.index(), new ReadResult<>(selected, asList ? NODE_LIST : NODE, pretty));
    }
  }

  record Nodes(ListOptions<Node> listOptions, WanAddresses addresses, boolean pretty)
      implements BlockingQuery<ReadResult<List<Node>>> {
    @Override
    public Indexed<ReadResult<List<Node>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Node>> found = CatalogQueries.nodes(snapshot, watches);
      List<Node> nodes = listOptions.of(snapshot, found.value(), node -> node);
      return new Indexed<>(found.index(), new ReadResult<>(addresses.nodes(nodes), NODES, pretty));
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return listOptions.isInNaturalOrder() ? snapshot.version(CatalogTables.NODES) : null;
    }
  }

  record Services(boolean pretty)
      implements BlockingQuery<ReadResult<Map<String, SortedSet<String>>>> {
    @Override
    public Indexed<ReadResult<Map<String, SortedSet<String>>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Indexed<Map<String, SortedSet<String>>> found = CatalogQueries.services(snapshot, watches);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), SERVICES, pretty));
    }

    @Override
    public Object version(Snapshot snapshot) {
      return snapshot.version(CatalogTables.SERVICES);
    }
  }

  /// The services on nodes with some metadata. The result does not name the nodes, so those that
  /// the caller may not read are skipped here. Otherwise it could guess their metadata.
  record ServicesOfNodes(Map<String, String> meta, boolean pretty, Authorizer caller)
      implements SelfFilteringQuery<Map<String, SortedSet<String>>> {
    @Override
    public ServicesOfNodes forCaller(Authorizer other) {
      return new ServicesOfNodes(meta, pretty, other);
    }

    @Override
    public Indexed<ReadResult<Map<String, SortedSet<String>>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      long index =
          Math.max(
              CatalogQueries.services(snapshot, watches).index(),
              ListOptions.watchNodeMeta(snapshot, watches, meta));
      Map<String, SortedSet<String>> services = new TreeMap<>();
      for (Node node : CatalogQueries.nodes(snapshot, watches).value()) {
        if (ListOptions.hasAll(node, meta) && CatalogPermissions.mayRead(caller, node)) {
          CatalogQueries.node(snapshot, watches, node.name()).value().stream()
              .flatMap(found -> found.services().stream())
              .filter(service -> CatalogPermissions.mayRead(caller, service))
              .forEach(service -> add(services, service));
        }
      }
      return new Indexed<>(index, new ReadResult<>(services, SERVICES, pretty));
    }

    private static void add(Map<String, SortedSet<String>> services, Service service) {
      SortedSet<String> tags = services.computeIfAbsent(service.name(), name -> new TreeSet<>());
      if (service.tags() != null) {
        tags.addAll(service.tags());
      }
    }
  }

  /// @param connect whether to return the instances that the service mesh uses to reach the service
  record Instances(
      String service,
      boolean connect,
      List<String> tags,
      ListOptions<Instance> listOptions,
      WanAddresses addresses,
      boolean pretty)
      implements BlockingQuery<ReadResult<List<Instance>>> {
    @Override
    public Indexed<ReadResult<List<Instance>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Instance>> found =
          connect
              ? CatalogQueries.connectNodes(snapshot, watches, service)
              : CatalogQueries.serviceNodes(snapshot, watches, service);
      snapshot.visit((long) tags.size() * found.value().size());
      List<Instance> tagged =
          tags.isEmpty()
              ? found.value()
              : found.value().stream()
                  .filter(instance -> tagged(instance.service(), tags))
                  .toList();
      List<Instance> instances = listOptions.of(snapshot, tagged, Instance::node);
      return new Indexed<>(
          found.index(), new ReadResult<>(addresses.instances(instances), INSTANCES, pretty));
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return listOptions.isInNaturalOrder() && !connect
          ? CatalogQueries.serviceVersion(snapshot, service)
          : null;
    }
  }

  /// Whether the service has all tags; their case is ignored.
  static boolean tagged(Service service, List<String> tags) {
    List<String> own = service.tags() == null ? List.of() : service.tags();
    return tags.stream().allMatch(tag -> own.stream().anyMatch(it -> FoldedName.same(tag, it)));
  }
}
