package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Measurement;

/// Many keys expire at the same moment while a client writes another key: the latency of its
/// writes, and how late the last key is deleted.
record MassExpiry(int keys) implements Workload {
  private static final int TXN_SETS = 50;
  private static final Duration PREPARATION = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = Security.NONE.start(setting.consul());
        Client client = Client.connect(server.http())) {
      long dueNanos = System.nanoTime() + PREPARATION.plus(setting.warmUp()).toNanos();
      for (int first = 0; first < keys; first += TXN_SETS) {
        client.sendOk(transaction(first, dueNanos - System.nanoTime()));
      }
      Requests.Numbered put = Requests.put("bench/other");
      ByteBuffer remaining = Requests.get("/v1/kv/bench/expiring/?keys&limit=1");
      var before = new Histogram();
      var during = new Histogram();
      for (long number = 0; client.ask(remaining.rewind()) == 200; number++) {
        long sentNanos = System.nanoTime();
        if (sentNanos - dueNanos > TIMEOUT.toNanos()) {
          throw new IOException("timed out waiting for the keys to expire");
        }
        client.sendOk(put.with(number));
        long nowNanos = System.nanoTime();
        (nowNanos < dueNanos ? before : during).add(nowNanos - sentNanos);
      }
      return Measurement.of(
          during.maxMillis(),
          "slowest other write %.0f ms | | p50 %.1f ms (before: %.1f ms); all deleted after %.0f"
              + " ms",
          during.maxMillis(),
          during.millisAt(0.5),
          before.millisAt(0.5),
          (System.nanoTime() - dueNanos) / 1e6);
    }
  }

  private static ByteBuffer transaction(int first, long ttlNanos) {
    String body =
        IntStream.range(first, first + TXN_SETS)
            .mapToObj(i ->
                "{\"KV\":{\"Verb\":\"set\",\"Key\":\"bench/expiring/"
                    + i
                    + "\",\"TTL\":\""
                    + ttlNanos
                    + "ns\"}}")
            .collect(Collectors.joining(",", "[", "]"));
    return Requests.withBody("/v1/txn", body).with(0);
  }
}
