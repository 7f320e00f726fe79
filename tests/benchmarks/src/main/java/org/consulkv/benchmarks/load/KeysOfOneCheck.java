package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Many keys are bound to one check, whose status changes: the time until a blocking query has the
/// new list of passing keys.
record KeysOfOneCheck(int keys) implements Workload {
  private static final int TXN_SETS = 50;
  private static final int WARM_UP_CHANGES = 10;
  private static final int CHANGES = 20;
  private static final String PASSING = "/v1/kv/bench/bound/?keys&passing";

  /// Longer than the pause of a large query after its answer.
  private static final Duration PAUSE = Duration.ofMillis(500);

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = Security.NONE.start(setting.consul());
        Client client = Client.connect(server.http());
        Client watcher = Client.connect(server.http())) {
      String check = "{\"Name\":\"shared\",\"TTL\":\"1h\",\"Status\":\"passing\"}";
      client.sendOk(Requests.withBody("/v1/agent/check/register", check).with(0));
      for (int first = 0; first < keys; first += TXN_SETS) {
        client.sendOk(transaction(first));
      }
      Client.awaitOk(server, Requests.get(PASSING));
      watcher.sendOk(Requests.get(PASSING));
      var failures = new Histogram();
      var recoveries = new Histogram();
      for (int i = -WARM_UP_CHANGES; i < CHANGES; i++) {
        boolean fails = i % 2 == 0;
        long nanos = change(client, watcher, fails);
        if (i >= 0) {
          (fails ? failures : recoveries).add(nanos);
        }
      }
      return Measurement.of(
          recoveries.millisAt(0.5),
          "all keys back after %.1f ms | | gone after %.1f ms; %.0f MB resident",
          recoveries.millisAt(0.5),
          failures.millisAt(0.5),
          server.residentBytes() / 1e6);
    }
  }

  private static long change(Client client, Client watcher, boolean fails) throws IOException {
    watcher.send(Requests.get(PASSING + "&wait=30s&index=" + watcher.index()));
    LockSupport.parkNanos(PAUSE.toNanos());
    long startNanos = System.nanoTime();
    client.sendOk(
        Requests.withBody("/v1/agent/check/" + (fails ? "fail" : "pass") + "/shared", "").with(0));
    int status = watcher.await();
    if (status != (fails ? 404 : 200)) {
      throw new IOException("the list of passing keys did not follow the check: status " + status);
    }
    return System.nanoTime() - startNanos;
  }

  private ByteBuffer transaction(int first) {
    String body =
        IntStream.range(first, Math.min(keys, first + TXN_SETS))
            .mapToObj(i ->
                "{\"KV\":{\"Verb\":\"set\",\"Key\":\"bench/bound/"
                    + i
                    + "\",\"Binding\":{\"Checks\":[{\"CheckID\":\"shared\"}]}}}")
            .collect(Collectors.joining(",", "[", "]"));
    return Requests.withBody("/v1/txn", body).with(0);
  }
}
