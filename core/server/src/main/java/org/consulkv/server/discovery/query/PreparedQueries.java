package org.consulkv.server.discovery.query;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.coordinate.Distances;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.radix.WatchSet;

/// Executes prepared queries.
///
/// Threading: thread-safe.
public final class PreparedQueries {

  /// More than any name in DNS. Executing a query needs no permission, so the lookup of a longer
  /// name waits for its caller's turn.
  private static final int SHORT_NAME_CHARS = 256;

  private final Supplier<Snapshot> snapshots;
  private final RandomSource randomSource;
  private final AclResolver acl;
  private final QueryEvaluator evaluator;
  private final HealthThresholds thresholds;
  private final String datacenter;
  private volatile RemoteDatacenters others = RemoteDatacenters.NONE;

  public PreparedQueries(
      Supplier<Snapshot> snapshots,
      RandomSource randomSource,
      AclResolver acl,
      QueryEvaluator evaluator,
      HealthThresholds thresholds,
      String datacenter) {
    this.thresholds = thresholds;
    this.evaluator = evaluator;

    this.snapshots = snapshots;
    this.randomSource = randomSource;
    this.acl = acl;
    this.datacenter = datacenter;
  }

  /// One execution.
  ///
  /// @param secret the caller's
  record Request(String nameOrId, ExecuteOptions options, String secret) {
    /// The secret with which the query is executed: its own, or else the caller's.
    String token(PreparedQuery query) {
      return query.token().isEmpty() ? secret : query.token();
    }
  }

  /// Generates an id that no query has.
  QueryId unusedId(Snapshot state) {
    QueryId id = new QueryId(randomSource.uuid());
    while (QueryQueries.get(state, WatchSet.NONE, id).value().isPresent()) {
      id = new QueryId(randomSource.uuid());
    }
    return id;
  }

  /// Finds a query by its name or id. If a name matches a template, its placeholders are replaced.
  ///
  /// @throws ApiException if the id is that of a template, which can only be executed by name
  static Optional<PreparedQuery> resolve(Snapshot snapshot, String nameOrId) {
    return find(snapshot, nameOrId).map(query -> QueryTemplates.render(query, nameOrId));
  }

  /// Whether [#resolve] must not run on an event loop.
  static boolean isCostly(Snapshot snapshot, String nameOrId) {
    return nameOrId.length() > SHORT_NAME_CHARS
        || find(snapshot, nameOrId).filter(QueryTemplates::hasRegex).isPresent();
  }

  /// As [#resolve], for any thread.
  CompletableFuture<Optional<PreparedQuery>> resolveAsync(
      CallerId caller, Snapshot snapshot, String nameOrId) {
    return isCostly(snapshot, nameOrId)
        ? onWorker(caller, nameOrId, () -> resolve(snapshots.get(), nameOrId))
        : CompletableFuture.completedFuture(resolve(snapshot, nameOrId));
  }

  private <T> CompletableFuture<T> onWorker(CallerId caller, String nameOrId, Supplier<T> work) {
    return evaluator.supply(caller, 2L * nameOrId.length(), work);
  }

  private static Optional<PreparedQuery> find(Snapshot snapshot, String nameOrId) {
    Optional<QueryId> id = QueryId.parse(nameOrId);
    if (id.isEmpty()) {
      return QueryQueries.named(snapshot, nameOrId);
    }
    Optional<PreparedQuery> query = QueryQueries.get(snapshot, WatchSet.NONE, id.get()).value();
    if (query.isPresent() && query.get().isTemplate()) {
      throw new ApiException(
          ErrorKind.REFUSED, "prepared query templates can only be resolved up by name, not by ID");
    }
    return query;
  }

  /// The known datacenters, nearest first.
  CompletableFuture<List<String>> datacenters() {
    return others.nearestFirst().get();
  }

  /// Sets the client for other datacenters, which are used if this one has no instances.
  public void reach(RemoteDatacenters reachable) {
    others = reachable;
  }

  /// Executes a query, in other datacenters if this one has no matching instances.
  ///
  /// @return empty if the query does not exist
  /// @throws ApiException if the id is that of a template
  CompletableFuture<Optional<QueryResult>> executeAnywhere(
      CallerId caller, Snapshot snapshot, Request request) {
    String nameOrId = request.nameOrId();
    if (acl.usesPrimary(snapshot)) {
      CompletableFuture<Optional<PreparedQuery>> found =
          nameOrId.length() > SHORT_NAME_CHARS
              ? onWorker(caller, nameOrId, () -> find(snapshots.get(), nameOrId))
              : CompletableFuture.completedFuture(find(snapshot, nameOrId));
      return found
          .thenApply(query -> query.map(request::token).orElse(request.secret()))
          .thenCompose(token -> acl.load(snapshot, token))
          .thenCompose(_ -> executeWithFailover(caller, snapshot, request));
    }
    return executeWithFailover(caller, snapshot, request);
  }

