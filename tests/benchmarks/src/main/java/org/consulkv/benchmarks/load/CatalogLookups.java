package org.consulkv.benchmarks.load;

import static org.consulkv.benchmarks.load.LargeCatalog.LARGE;
import static org.consulkv.benchmarks.load.LargeCatalog.smallService;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Reads of a [LargeCatalog], one at a time, each after a change of an instance, usually of the
/// large service. A fleet of this size is never still, and a still one would be answered from
/// caches.
///
/// Threading: confined to one thread.
final class CatalogLookups implements AutoCloseable {
  private static final Duration DNS_TIMEOUT = Duration.ofMinutes(1);
  private static final int LEAST_LOOKUPS = 3;

  /// A prime, so that consecutive lookups are about services far from each other.
  private static final int STRIDE = 7919;

  private final LargeCatalog catalog;
  private final Client client;
  private final DatagramSocket dns = new DatagramSocket();
  private final byte[] received = new byte[1 << 16];
  private int changes;

  /// @param bytes of the last response
  record Cost(double medianMillis, double meanMillis, long bytes) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "median %.2f ms, mean %.2f ms, %,d bytes", medianMillis, meanMillis, bytes);
    }
  }

  private interface Lookup {
    /// Returns the length of the response.
    long ask(int number) throws IOException;
  }

  /// @param changed returns the instance that changes before a lookup
  private record Kind(IntUnaryOperator changed, Lookup lookup) {}

  private CatalogLookups(ServerProcess server, LargeCatalog catalog) throws IOException {
    this.catalog = catalog;
    client = Client.connect(server.http());
    dns.connect(server.dns());
    dns.setSoTimeout((int) DNS_TIMEOUT.toMillis());
  }

  /// Returns the cost of each kind of lookup, by its name.
  static Map<String, Cost> measure(ServerProcess server, LargeCatalog catalog, Setting setting)
      throws IOException {
    try (var lookups = new CatalogLookups(server, catalog)) {
      Map<String, Cost> costs = new LinkedHashMap<>();
      for (Map.Entry<String, Kind> kind : lookups.kinds().entrySet()) {
        var _ = lookups.repeat(kind.getValue(), setting.warmUp());
        costs.put(kind.getKey(), lookups.repeat(kind.getValue(), setting.measured()));
      }
      return costs;
    }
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
        new Kind(ofAny, _ -> ask("1.0.168.192.in-addr.arpa", DnsThroughput.Type.PTR)));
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
    return number -> {
      long bytes = ask(service.apply(number) + ".service.consul", DnsThroughput.Type.SRV);
      if (ByteBuffer.wrap(received).getShort(6) == 0) {
        throw new IOException("no records for " + service.apply(number));
      }
      return bytes;
    };
  }

  private long ask(String name, DnsThroughput.Type type) throws IOException {
    ByteBuffer question = DnsThroughput.question(name, type);
    byte[] message = new byte[question.remaining()];
    question.get(message);
    dns.send(new DatagramPacket(message, message.length));
    var response = new DatagramPacket(received, received.length);
    dns.receive(response);
    return response.getLength();
  }

  private Cost repeat(Kind kind, Duration duration) throws IOException {
    var latencies = new Histogram();
    long totalNanos = 0;
    long bytes = 0;
    long endNanos = System.nanoTime() + duration.toNanos();
    while (latencies.total() < LEAST_LOOKUPS || System.nanoTime() < endNanos) {
      changes++;
      client.sendOk(catalog.instance(kind.changed().applyAsInt(changes), 10_000 + changes % 9973));
      long start = System.nanoTime();
      bytes = kind.lookup().ask(changes);
      long nanos = System.nanoTime() - start;
      latencies.add(nanos);
      totalNanos += nanos;
    }
    return new Cost(latencies.millisAt(0.5), totalNanos / 1e6 / latencies.total(), bytes);
  }

  @Override
  public void close() throws IOException {
    dns.close();
    client.close();
  }
}
