package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.testkit.machine.FreePort;

/// A server and its client agents, each a process, get too little CPU time in several ways. Reports
/// for each how many running members were declared failed, according to the logs of all agents.
///
/// A quota and seeded pauses cause the starvation, so it is the same for every executable, and
/// leaves most of the machine to other work.
///
/// Threading: confined to one thread.
final class StarvedFleet implements AutoCloseable {
  private static final Pattern EVENT = Pattern.compile("serf: EventMember(Join|Failed): (n\\d+) ");

  /// Percent of one core for the whole fleet: normally, and while it is throttled.
  private static final int QUOTA = 100;

  private static final int LOW_QUOTA = 2;

  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /// Lets the suspicions of one event end before the next.
  private static final Duration SETTLING = Duration.ofSeconds(15);

  private static final ProcessPauses SHORT_PAUSES =
      new ProcessPauses(Duration.ofSeconds(5), Duration.ofMillis(100));
  private static final ProcessPauses LONG_PAUSES =
      new ProcessPauses(Duration.ofSeconds(16), Duration.ofMillis(20));

  private final CpuQuota quota;
  private final List<ServerProcess> agents = new ArrayList<>();
  private final Map<ServerProcess, View> views = new HashMap<>();
  private final List<String> rows = new ArrayList<>();

  /// The members that were declared failed in the current event, once for each line in a log.
  private final List<String> failures = new ArrayList<>();

  private long falseFailures;

  /// The members that an agent considers alive, according to the part of its log that was read.
  private static final class View {
    final Set<String> alive = new HashSet<>();
    int readChars;
  }

  private interface Event {
    void run() throws IOException;
  }

  private StarvedFleet(CpuQuota quota) {
    this.quota = quota;
  }

  /// The row, with a line for each event.
  ///
  /// @param startQuota percent of one core for the whole fleet while it starts
  /// @param duration of each kind of starvation
  static Workload of(int size, int startQuota, Duration duration, long seed) {
    return setting -> {
      try (CpuQuota quota = CpuQuota.create();
          StarvedFleet fleet = new StarvedFleet(quota)) {
        quota.limit(startQuota);
        fleet.run(setting.consul(), size, duration, new SplittableRandom(seed));
        return Workload.Measurement.of(
            (double) fleet.falseFailures,
            "%d agents | | |\n| %s",
            size,
            String.join(" |\n| ", fleet.rows));
      }
    };
  }

  private void run(Path consul, int size, Duration duration, SplittableRandom random)
      throws IOException {
    measure("all start", List.of(), () -> start(consul, size));
    measure(
        "all are throttled",
        List.of(),
        () -> {
          quota.limit(LOW_QUOTA);
          waitFor(duration);
        });
    measure("all pause", List.of(), () -> SHORT_PAUSES.apply(agents, duration, random));
    List<ServerProcess> slow = List.copyOf(agents.subList(size - size / 3, size));
    measure("a third pauses for long", slow, () -> LONG_PAUSES.apply(slow, duration, random));
    ServerProcess victim = agents.getLast();
    measure(
        "one is killed",
        List.of(victim),
        () -> {
          agents.removeLast().close();
          awaitAgreement();
        });
  }

  private void start(Path consul, int size) throws IOException {
    int serverPort = FreePort.next();
    for (int i = 0; i < size; i++) {
      ServerProcess agent =
          ServerProcess.loggingMembers(consul, i == 0 ? serverPort : FreePort.next(), serverPort);
      agents.add(agent);
      quota.add(agent.pid());
    }
    boolean _ = agreeInTime(); // A fleet that is too slow for this quota is a result.
  }

  /// @param unresponsive agents that others may rightly declare failed
  private void measure(String name, List<ServerProcess> unresponsive, Event event)
      throws IOException {
    failures.clear();
    Map<ServerProcess, Double> cpuBefore = new HashMap<>();
    for (ServerProcess agent : agents) {
      cpuBefore.put(agent, agent.cpuSeconds());
    }
    long startNanos = System.nanoTime();
    event.run();
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    double cpuSeconds = 0;
    for (ServerProcess agent : agents) {
      cpuSeconds += agent.cpuSeconds() - cpuBefore.getOrDefault(agent, 0.0);
    }
    quota.limit(QUOTA);
    waitFor(SETTLING);
    awaitAgreement();
    int all = failures.size();
    failures.removeAll(names(unresponsive));
    falseFailures += failures.size();
    String row =
        String.format(
            Locale.ROOT,
            "starved-fleet: %s | %d false failures of %d members | %.1f s in %.0f s | %d failures"
                + " of unresponsive members",
            name,
            failures.size(),
            Set.copyOf(failures).size(),
            cpuSeconds,
            seconds,
            all - failures.size());
    System.err.println(row);
    rows.add(row);
  }

  private void awaitAgreement() throws IOException {
    if (!agreeInTime()) {
      throw new IOException("timed out waiting for all agents to know the running members");
    }
  }

  /// Waits until every agent considers exactly the running agents alive, or until the limit.
  private boolean agreeInTime() throws IOException {
    Set<String> running = names(agents);
    long startNanos = System.nanoTime();
    while (true) {
      boolean agree = true;
      for (ServerProcess agent : agents) {
        agree &= readLog(agent).equals(running);
      }
      if (agree || System.nanoTime() - startNanos > LIMIT.toNanos()) {
        return agree;
      }
      waitFor(POLL);
    }
  }

  /// Returns the members that the agent considers alive. Asking its API would use up the quota.
  private Set<String> readLog(ServerProcess agent) throws IOException {
    agent.checkAlive();
    View view = views.computeIfAbsent(agent, _ -> new View());
    Matcher event = EVENT.matcher(agent.log());
    while (event.find(view.readChars)) {
      view.readChars = event.end();
      if (event.group(1).equals("Join")) {
        view.alive.add(event.group(2));
      } else {
        view.alive.remove(event.group(2));
        failures.add(event.group(2));
      }
    }
    return view.alive;
  }

  private static Set<String> names(List<ServerProcess> processes) {
    return Set.copyOf(processes.stream().map(agent -> "n" + agent.lanPort()).toList());
  }

  private static void waitFor(Duration duration) {
    long endNanos = System.nanoTime() + duration.toNanos();
    while (endNanos - System.nanoTime() > 0) {
      LockSupport.parkNanos(endNanos - System.nanoTime());
    }
  }

  @Override
  public void close() throws IOException {
    quota.limit(QUOTA); // A process needs CPU time to end.
    for (ServerProcess agent : agents) {
      agent.close();
    }
  }
}