  private CompletableFuture<Optional<QueryResult>> executeWithFailover(
      CallerId caller, Snapshot snapshot, Request request) {
    CompletableFuture<Optional<QueryResult>> result =
        isCostly(snapshot, request.nameOrId())
            ? null
            : QueryEvaluator.ifShort(
                () -> withFailover(execute(snapshot, request, QueryLength.SHORT), request));
    return result != null
        ? result
        : onWorker(caller, request.nameOrId(), () -> execute(snapshots.get(), request))
            .thenCompose(here -> withFailover(here, request));
  }

  private CompletableFuture<Optional<QueryResult>> withFailover(
      Optional<QueryResult> here, Request request) {
    if (here.isEmpty()
        || here.get().isHealthy()
        || !DatacenterFailover.isWanted(here.get().query())) {
      return CompletableFuture.completedFuture(here);
    }
    return DatacenterFailover.from(here.get(), others, request).thenApply(Optional::of);
  }

  /// Executes a query in this datacenter only. Returns only instances that the query's token, or
  /// else the caller's, may read.
  ///
  /// @return empty if the query does not exist
  /// @throws ApiException if the id is that of a template
  Optional<QueryResult> execute(Snapshot snapshot, Request request) {
    return execute(snapshot, request, QueryLength.LONG);
  }

  private Optional<QueryResult> execute(Snapshot snapshot, Request request, QueryLength length) {
    return resolve(snapshot, request.nameOrId())
        .map(query -> {
          Authorizer caller = acl.resolve(snapshot, request.token(query)).authorizer();
          return QueryEvaluator.bounded(
              snapshot, length, state -> execute(state, query, request.options(), caller));
        });
  }

  QueryResult execute(
      Snapshot snapshot, PreparedQuery query, ExecuteOptions options, Authorizer caller) {
    List<Health> selected = new ArrayList<>();
    String service = query.service().service();
    boolean connect = options.connect() || query.service().connect();
    Indexed<List<Health>> found =
        connect
            ? GatewayQueries.meshHealth(snapshot, WatchSet.NONE, service)
            : CatalogQueries.health(snapshot, WatchSet.NONE, service);
    // Proxies reveal where their destination runs, so listing them needs service:read for it.
    boolean mayList = !connect || caller.allows(Resource.SERVICE, Access.READ, service);
    for (Health instance : found.value()) {
      snapshot.visit(InstanceMatcher.cost(query.service(), instance));
      if (mayList
          && CatalogPermissions.mayRead(caller, instance)
          && InstanceMatcher.selects(query.service(), instance)) {
        selected.add(instance);
      }
    }
    InstanceSet usable =
        InstanceSet.of(thresholds, service, found.value())
            .with(selected)
            .admittedBy((one, below) -> InstanceMatcher.isHealthy(query.service(), one, below));
    List<Health> wanted = new ArrayList<>(usable.instances());
    shuffle(wanted);
    // The query's own token lends its permission to read, but not the secrets of checks.
    Authorizer viewer = query.token().isEmpty() ? caller : CheckSecrets.READER;
    List<Health> nodes = CheckSecrets.instances(viewer, sorted(snapshot, wanted, query, options));
    int limit = options.limit();
    return new QueryResult(
        query,
        limit > 0 && limit < nodes.size() ? List.copyOf(nodes.subList(0, limit)) : nodes,
        datacenter,
        0,
        usable.belowThreshold());
  }

  /// Sorts by distance if a node is given. Instances at the same distance stay in random order.
  private static List<Health> sorted(
      Snapshot snapshot, List<Health> found, PreparedQuery query, ExecuteOptions options) {
    String near = options.near().isEmpty() ? query.service().near() : options.near();
    String source =
        switch (near) {
          case "" -> "";
          case "_agent" -> options.agent();
          case "_ip" -> nodeAt(snapshot, options.source());
          default -> near;
        };
    return source.isEmpty()
        ? found
        : Distances.nearestFirst(snapshot, source, found, health -> health.node().name());
  }

  /// The name of the node with this address; empty if there is none.
  private static String nodeAt(Snapshot snapshot, String address) {
    return CatalogQueries.nodes(snapshot, WatchSet.NONE).value().stream()
        .filter(node -> isSame(node.address(), address))
        .map(Node::name)
        .findFirst()
        .orElse("");
  }

  /// The same IPv6 address can be written in several ways.
  private static boolean isSame(String one, String other) {
    if (one.equals(other)) {
      return true;
    }
    if (one.indexOf(':') < 0 || other.indexOf(':') < 0) {
      return false;
    }
    try {
      return InetAddress.ofLiteral(one).equals(InetAddress.ofLiteral(other));
    } catch (IllegalArgumentException notAddresses) {
      return false;
    }
  }

  private void shuffle(List<Health> list) {
    for (int i = list.size() - 1; i > 0; i--) {
      java.util.Collections.swap(list, i, (int) randomSource.below(i + 1));
    }
  }
}
