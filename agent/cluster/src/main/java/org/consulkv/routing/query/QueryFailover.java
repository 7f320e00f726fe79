package org.consulkv.routing.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.discovery.catalog.InstanceSet;
import org.consulkv.server.discovery.query.QueryOperations.ExecuteRemote;
import org.consulkv.server.discovery.query.RemoteDatacenters;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;

/// Declares the remote operations of prepared queries, and connects their failover.
///
/// A datacenter whose servers have just timed out is skipped, and called in the background until it
/// answers. Otherwise each query would wait for it, and DNS clients would give up before the next
/// datacenter is asked.
///
/// Threading: thread-safe.
public final class QueryFailover {
  public static final List<RemoteOperation<?, ?>> OPERATIONS =
      List.of(
          RemoteOperation.action(QueryCalls.EXECUTE),
          RemoteOperation.read(QueryCalls.FAIL_OVER)
              .internal()
              .accepting(32 << 10)
              .within(Duration.ofSeconds(5)));

  /// A datacenter that takes longer to fail delays the query noticeably.
  private static final Duration SLOW = Duration.ofMillis(500);

  private static final Duration SKIPPED_FOR = Duration.ofSeconds(5);

  private final Cluster cluster;

  /// The datacenters whose last call has timed out.
  private final Map<String, Outage> outages = new ConcurrentHashMap<>();

  /// @param nanos when the call failed
  /// @param isProbed whether a further call is running
  private record Outage(long nanos, AtomicBoolean isProbed) {}

  private QueryFailover(Cluster cluster) {
    this.cluster = cluster;
  }

  /// @param datacenters returns all datacenters, the nearest first
  public static RemoteDatacenters through(
      Cluster cluster, Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters) {
    return new RemoteDatacenters(
        () ->
            datacenters
                .get()
                .thenApply(all -> all.stream().map(DatacenterCoordinates::datacenter).toList()),
        new QueryFailover(cluster)::read);
  }

  private CompletableFuture<Indexed<InstanceSet>> read(
      String datacenter, ExecuteRemote read, String token) {
    Outage outage = outages.get(datacenter);
    if (outage == null
        || (!outage.isProbed().get()
            && cluster.router().nanos() - outage.nanos() > SKIPPED_FOR.toNanos())) {
      return send(datacenter, read, token);
    }
    if (!outage.isProbed().getAndSet(true)) {
      var _ = send(datacenter, read, token); // only finds out whether the outage has ended
    }
    return CompletableFuture.failedFuture(
        new ApiException(ErrorKind.NO_SERVER, "No path to datacenter"));
  }

  private CompletableFuture<Indexed<InstanceSet>> send(
      String datacenter, ExecuteRemote read, String token) {
    long startNanos = cluster.router().nanos();
    return cluster
        .read(read, CallOptions.of(token, QueryOptions.STALE).in(datacenter).withoutHolding())
        .whenComplete((_, failure) -> {
          long nowNanos = cluster.router().nanos();
          if (failure != null
              && RpcErrors.isOutage(failure)
              && nowNanos - startNanos > SLOW.toNanos()) {
            outages.put(datacenter, new Outage(nowNanos, new AtomicBoolean()));
          } else {
            outages.remove(datacenter);
          }
        });
  }
}
