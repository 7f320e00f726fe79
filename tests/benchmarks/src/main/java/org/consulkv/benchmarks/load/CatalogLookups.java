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
import org.consulkv.benchmarks.load.Workload.Setting;

/// Reads of a [LargeCatalog], one at a time, each after a change of an instance of the large
/// service. A fleet of this size is never still, and a still one would be answered from caches.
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
      for (Map.Entry<String, Lookup> kind : lookups.kinds().entrySet()) {
        var _ = lookups.repeat(kind.getValue(), setting.warmUp());
        costs.put(kind.getKey(), lookups.repeat(kind.getValue(), setting.measured()));
      }
      return costs;
    }
  }

  private Map<String, Lookup> kinds() {
    var kinds = new LinkedHashMap<String, Lookup>();
    kinds.put("HTTP, one small service", get(health(smallService(0))));
    kinds.put("HTTP, each small service in turn", number -> get(health(any(number))).ask(number));
    kinds.put("HTTP, the large service", get(health(LARGE)));
    kinds.put("DNS, one small service", srv(_ -> smallService(0)));
    kinds.put("DNS, each small service in turn", srv(this::any));
    kinds.put("DNS, the large service", srv(_ -> LARGE));
    kinds.put(
        "DNS, unknown addresses",
        number ->
            ask(
                (number & 255) + "." + (number >> 8 & 255) + ".168.192.in-addr.arpa",
                DnsThroughput.Type.PTR));
    kinds.put("list of services", get("/v1/catalog/services"));
    kinds.put("usage", get("/v1/operator/usage"));
    kinds.put("metrics", get("/v1/agent/metrics"));
    kinds.put("overview of the web interface", get(MillionInstances.OVERVIEW));
    return kinds;
  }

  static String health(String service) {
    return "/v1/health/service/" + service + "?passing";
  }

  private String any(int number) {
    return smallService((int) ((long) number * STRIDE % catalog.smallServices()));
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

  private Cost repeat(Lookup lookup, Duration duration) throws IOException {
    var latencies = new Histogram();
    long totalNanos = 0;
    long bytes = 0;
    long endNanos = System.nanoTime() + duration.toNanos();
    while (latencies.total() < LEAST_LOOKUPS || System.nanoTime() < endNanos) {
      changes++;
      client.sendOk(catalog.instance(changes % catalog.largeInstances(), 10_000 + changes % 9973));
      long start = System.nanoTime();
      bytes = lookup.ask(changes);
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
