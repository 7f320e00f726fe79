package org.consulkv.server.discovery.query;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.state.Indexed;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes a prepared query in other datacenters, one after the other, until one has matching
/// instances. A datacenter that does not answer counts as one without instances. One that is below
/// its health threshold is the last resort.
///
/// Threading: one step at a time, on any thread.
final class DatacenterFailover {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.prepared_query");

  private final RemoteDatacenters others;
  private final PreparedQuery query;
  private final PreparedQueries.Request request;
  private final CompletableFuture<QueryResult> result = new CompletableFuture<>();
  private final Deque<String> left = new ArrayDeque<>();
  private QueryResult best;
  private int tried;

  private DatacenterFailover(
      RemoteDatacenters others, QueryResult here, PreparedQueries.Request request) {
    this.others = others;
    this.query = here.query();
    this.request = request;
    best = here;
  }

  /// Whether the query has failover datacenters.
  static boolean isWanted(PreparedQuery query) {
    Failover failover = query.service().failover();
    return failover.nearestN() > 0 || !named(failover).isEmpty();
  }

  /// @param here the result in this datacenter, which is not healthy
  static CompletableFuture<QueryResult> from(
      QueryResult here, RemoteDatacenters others, PreparedQueries.Request request) {
    DatacenterFailover failing = new DatacenterFailover(others, here, request);
    var _ =
        others
            .nearestFirst()
            .get()
            .whenComplete((known, failure) -> {
              failing.begin(failure == null ? known : List.of());
            });
    return failing.result;
  }

  private void begin(List<String> known) {
    Failover failover = query.service().failover();
    Set<String> wanted = new LinkedHashSet<>();
    known.stream()
        .filter(it -> !it.equals(best.datacenter()))
        .limit(Math.max(0, failover.nearestN()))
        .forEach(wanted::add);
    for (String datacenter : named(failover)) {
      if (known.contains(datacenter)) {
        wanted.add(datacenter);
      } else {
        LOG.atDebug().addKeyValue("datacenter", datacenter).log("skipping unknown datacenter");
      }
    }
    wanted.remove(best.datacenter());
    left.addAll(wanted);
    next();
  }

  private static List<String> named(Failover failover) {
    List<FailoverTarget> targets = failover.targets();
    List<String> named = new ArrayList<>();
    if (targets != null) {
      targets.stream()
          .map(FailoverTarget::datacenter)
          .filter(datacenter -> !datacenter.isEmpty())
          .forEach(named::add);
    }
    List<String> datacenters = failover.datacenters();
    if (datacenters != null) {
      named.addAll(datacenters);
    }
    return named;
  }

  private QueryResult kept() {
    return new QueryResult(query, best.nodes(), best.datacenter(), tried, best.belowThreshold());
  }

  private void next() {
    String datacenter = left.poll();
    if (datacenter == null || best.isHealthy()) {
      result.complete(best);
      return;
    }
    tried++;
    // The nodes that the options name are those of this datacenter.
    var options =
        new ExecuteOptions(request.options().limit(), request.options().connect(), "", "", "");
    var read = new QueryOperations.ExecuteRemote(query.withToken(""), options);
    AsyncErrors.whenDone(
        AsyncErrors.attempt(() -> others.sender().read(datacenter, read, request.token(query)))
            .thenApply(Indexed::value),
        (found, failure) -> {
          if (failure == null) {
            var there =
                new QueryResult(
                    query, found.instances(), datacenter, tried, found.belowThreshold());
            best = there.isHealthy() || best.nodes().isEmpty() ? there : kept();
          } else {
            LOG.atWarn()
                .addKeyValue("datacenter", datacenter)
                .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
                .log("failed to execute prepared query in remote datacenter");
            best = kept();
          }
          next();
        });
  }
}
