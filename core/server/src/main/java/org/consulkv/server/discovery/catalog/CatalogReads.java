package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.operation.ConfigRead;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.view.ResultSubject.CachedRead;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewHistory;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations that read nodes and services. [HealthReads] has those that include checks.
public final class CatalogReads {
  private CatalogReads() {}

  /// A node, by its name or id, with the selected services.
  ///
  /// @param hasSeenNode whether the caller waits with an index above 1, and so may have seen the
  ///   node. Otherwise a missing node has no index, as in Consul
  public record OneNode(
      String name, Filter<Service> selection, WanAddresses addresses, boolean hasSeenNode)
      implements CatalogRead<Optional<NodeServices>> {
    @Override
    public Indexed<Optional<NodeServices>> evaluate(ReadContext context) {
      var node = CatalogQueries.nodeByNameOrId(context.snapshot(), context.watches(), name);
      if (node.value().isEmpty() && !hasSeenNode) {
        return context.snapshot().indexed(0, Optional.empty());
      }
      return node.map(found ->
          found
              .map(all -> new NodeServices(all.node(), selection.of(all.services())))
              .map(addresses::services));
    }

    @Override
    public ResultFilter<Optional<NodeServices>> filter() {
      return ReadableResults.NODE;
    }
  }

  public record Nodes(ListOptions<Node> options, WanAddresses addresses)
      implements CatalogRead<List<Node>> {
    @Override
    public Indexed<List<Node>> evaluate(ReadContext context) {
      return CatalogQueries.nodes(context.snapshot(), context.watches())
          .map(all -> addresses.nodes(options.of(context.snapshot(), all, node -> node)));
    }

    @Override
    public ResultFilter<List<Node>> filter() {
      return ReadableResults.NODES;
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return options.isInNaturalOrder() ? snapshot.version(CatalogTables.NODES) : null;
    }
  }

  /// The names and ids of all nodes, from which an agent answers DNS queries for missing ones.
  public record NodeNames() implements CatalogRead<List<String>>, CachedRead<List<String>> {
    @Override
    public Indexed<List<String>> evaluate(ReadContext context) {
      return CatalogQueries.nodes(context.snapshot(), context.watches())
          .map(all ->
              all.stream()
                  .filter(node -> CatalogPermissions.mayRead(context.authorizer(), node))
                  .flatMap(node -> Stream.of(node.name(), node.id()))
                  .filter(name -> !name.isEmpty())
                  .toList());
    }

    @Override
    public ResultFilter<List<String>> filter() {
      return ReadableResults.whileReading();
    }
  }

  /// The names of all services, each with the tags of its instances.
  public record Services()
      implements CatalogRead<Map<String, SortedSet<String>>>,
          CachedRead<Map<String, SortedSet<String>>> {
    @Override
    public Indexed<Map<String, SortedSet<String>>> evaluate(ReadContext context) {
      return context.store().digests().tags(context.snapshot(), context.watches());
    }

    @Override
    public ResultFilter<Map<String, SortedSet<String>>> filter() {
      return ReadableResults.SERVICES;
    }

    @Override
    public Object version(Snapshot snapshot) {
      return snapshot.version(CatalogTables.SERVICES);
    }
  }

  /// The services that have a selected instance, with the tags of those instances. The result does
  /// not name the nodes, so a caller could guess what it may not read. Of an instance on a hidden
  /// node, the selection therefore sees only the name and the tags.
  ///
  /// @param meta key-value pairs that the node must have
  /// @param selection the text of a filter of instances
  public record SelectedServices(Map<String, String> meta, String selection)
      implements CatalogRead<Map<String, SortedSet<String>>>,
          CachedRead<Map<String, SortedSet<String>>> {
    private static final Node HIDDEN = new Node("", "", "", "", null, null, Locality.NONE, 0, 0);

    @Override
    public void validate() {
      var _ = Filter.parse(selection, CatalogSelectors.INSTANCE);
    }

    @Override
    public Indexed<Map<String, SortedSet<String>>> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      WatchSet watches = context.watches();
      Authorizer caller = context.authorizer();
      Indexed<List<Node>> nodes = CatalogQueries.nodes(snapshot, watches);
      var _ = snapshot.everything(CatalogTables.SERVICE_NAME, watches);
      long index = Math.max(snapshot.lastIndex(CatalogTables.SERVICES), nodes.index());
      List<Instance> visible = new ArrayList<>();
      for (Node node : nodes.value()) {
        boolean readable = CatalogPermissions.mayRead(caller, node);
        if (ListOptions.hasAll(readable ? node : HIDDEN, meta)) {
          CatalogQueries.node(snapshot, WatchSet.NONE, node.name()).value().stream()
              .flatMap(found -> found.services().stream())
              .filter(service -> CatalogPermissions.mayRead(caller, service))
              .map(service -> readable ? new Instance(node, service) : onHiddenNode(service))
              .forEach(visible::add);
        }
      }
      Map<String, SortedSet<String>> services = new TreeMap<>();
      Filter.parse(selection, CatalogSelectors.INSTANCE)
          .of(visible)
          .forEach(instance -> add(services, instance.service()));
      return new Indexed<>(index, services);
    }

