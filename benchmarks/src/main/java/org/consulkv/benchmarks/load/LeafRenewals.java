package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.locks.LockSupport;

/// Rotates the root of a server that also caches all leaf certificates. Measures the latency of
/// reads and writes while it renews them at the default rate limit, and before and after that. The
/// limit is then lifted, so that the remaining certificates do not take minutes.
record LeafRenewals(int leaves) implements Workload {
  private static final int DEFAULT_PER_SECOND = 50;
  private static final int UNLIMITED = 0;
  private static final long PROBE_PAUSE_NANOS = 1_000_000;

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = ServerProcess.durable(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      try (Client client = Client.connect(server.http())) {
        configure(client, "", UNLIMITED);
        long[] indexes = new long[leaves];
        awaitNewLeaves(client, indexes);
        Measurement _ = probe(server, client, setting.warmUp());
        Measurement before = probe(server, client, setting.measured());
        configure(client, newKey(), DEFAULT_PER_SECOND);
        Measurement during = probe(server, client, setting.measured());
        configure(client, "", UNLIMITED);
        long start = System.nanoTime();
        awaitNewLeaves(client, indexes);
        double seconds = (System.nanoTime() - start) / 1e9;
        return Measurement.of(
            during.sortedBy(),
            "%s | %.0f %% of a core | before: %s, %.0f %%; after: %s; the rest in %.0f s without a"
                + " limit",
            during.result(),
            during.sortedBy(),
            before.result(),
            before.sortedBy(),
            probe(server, client, setting.measured()).result(),
            seconds);
      }
    }
  }

  private static void awaitNewLeaves(Client client, long[] indexes) throws IOException {
    for (int i = 0; i < indexes.length; i++) {
      client.sendOk(Requests.get("/v1/agent/connect/ca/leaf/s" + i + "?index=" + indexes[i]));
      if (client.index() <= indexes[i]) {
        throw new IOException("the certificate of s" + i + " was not renewed");
      }
      indexes[i] = client.index();
    }
  }

  /// Returns the latencies, with the server's CPU time in percent of a core.
  private static Measurement probe(ServerProcess server, Client client, Duration time)
      throws IOException {
    ByteBuffer get = Requests.get("/v1/kv/bench/first");
    Requests.Numbered put = Requests.put("bench/first");
    Histogram reads = new Histogram();
    Histogram writes = new Histogram();
    double cpu = server.cpuSeconds();
    long end = System.nanoTime() + time.toNanos();
    for (long start = System.nanoTime(); start < end; start = System.nanoTime()) {
      client.sendOk(get.rewind());
      long read = System.nanoTime();
      reads.add(read - start);
      client.sendOk(put.with(reads.total()));
      writes.add(System.nanoTime() - read);
      LockSupport.parkNanos(PROBE_PAUSE_NANOS);
    }
    return Measurement.of(
        (server.cpuSeconds() - cpu) * 100 / time.toSeconds(),
        "get p50 %.2f, p99 %.2f ms, put p50 %.2f, p99 %.2f ms",
        reads.millisAt(0.5),
        reads.millisAt(0.99),
        writes.millisAt(0.5),
        writes.millisAt(0.99));
  }

  /// @param key empty to keep the root
  private static void configure(Client client, String key, int perSecond) throws IOException {
    String body =
        "{'Provider':'consul','Config':{'PrivateKey':'"
            + key
            + "','CSRMaxPerSecond':"
            + perSecond
            + "}}";
    client.sendOk(
        Requests.withBody("/v1/connect/ca/configuration", body.replace("'", "\"")).with(0));
  }

  /// A key in PEM, escaped for JSON.
  private static String newKey() throws IOException {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return "-----BEGIN PRIVATE KEY-----\\n"
          + Base64.getEncoder()
              .encodeToString(generator.generateKeyPair().getPrivate().getEncoded())
          + "\\n-----END PRIVATE KEY-----\\n";
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot generate a key", e);
    }
  }
}
