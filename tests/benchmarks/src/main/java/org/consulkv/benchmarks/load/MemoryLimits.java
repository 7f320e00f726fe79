package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.benchmarks.load.Workload.Measurement;
import org.consulkv.benchmarks.load.Workload.Setting;

/// Searches the smallest memory limits with which the servers and the client agent of a
/// [SmallCluster] survive a burst, an election and a restart.
///
/// `tests/benchmarks/README.md` describes the trial and the system properties.
final class MemoryLimits implements Scenario {
  private static final int STEP_MIB = 16;

  /// The search assumes that the low limits fail. The other role has its high limit meanwhile.
  private static final int LOW_SERVER_MIB = 64;

  private static final int HIGH_SERVER_MIB = 576;
  private static final int LOW_CLIENT_MIB = 48;
  private static final int HIGH_CLIENT_MIB = 304;

  private static final int KEYS = Integer.getInteger("keys", 10_000);
  private static final int WATCHERS = Integer.getInteger("watchers", 500);
  private static final int WRITERS = Integer.getInteger("clients", 64);
  private static final int INSTANCES = 1_000;
  private static final int TXN_KEYS = 10;
  private static final Duration BURST = Duration.ofSeconds(Long.getLong("seconds", 10));

  /// An agent that only collects garbage, or waits for its pages, has not survived.
  private static final Duration TRIAL_LIMIT = Duration.ofMinutes(3).plus(BURST.multipliedBy(2));

  interface Trial {
    boolean survives(int limitMib) throws IOException;
  }

  private record Outcome(boolean survived, String details) {}

  @Override
  public Map<String, Measurement> rows(Setting setting) throws IOException {
    int server =
        givenOrSmallest(
            "server",
            LOW_SERVER_MIB,
            HIGH_SERVER_MIB,
            mib -> trial(setting, mib, HIGH_CLIENT_MIB).survived());
    int client =
        givenOrSmallest(
            "client",
            LOW_CLIENT_MIB,
            HIGH_CLIENT_MIB,
            mib -> trial(setting, HIGH_SERVER_MIB, mib).survived());
    Outcome both = trial(setting, server, client);
    return Map.of(
        "",
        Measurement.of(
            server,
            "servers %d MiB, client agent %d MiB: %s | | %s",
            server,
            client,
            both.survived() ? "survived" : "**failed**",
            both.details()));
  }

  private static int givenOrSmallest(String property, int low, int high, Trial trial)
      throws IOException {
    Integer given = Integer.getInteger(property);
    return given != null ? given : smallest(low, high, trial);
  }

  /// Returns the smallest limit above `low` that survives, or `high` without trying it.
  static int smallest(int low, int high, Trial trial) throws IOException {
    if (high - low <= STEP_MIB) {
      return high;
    }
    int middle = low + Math.ceilDiv(high - low, 2 * STEP_MIB) * STEP_MIB;
    return trial.survives(middle) ? smallest(low, middle, trial) : smallest(middle, high, trial);
  }

  private static Outcome trial(Setting setting, int serverMib, int clientMib) throws IOException {
    Outcome outcome;
    try (var groups = new MemoryGroups(setting.consul(), serverMib, clientMib)) {
      var ended = new CountDownLatch(1);
      var watchdog = new Threads();
      watchdog.start(() -> killUnlessEnded(groups, ended));
      try (var cluster =
          SmallCluster.start(groups.launcher(), SmallCluster.SETTINGS, setting.security())) {
        String heaps =
            heap(cluster.leader(), serverMib) + " and " + heap(cluster.agent(), clientMib);
        outcome = new Outcome(true, "heaps of " + heaps + "; " + stress(cluster));
      } catch (IOException e) {
        // The message of an agent's end has its log, of which the last line says most.
        List<String> lines = e.toString().lines().toList();
        String last = lines.size() > 1 ? " ... " + lines.getLast() : "";
        outcome = new Outcome(false, lines.getFirst() + last);
      } finally {
        ended.countDown();
        watchdog.join();
      }
    }
    System.err.println("servers " + serverMib + " MiB, client " + clientMib + " MiB: " + outcome);
    return outcome;
  }

