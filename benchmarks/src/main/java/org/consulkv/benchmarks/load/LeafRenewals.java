package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/// Rotates the root of a server that also caches all leaf certificates, with default settings.
/// Measures the latency of reads and writes until a second connection has received every renewed
/// certificate. Idle phases precede and follow each rotation; their differences show the noise.
record LeafRenewals(int leaves, int rotations) implements Workload {
  private static final int DEFAULT_PER_SECOND = 50;
  private static final int UNLIMITED = 0;
  private static final long PROBE_PAUSE_NANOS = 1_000_000;

  private record Phase(Histogram reads, Histogram writes, double seconds, double cpuSeconds) {}

  @Override
  public Measurement run(Setting setting) throws IOException {
    try (ServerProcess server = ServerProcess.durable(setting.consul())) {
      Client.awaitOk(server, Requests.put("bench/first").with(0));
      try (Client client = Client.connect(server.http());
          Client services = Client.connect(server.http())) {
        configure(client, "", UNLIMITED);
        long[] indexes = new long[leaves];
        awaitNewLeaves(services, indexes);
        Phase _ = probe(server, client, 0, after(setting.warmUp()));
        List<Phase> idle = new ArrayList<>();
        List<Phase> renewing = new ArrayList<>();
        idle.add(probe(server, client, PROBE_PAUSE_NANOS, after(setting.measured())));
        for (int i = 0; i < rotations; i++) {
          configure(client, newKey(), DEFAULT_PER_SECOND);
          var renewed =
              new FutureTask<>(() -> {
                awaitNewLeaves(services, indexes);
                return true;
              });
          Thread.ofPlatform().daemon().start(renewed);
          renewing.add(probe(server, client, PROBE_PAUSE_NANOS, renewed::isDone));
          if (renewed.state() == Future.State.FAILED) {
            throw new IOException("cannot read the renewed certificates", renewed.exceptionNow());
          }
          idle.add(probe(server, client, PROBE_PAUSE_NANOS, after(setting.measured())));
        }
        return Measurement.of(
            renewing.getLast().reads().millisAt(0.99),
            "renewing: %s | all renewed in %s s | idle: %s",
            describe(renewing),
            each(renewing, "%.0f", Phase::seconds),
            describe(idle));
      }
    }
  }

  private static BooleanSupplier after(Duration time) {
    long end = System.nanoTime() + time.toNanos();
    return () -> System.nanoTime() - end >= 0;
  }

  private static String describe(List<Phase> phases) {
    return String.format(
        Locale.ROOT,
        "get p50 %s, p99 %s ms, put p50 %s, p99 %s ms, %s %% of a core",
        each(phases, "%.2f", phase -> phase.reads().millisAt(0.5)),
        each(phases, "%.2f", phase -> phase.reads().millisAt(0.99)),
        each(phases, "%.2f", phase -> phase.writes().millisAt(0.5)),
        each(phases, "%.2f", phase -> phase.writes().millisAt(0.99)),
        each(phases, "%.0f", phase -> 100 * phase.cpuSeconds() / phase.seconds()));
  }

  private static String each(List<Phase> phases, String format, ToDoubleFunction<Phase> figure) {
    return phases.stream()
        .map(phase -> String.format(Locale.ROOT, format, figure.applyAsDouble(phase)))
        .collect(Collectors.joining("/"));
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

  private static Phase probe(
      ServerProcess server, Client client, long pauseNanos, BooleanSupplier done)
      throws IOException {
    ByteBuffer get = Requests.get("/v1/kv/bench/first");
    Requests.Numbered put = Requests.put("bench/first");
    Histogram reads = new Histogram();
    Histogram writes = new Histogram();
    double cpu = server.cpuSeconds();
    long begin = System.nanoTime();
    for (long start = begin; !done.getAsBoolean(); start = System.nanoTime()) {
      client.sendOk(get.rewind());
      long read = System.nanoTime();
      reads.add(read - start);
      client.sendOk(put.with(reads.total()));
      writes.add(System.nanoTime() - read);
      LockSupport.parkNanos(pauseNanos);
    }
    return new Phase(reads, writes, (System.nanoTime() - begin) / 1e9, server.cpuSeconds() - cpu);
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