    private static Instance onHiddenNode(Service service) {
      return new Instance(
          HIDDEN, Service.of("", "", service.name(), 0).toBuilder().tags(service.tags()).build());
    }

    @Override
    public ResultFilter<Map<String, SortedSet<String>>> filter() {
      return ReadableResults.whileReading();
    }

    private static void add(Map<String, SortedSet<String>> services, Service service) {
      SortedSet<String> tags = services.computeIfAbsent(service.name(), name -> new TreeSet<>());
      if (service.tags() != null) {
        tags.addAll(service.tags());
      }
    }
  }

  /// The instances of a service that have all of the tags.
  ///
  /// @param connect whether to return the instances that the service mesh uses to reach the
  ///   service; as in Consul, tags then have no effect
  /// @param waits whether it is a blocking query. With `connect`, its index then advances with
  ///   every instance, and not only with the first as in Consul
  public record Instances(
      String service,
      boolean connect,
      List<String> tags,
      ListOptions<Instance> options,
      WanAddresses addresses,
      boolean waits)
      implements CatalogRead<List<Instance>>, ViewRead<Health, List<Instance>> {
    public Instances {
      tags = connect ? List.of() : tags;
      waits &= connect; // so that other reads share their response
    }

    @Override
    public Indexed<List<Instance>> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      Indexed<List<Instance>> found =
          connect
              ? GatewayQueries.meshNodes(snapshot, context.watches(), service)
              : CatalogQueries.serviceNodes(snapshot, context.watches(), service);
      if (waits) {
        long index = GatewayQueries.meshHealth(snapshot, context.watches(), service).index();
        found = new Indexed<>(Math.max(index, found.index()), found.value());
      }
      return found.map(all -> select(all, options, snapshot));
    }

    @Override
    public Optional<Subject<Health>> subject() {
      HealthReads.Target target = connect ? HealthReads.Target.CONNECT : HealthReads.Target.DIRECT;
      return Optional.of(InstanceLookup.subject(service, target, options.near()));
    }

    @Override
    public List<Instance> select(View<Health> view, Snapshot meter, ViewHistory history) {
      return select(
          view.rows().stream().map(one -> new Instance(one.node(), one.service())).toList(),
          options.unsorted(),
          meter);
    }

    @Override
    public boolean isBelowThreshold(View<Health> view) {
      return false;
    }

    private List<Instance> select(
        List<Instance> all, ListOptions<Instance> selection, Snapshot snapshot) {
      List<Instance> tagged = tagged(snapshot, all, Instance::service, tags);
      return addresses.instances(selection.of(snapshot, tagged, Instance::node));
    }

    @Override
    public ResultFilter<List<Instance>> filter() {
      return connect
          ? ReadableResults.proxiesOf(service, ReadableResults.INSTANCES)
          : ReadableResults.INSTANCES;
    }

    @Override
    public @Nullable Object version(Snapshot snapshot) {
      return options.isInNaturalOrder() && !connect
          ? CatalogQueries.serviceVersion(snapshot, service)
          : null;
    }
  }

  /// Whether a service has an instance, with the index of its instances. It serves metrics and the
  /// headers of errors. The value is not filtered, so it must not be sent to the caller.
  public record Exists(String service) implements CatalogRead<Boolean> {
    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      return CatalogQueries.serviceExists(context.snapshot(), context.watches(), service);
    }

    @Override
    public ResultFilter<Boolean> filter() {
      return ResultFilter.none();
    }
  }

  /// The services behind a gateway; empty if it has no configuration entry.
  public record GatewayServices(String gateway)
      implements ConfigRead<Optional<List<GatewayService>>> {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.READ, gateway);
    }

    @Override
    public Indexed<Optional<List<GatewayService>>> evaluate(ReadContext context) {
      return GatewayQueries.services(context.snapshot(), context.watches(), gateway);
    }

    @Override
    public ResultFilter<Optional<List<GatewayService>>> filter() {
      return ReadableResults.GATEWAY_SERVICES;
    }
  }

  /// The elements whose service has all of the tags; their case is ignored.
  static <T> List<T> tagged(
      Snapshot snapshot, List<T> all, Function<T, Service> serviceOf, List<String> tags) {
    if (tags.isEmpty()) {
      return all;
    }
    snapshot.visit((long) tags.size() * all.size());
    return all.stream().filter(each -> hasTags(serviceOf.apply(each), tags)).toList();
  }

  private static boolean hasTags(Service service, List<String> tags) {
    List<String> own = service.tags() == null ? List.of() : service.tags();
    return tags.stream().allMatch(tag -> own.stream().anyMatch(it -> FoldedName.same(tag, it)));
  }
}
