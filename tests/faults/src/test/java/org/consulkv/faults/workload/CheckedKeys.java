package org.consulkv.faults.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Keys that are bound, rebound and deleted while their checks pass and fail. In the end, every
/// watcher of `?passing` must have exactly the keys whose checks pass.
///
/// Each agent has a service whose status the test sets. A key names the check of such a service,
/// probes its health over HTTP, has a TTL check, or has no check. Its value says which, so the
/// expected keys follow from a plain list and from the agents, and not from the health of keys.
///
/// Threading: uses its own virtual threads; the methods are called by the thread that started it.
public final class CheckedKeys implements AutoCloseable {
  private static final String PREFIX = "checked/";
  private static final String PASSING = "&passing";
  private static final String SERVICE_HEALTH = "/v1/agent/health/service/id/checked";
  private static final int KEYS = 24;
  private static final long PAUSE_NANOS = Duration.ofMillis(150).toNanos();

  private enum Kind {
    NAMED,
    PROBED,
    HEARTBEAT,
    UNCHECKED
  }

  private final List<Node> agents;
  private final Observations observations = new Observations();
  private final AtomicBoolean writing = new AtomicBoolean(true);
  private final AtomicBoolean watching = new AtomicBoolean(true);
  private final Map<String, Supplier<Map<String, String>>> views = new LinkedHashMap<>();
  private final List<Thread> writers = new ArrayList<>();
  private final List<Thread> watchers = new ArrayList<>();

  private CheckedKeys(List<Node> agents) {
    this.agents = List.copyOf(agents);
  }

  /// Starts a writer, a blocking query and a stream for each agent.
  public static CheckedKeys start(List<Node> agents, long seed) {
    CheckedKeys keys = new CheckedKeys(agents);
    String service =
        """
        {"Name": "checked", "Check": {"TTL": "24h"}}\
        """;
    agents.forEach(agent -> requireOk(agent.client().put("/v1/agent/service/register", service)));
    Random seeds = new Random(seed);
    for (int i = 0; i < agents.size(); i++) {
      keys.startClients(i, new Random(seeds.nextLong()));
    }
    return keys;
  }

  private void startClients(int agent, Random random) {
    var watcher = new Watcher(agents.get(agent), PREFIX, PASSING, observations, watching);
    views.put("watcher " + agent, watcher::seen);
    watchers.add(watcher.start());
    var stream =
        new StreamWatcher(agents, PREFIX, PASSING, observations, watching, random.nextLong());
    views.put("stream " + agent, stream::seen);
    watchers.add(Thread.ofVirtual().name("stream " + PREFIX).start(stream));
    writers.add(Thread.ofVirtual().name("bind " + agent).start(() -> write(agent, random)));
  }

  private void write(int agent, Random random) {
    Kv kv = new Kv(agents.get(agent).client());
    try {
      for (int number = 0; writing.get() && agents.get(agent).awaitUp(); number++) {
        String key = PREFIX + random.nextInt(KEYS);
        Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
        int target = kind == Kind.NAMED ? random.nextInt(agents.size()) : agent;
        String value = kind + " " + target + " " + agent + ":" + number;
        switch (random.nextInt(8)) {
          case 0 -> kv.delete(key);
          case 1, 2 -> setStatus(agents.get(agent), random.nextBoolean());
          default -> kv.putBound(key, value, binding(kind, agents.get(target)));
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (RuntimeException | AssertionError e) {
      observations.violation("the writer of %s at agent %d ended: %s", PREFIX, agent, e);
    }
  }

  private static String binding(Kind kind, Node target) {
    return switch (kind) {
      case NAMED ->
          """
          {"Checks": [{"Node": "%s", "CheckID": "service:checked"}]}\
          """
              .formatted(target.settings().name());
      case PROBED ->
          """
          {"Check": {"HTTP": "http://%s:%d%s", "Interval": "1s", "Header": {"X-Consul-Token": ["%s"]}}}\
          """
              .formatted(
                  target.settings().host().address(),
                  target.settings().ports().http(),
                  SERVICE_HEALTH,
                  target.settings().token());
      case HEARTBEAT ->
          """
          {"Check": {"TTL": "24h", "Status": "passing"}}\
          """;
      case UNCHECKED -> "{}";
    };
  }

  private static Answer setStatus(Node agent, boolean passing) {
    return agent
        .client()
        .put("/v1/agent/check/" + (passing ? "pass" : "fail") + "/service:checked", "");
  }

  private static void requireOk(Answer answer) {
    assertThat(answer.reply().status()).as("%s", answer).isEqualTo(200);
  }

  /// Stops the writers, and compares all watchers with the checks: as the faults have left them,
  /// and again after each has changed its status.
  ///
  /// @throws AssertionError if a watcher does not get the expected keys in time
  public void assertAllSeeThePassingKeys() {
    writing.set(false);
    WatchedKeys.join(writers);
    assertThat(observations.violations()).isEmpty();
    List<Boolean> passing =
        agents.stream()
            .map(agent -> agent.client().get(SERVICE_HEALTH).reply().status() == 200)
            .toList();
    awaitViews(passing, true);

    List<Boolean> inverted = passing.stream().map(passes -> !passes).toList();
    for (int i = 0; i < agents.size(); i++) {
      requireOk(setStatus(agents.get(i), inverted.get(i)));
    }
    Kv kv = new Kv(agents.getLast().client());
    held()
        .forEach((key, value) -> {
          if (value.startsWith(Kind.HEARTBEAT.name())) {
            assertThat(kv.heartbeat(key, false).get()).isTrue();
          }
        });
    awaitViews(inverted, false);
    assertThat(observations.violations()).isEmpty();
  }

  /// @param services whether the service of each agent passes
  /// @param heartbeats whether the TTL checks pass
  private void awaitViews(List<Boolean> services, boolean heartbeats) {
    Supplier<Map<String, String>> expected =
        () -> {
          Map<String, String> keys = new TreeMap<>(held());
          keys.values().removeIf(value -> !passes(value, services, heartbeats));
          return keys;
        };
    views.forEach((name, view) ->
        Await.until(
            TimeLimits.HANG,
            () -> view.get().equals(expected.get()),
            () ->
                "%s of the passing keys sees %s, not %s"
                    .formatted(name, expected.get(), view.get())));
  }

  private static boolean passes(String value, List<Boolean> services, boolean heartbeats) {
    String[] parts = value.split(" ", 3);
    return switch (Kind.valueOf(parts[0])) {
      case NAMED, PROBED -> services.get(Integer.parseInt(parts[1]));
      case HEARTBEAT -> heartbeats;
      case UNCHECKED -> true;
    };
  }

  // Read repeatedly, because a write of unknown outcome may take effect late.
  private Map<String, String> held() {
    Kv kv = new Kv(agents.getFirst().client());
    Map<String, String> keys = Watcher.values(kv.list(PREFIX, ReadConsistency.DEFAULT).get());
    assertThat(keys).as("keys under %s", PREFIX).isNotEmpty();
    return keys;
  }

  /// Stops all clients.
  @Override
  public void close() {
    writing.set(false);
    watching.set(false);
    writers.forEach(Thread::interrupt);
    watchers.forEach(Thread::interrupt);
    WatchedKeys.join(writers);
    WatchedKeys.join(watchers);
  }
}
