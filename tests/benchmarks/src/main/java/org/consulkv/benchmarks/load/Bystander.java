package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;

/// Clients that have nothing to do with the load: each reads or writes one small key every 10 ms,
/// and waits for the response.
///
/// Threading: confined to one thread; each client has its own.
final class Bystander implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(10);
  private static final String READ = "/v1/kv/bench/first";

  private final Threads threads = new Threads();
  private final List<Probe> staleReaders = new ArrayList<>();
  private final Probe reader;
  private final Probe writer;
  private volatile boolean closed;

  /// @param failed the number of requests without status 200; the histograms include them
  record Observation(Histogram staleReads, Histogram reads, Histogram writes, long failed) {}

  /// @param server answers the default reads and the writes
  /// @param staleServers each answers stale reads
  Bystander(ServerProcess server, List<ServerProcess> staleServers) {
    ByteBuffer read = Requests.get(READ);
    reader = start(server, _ -> read);
    writer = start(server, Requests.put("bench/bystander")::with);
    for (ServerProcess stale : staleServers) {
      ByteBuffer staleRead = Requests.get(READ + "?stale");
      staleReaders.add(start(stale, _ -> staleRead));
    }
  }

  private Probe start(ServerProcess server, LongFunction<ByteBuffer> request) {
    var probe = new Probe();
    threads.start(() -> {
      try (var client = new RetryingClient(server)) {
        for (long number = 0; !closed; number++) {
          long nextNanos = System.nanoTime() + INTERVAL.toNanos();
          probe.send(client, request.apply(number));
          LockSupport.parkNanos(nextNanos - System.nanoTime());
        }
      }
    });
    return probe;
  }

  /// Waits for the requests in progress, and returns what happened since the previous call.
  Observation next() {
    var stale = new Histogram();
    var reads = new Histogram();
    var writes = new Histogram();
    long failed = reader.moveTo(reads) + writer.moveTo(writes);
    for (Probe probe : staleReaders) {
      failed += probe.moveTo(stale);
    }
    return new Observation(stale, reads, writes, failed);
  }

  @Override
  public void close() throws IOException {
    closed = true;
    threads.join();
  }

  private static final class Probe {
    /// Fair, so that a slow server does not keep [#moveTo] waiting for many requests.
    private final ReentrantLock lock = new ReentrantLock(true);

    private Histogram latencies = new Histogram();
    private long failed;

    void send(RetryingClient client, ByteBuffer request) throws IOException {
      lock.lock();
      try {
        long sentNanos = System.nanoTime();
        failed += client.succeeds(request) ? 0 : 1;
        latencies.add(System.nanoTime() - sentNanos);
      } finally {
        lock.unlock();
      }
    }

    /// Returns the number of failures.
    long moveTo(Histogram target) {
      lock.lock();
      try {
        target.addAll(latencies);
        latencies = new Histogram();
        long failures = failed;
        failed = 0;
        return failures;
      } finally {
        lock.unlock();
      }
    }
  }
}
