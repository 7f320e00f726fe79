package org.consulkv.benchmarks.load;

import static org.consulkv.benchmarks.load.LargeCatalog.LARGE;
import static org.consulkv.benchmarks.load.LargeCatalog.smallService;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Reads of a [LargeCatalog], one at a time, each after a change of an instance, usually of the
/// large service. A fleet of this size is never still, and a still one would be answered from
/// caches.
///
/// Threading: confined to one thread.
final class CatalogLookups implements AutoCloseable {
  private static final int LEAST_LOOKUPS = 3;

  /// A prime, so that consecutive lookups are about services far from each other.
  private static final int STRIDE = 7919;

  private final LargeCatalog catalog;
  private final Client client;
  private final DnsClient dns;
  private int changes;

  private static final class Cost {
    final Histogram latencies = new Histogram();
    long totalNanos;
    long lastBytes;

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT,
          "median %.2f ms, mean %.2f ms, %,d bytes",
          latencies.millisAt(0.5),
          totalNanos / 1e6 / latencies.total(),
          lastBytes);
    }
  }

  private interface Lookup {
    /// Returns the length of the response.
    long ask(int number) throws IOException;
  }

  /// @param changed returns the instance that changes before a lookup
  private record Kind(IntUnaryOperator changed, Lookup lookup) {}

  CatalogLookups(ServerProcess server, LargeCatalog catalog) throws IOException {
    this.catalog = catalog;
    client = Client.connect(server.http());
    dns = new DnsClient(server);
  }

  /// Returns a line for each kind of lookup. The two servers are measured alternately, so that
  /// other work on the machine affects them alike.
  List<String> compareWith(CatalogLookups baseline, Setting setting) throws IOException {
    List<String> lines = new ArrayList<>();
    for (Map.Entry<String, Kind> entry : kinds().entrySet()) {
      Kind other = Objects.requireNonNull(baseline.kinds().get(entry.getKey()));
      String costs = "";
      for (Duration duration : List.of(setting.warmUp(), setting.measured())) {
        var own = new Cost();
        var others = new Cost();
        long endNanos = System.nanoTime() + duration.toNanos();
        while (own.latencies.total() < LEAST_LOOKUPS || System.nanoTime() < endNanos) {
          changeAndAsk(entry.getValue(), own);
          baseline.changeAndAsk(other, others);
        }
        costs = own + " (with " + baseline.catalog.instances() + " instances: " + others + ")";
      }
      lines.add(entry.getKey() + ": " + costs);
    }
    return lines;
  }

  private Map<String, Kind> kinds() {
    IntUnaryOperator ofLarge = number -> number % catalog.largeInstances();
    IntUnaryOperator ofAny = number -> catalog.firstInstanceOf(any(number));
    var kinds = new LinkedHashMap<String, Kind>();
    kinds.put("HTTP, an unchanged small service", new Kind(ofLarge, get(health(smallService(0)))));
    kinds.put(
        "HTTP, a changed small service",
        new Kind(ofAny, number -> get(health(smallService(any(number)))).ask(number)));
    kinds.put("HTTP, the large service", new Kind(ofLarge, get(health(LARGE))));
    kinds.put("DNS, an unchanged small service", new Kind(ofLarge, srv(_ -> smallService(0))));
    kinds.put(
        "DNS, a changed small service", new Kind(ofAny, srv(number -> smallService(any(number)))));
    kinds.put("DNS, the large service", new Kind(ofLarge, srv(_ -> LARGE)));
    kinds.put(
        "DNS, an unknown address",
        new Kind(ofAny, _ -> dns.ask("1.0.168.192.in-addr.arpa", DnsThroughput.Type.PTR)));
    kinds.put("list of services", new Kind(ofAny, get("/v1/catalog/services")));
    kinds.put("usage", new Kind(ofAny, get("/v1/operator/usage")));
    kinds.put("metrics", new Kind(ofAny, get("/v1/agent/metrics?format=prometheus")));
    kinds.put("overview of the web interface", new Kind(ofAny, get(MillionInstances.OVERVIEW)));
    kinds.put("consul health", new Kind(ofAny, get("/v1/internal/ui/checks")));
    return kinds;
  }

  static String health(String service) {
    return "/v1/health/service/" + service + "?passing";
  }

  private int any(int number) {
    return (int) ((long) number * STRIDE % catalog.smallServices());
  }

  private Lookup get(String path) {
    ByteBuffer request = Requests.get(path);
    return _ -> {
      client.sendOk(request.rewind());
      return client.responseBytes();
    };
  }

  private Lookup srv(IntFunction<String> service) {
    return number -> dns.resolveService(service.apply(number));
  }

  private void changeAndAsk(Kind kind, Cost cost) throws IOException {
    changes++;
    client.sendOk(catalog.instance(kind.changed().applyAsInt(changes), 10_000 + changes % 9973));
    long start = System.nanoTime();
    cost.lastBytes = kind.lookup().ask(changes);
    long nanos = System.nanoTime() - start;
    cost.latencies.add(nanos);
    cost.totalNanos += nanos;
  }

  @Override
  public void close() throws IOException {
    dns.close();
    client.close();
  }
}