  private static void killUnlessEnded(MemoryGroups groups, CountDownLatch ended)
      throws IOException {
    try {
      if (!ended.await(TRIAL_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        System.err.println("the trial has timed out, and its agents are killed");
        groups.killAll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw (IOException) new InterruptedIOException("during a trial").initCause(e);
    }
  }

  /// @throws IllegalStateException if the JVM has not seen the limit, so that no trial is valid
  private static String heap(ServerProcess agent, int limitMib) throws IOException {
    if (!agent.isJvm()) {
      return "no fixed size";
    }
    String bytes = StormCluster.find("MaxHeapSize=(\\d+)", agent.jcmd("VM.flags")).getFirst();
    long mib = Long.parseLong(bytes) >> 20;
    if (mib > limitMib) {
      throw new IllegalStateException("a heap of " + mib + " MiB in a limit of " + limitMib);
    }
    return mib + " MiB";
  }

  /// Returns the peaks of memory.
  ///
  /// @throws IOException if an agent has not survived
  private static String stress(SmallCluster cluster) throws IOException {
    ServerProcess agent = cluster.agent();
    new LargeCatalog(INSTANCES).register(cluster.leader());
    LargeCatalog.sendAll(cluster.leader(), KEYS / TXN_KEYS, MemoryLimits::transaction);
    burst(cluster);
    String peaks =
        String.format(
            Locale.ROOT,
            "at most %d and %d MiB resident in the first burst",
            cluster.leader().peakResidentBytes() >> 20,
            agent.peakResidentBytes() >> 20);

    ServerProcess leader = cluster.leader();
    leader.kill();
    long _ = Client.awaitOk(agent, agent.put("bench/first").with(1));
    leader.restart();
    agent.killAndRestart();
    cluster.awaitComplete();
    burst(cluster);
    return peaks;
  }

  /// Loads the client agent and the leader at once. They may refuse requests, but must answer each
  /// caller at least once.
  private static void burst(SmallCluster cluster) throws IOException {
    List<ServerProcess> entries = List.of(cluster.agent(), cluster.leader());
    var writes = new AtomicInteger();
    try (var writers =
            new Crowd(
                entries,
                2 * WRITERS,
                Duration.ZERO,
                (_, _) -> transaction(writes.incrementAndGet()));
        var readers =
            new Crowd(
                entries,
                2 * WRITERS,
                Duration.ZERO,
                (client, _) -> Requests.getOnce("/v1/health/service/service-" + client % 10));
        var watchers =
            new Crowd(
                entries,
                2 * WATCHERS,
                Duration.ZERO,
                (client, index) ->
                    Requests.getOnce("/v1/kv/bench/many/" + client % KEYS + "?index=" + index))) {
      LockSupport.parkNanos(BURST.toNanos());
      checkAlive(cluster);
      for (Crowd crowd : List.of(writers, readers, watchers)) {
        crowd.awaitAnswers(Duration.ofMinutes(1));
      }
    }
    checkAlive(cluster);
    cluster.awaitComplete();
    checkAlive(cluster);
  }

  private static void checkAlive(SmallCluster cluster) throws IOException {
    for (ServerProcess process : cluster.all()) {
      process.checkAlive();
    }
  }

  private static ByteBuffer transaction(int number) {
    String value = Requests.base64(String.format(Locale.ROOT, "%100d", number));
    String body =
        IntStream.range(0, TXN_KEYS)
            .mapToObj(i -> "bench/many/" + (number * TXN_KEYS + i) % KEYS)
            .map(key -> "{\"KV\":{\"Verb\":\"set\",\"Key\":\"" + key + "\",\"Value\":\"" + value)
            .collect(Collectors.joining("\"}},", "[", "\"}}]"));
    return Requests.putOnce("/v1/txn", body);
  }
}
