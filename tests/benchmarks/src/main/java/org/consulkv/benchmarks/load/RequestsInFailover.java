package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;
import org.consulkv.net.Ascii;

/// Callers that never retry increment a counter by check-and-set, through the agent of a
/// [SmallCluster], while its leader is stopped, killed or frozen. Counts the requests that fail and
/// the answers that are wrong.
///
/// The compared clusters run at the same time, because the slower ones mostly wait.
final class RequestsInFailover implements Scenario {
  private static final int LOSSES = Integer.getInteger("kills", 10);
  private static final int CALLERS = 8;

  /// Check-and-sets that each caller completes before and after each signal.
  private static final int PROGRESS = 10;

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /// A program that fails at once would otherwise count as many failures as its callers can send.
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMillis(100);

  private enum Loss {
    STOPPED("TERM"),
    KILLED("KILL"),
    FROZEN("STOP");

    private final String signal;

    Loss(String signal) {
      this.signal = signal;
    }
  }

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    return setting
        .turns()
        .together(() -> {
          var rows = new LinkedHashMap<String, Measurement>();
          try (SmallCluster cluster = SmallCluster.start(setting)) {
            for (Loss loss : Loss.values()) {
              rows.put(": " + Ascii.lower(loss.name()), measure(cluster, loss));
            }
          }
          return rows;
        });
  }

  private static Measurement measure(SmallCluster cluster, Loss loss) throws IOException {
    List<Callers> runs = new ArrayList<>();
    for (int i = 0; i < LOSSES; i++) {
      ServerProcess leader = cluster.servers().leader();
      try (var counter = new RemoteCounter(cluster.agent(), "bench/" + loss + "/" + i)) {
        var callers = new Callers(counter);
        callers.run(() -> {
          leader.signal(loss.signal);
          callers.awaitProgress();
          if (loss == Loss.FROZEN) {
            leader.signal("CONT"); // with writes of its former term in its sockets
            callers.awaitProgress();
          }
        });
        runs.add(callers);
      }
      if (loss != Loss.FROZEN) {
        leader.awaitExit(TIMEOUT);
        leader.restart();
      }
      cluster.awaitComplete();
    }
    long failed = runs.stream().mapToLong(run -> run.failed.get()).sum();
    List<Long> slowest =
        runs.stream().map(run -> Duration.ofNanos(run.slowestNanos.get()).toMillis()).toList();
    return Measurement.of(
        (double) failed,
        "%d of %d requests failed, %d wrong answers | | slowest in ms: %s",
        failed,
        runs.stream().mapToLong(run -> run.sent.get()).sum(),
        runs.stream().mapToLong(run -> run.wrong.get()).sum(),
        slowest.stream().sorted().toList());
  }

  private interface Fault {
    void inject() throws IOException;
  }

  /// The callers around one loss of the leader. An answer is wrong if a read misses an acknowledged
  /// increment, if two increments of one value succeed, or if the counter ends at a value that the
  /// acknowledged and the failed increments cannot explain.
  ///
  /// Threading: thread-safe.
  private static final class Callers {
    private final RemoteCounter counter;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private final AtomicLong failedWrites = new AtomicLong();
    private final AtomicLong wrong = new AtomicLong();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final AtomicLong greatestAcknowledged = new AtomicLong();
    private final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicLongArray completed = new AtomicLongArray(CALLERS);
    private volatile boolean running = true;

    Callers(RemoteCounter counter) {
      this.counter = counter;
    }

    void run(Fault fault) throws IOException {
      List<Future<?>> callers = new ArrayList<>();
      try (var threads = Executors.newFixedThreadPool(CALLERS)) {
        try {
          IntStream.range(0, CALLERS).forEach(i -> callers.add(threads.submit(() -> call(i))));
          awaitProgress();
          fault.inject();
        } finally {
          running = false;
        }
      }
      callers.forEach(Future::resultNow);
      long unexplained = counter.read().value() - Set.copyOf(acknowledged).size();
      if (unexplained < 0 || unexplained > failedWrites.get()) {
        wrong.incrementAndGet();
      }
    }

    void awaitProgress() throws IOException {
      long start = System.nanoTime();
      long[] before = IntStream.range(0, CALLERS).mapToLong(completed::get).toArray();
      while (IntStream.range(0, CALLERS).anyMatch(i -> completed.get(i) < before[i] + PROGRESS)) {
        if (System.nanoTime() - start > TIMEOUT.toNanos()) {
          throw new IOException("timed out waiting for the callers to make progress");
        }
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }
    }

    private void call(int caller) {
      while (running) {
        boolean isWriting = false;
        try {
          long least = greatestAcknowledged.get();
          RemoteCounter.Reading old = timed(counter::read);
          if (old.value() < least) {
            wrong.incrementAndGet();
          }
          isWriting = true;
          if (timed(() -> counter.increment(old))) {
            greatestAcknowledged.accumulateAndGet(old.value() + 1, Math::max);
            if (!acknowledged.add(old.value() + 1)) {
              wrong.incrementAndGet();
            }
          }
          completed.incrementAndGet(caller);
        } catch (IOException _) {
          failed.incrementAndGet();
          failedWrites.addAndGet(isWriting ? 1 : 0);
          LockSupport.parkNanos(PAUSE_AFTER_FAILURE.toNanos());
        }
      }
    }

    private <T> T timed(Turns.Step<T> request) throws IOException {
      long start = System.nanoTime();
      sent.incrementAndGet();
      try {
        return request.run();
      } finally {
        slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      }
    }
  }
}
