package org.consulkv.benchmarks.simulation;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.retry.RawRequest;
import org.consulkv.routing.router.Router;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.catalog.HealthFilter;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.ListOptions;
import org.consulkv.server.discovery.catalog.WanAddresses;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.catalog.CatalogQueries.Health;

/// An application that watches the healthy instances of the large service with blocking queries.
/// The server evaluates the real query, but answers only with the index and two counts.
///
/// Threading: confined to the simulation's thread.
final class ServiceWatch {
  static final String METHOD = "benchmark.health";
  static final String SERVICE = "web";

  /// The deployment changes the port of the instances.
  static final int OLD_PORT = 8080;

  static final int NEW_PORT = 8081;

  private static final Duration MAX_WAIT = Duration.ofMinutes(5);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final HealthReads.Instances READ =
      new HealthReads.Instances(
          SERVICE,
          HealthReads.Target.DIRECT,
          HealthFilter.PASSING,
          List.of(),
          new ListOptions<>(Map.of(), Filter.parse("", CatalogSelectors.HEALTH), ""),
          new WanAddresses(Machine.DATACENTER, Machine.DATACENTER));

  private final Router router;
  private final Timers timers;
  private long index;
  private int instances;
  private int deployed;
  private boolean failed;

  ServiceWatch(Router router, Timers timers) {
    this.router = router;
    this.timers = timers;
  }

  /// Whether the last query succeeded, and had so many instances, all with this port.
  boolean sees(int expected, int port) {
    return !failed && instances == expected && deployed == (port == NEW_PORT ? expected : 0);
  }

  void query() {
    Bytes request = Bytes.owning(ByteBuffer.allocate(8).putLong(failed ? 0 : index).array());
    var _ =
        RawRequest.send(router, Destination.ANY_SERVER, true, METHOD, request, MAX_WAIT)
            .whenComplete((response, _) -> {
              failed = response == null;
              if (response != null) {
                ByteBuffer in = ByteBuffer.wrap(response.toArray());
                index = in.getLong();
                instances = in.getInt();
                deployed = in.getInt();
              }
              timers.after(PAUSE, this::query);
            });
  }

  static CompletableFuture<Bytes> answer(Server server, Bytes request) {
    long index = ByteBuffer.wrap(request.toArray()).getLong();
    var read =
        server
            .gateway()
            .read(
                CallWorkers.PROCESS.envelope(""),
                READ,
                QueryOptions.STALE.blocking(index, MAX_WAIT));
    return AsyncErrors.cancelling(
        read,
        read.thenApply(found -> {
          List<Health> all = found.value();
          long deployed = all.stream().filter(it -> it.service().port() == NEW_PORT).count();
          ByteBuffer out = ByteBuffer.allocate(16).putLong(found.index());
          return Bytes.owning(out.putInt(all.size()).putInt((int) deployed).array());
        }));
  }
}
