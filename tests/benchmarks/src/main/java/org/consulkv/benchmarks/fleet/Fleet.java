package org.consulkv.benchmarks.fleet;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.ports.SystemTimers;

/// The client agents of one datacenter. Each has its own address in 127.1.0.0/16.
///
/// Threading: confined to one thread; the agents run on their own.
public final class Fleet implements AutoCloseable {
  /// The key that all agents watch.
  public static final String KEY = "bench/fleet";

  /// The query of the load balancers.
  public static final String INSTANCES = "/v1/health/service/web";

  /// The port of all instances before the first deployment.
  public static final int FIRST_PORT = 8001;

  private static final int AGENTS_PER_LOAD_BALANCER = 10;

  private final SharedNetwork network = new SharedNetwork();
  private final SystemTimers timers = new SystemTimers();
  private final LongAdder failedRequests = new LongAdder();
  private final List<LightAgent> running = new ArrayList<>();
  private final Set<String> stopped = new HashSet<>();

  /// Counts since the previous call of [#takeCounts].
  ///
  /// @param calls to servers, including attempts that reach none
  /// @param falseFailures running members that at least one agent has declared failed
  public record Counts(long calls, long callBytes, long failedRequests, long falseFailures) {}

  /// Starts the agents as fast as possible.
  ///
  /// @param lanPort the gossip port of the agents
  /// @param serverPorts the gossip ports of the servers
  /// @param further a field of the configuration in JSON
  public void start(int count, int lanPort, List<Integer> serverPorts, String further) {
    String join =
        String.join("\", \"127.0.0.1:", serverPorts.stream().map(String::valueOf).toList());
    List<CompletableFuture<LightAgent>> starting =
        IntStream.range(0, count)
            .mapToObj(i -> {
              String settings = settings(i, lanPort, join, further);
              boolean balances = i % AGENTS_PER_LOAD_BALANCER == 0;
              return CompletableFuture.supplyAsync(
                  () -> new LightAgent(settings, balances, network, timers, failedRequests),
                  Thread::startVirtualThread);
            })
            .toList();
    starting.forEach(agent -> running.add(agent.join()));
  }

  private static String settings(int agent, int lanPort, String join, String further) {
    return String.format(
        Locale.ROOT,
        """
        {"node_name": "agent-%d", "bind_addr": "127.1.%d.%d", "data_dir": "unused",
        "telemetry": {"filter_default": false},
        "ports": {"serf_lan": %d}, "retry_join": ["127.0.0.1:%s"], %s}
        """,
        agent,
        agent / 250,
        1 + agent % 250,
        lanPort,
        join,
        further);
  }

  /// The number of agents that run.
  public int size() {
    return running.size();
  }

  /// Starts to move all instances to another port, one agent after the other.
  public void deploy(int port, Duration duration) {
    for (int i = 0; i < running.size(); i++) {
      LightAgent agent = running.get(i);
      timers.after(
          Duration.ofNanos(duration.toNanos() / running.size() * i),
          () -> Thread.startVirtualThread(() -> agent.deploy(port)));
    }
  }

  /// Stops agents at once, without leaving.
  public void fail(int count) {
    List<LightAgent> failing = running.subList(running.size() - count, running.size());
    failing.forEach(agent -> stopped.add(agent.name()));
    failing.stream()
        .map(agent -> CompletableFuture.runAsync(agent::close, Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
    failing.clear();
  }

  /// Whether an agent knows all members, and considers exactly the running ones alive.
  public boolean knowsMembers(int agent, int servers) {
    var members = network.members(running.get(agent).name());
    return members.size() == running.size() + stopped.size() + servers
        && members.stream()
            .allMatch(member ->
                (member.status() == MemberStatus.ALIVE) != stopped.contains(member.name()));
  }

  public boolean hasSeenKey(int agent, long index) {
    return running.get(agent).hasSeenKey(index);
  }

  /// True for an agent that is no load balancer.
  public boolean hasSeenInstances(int agent, long index) {
    return running.get(agent).hasSeenInstances(index);
  }

  /// @param stoppedServers the names of the servers that did not run all the time
  public Counts takeCounts(Set<String> stoppedServers) {
    Set<String> failed = new HashSet<>(network.declaredFailed);
    network.declaredFailed.removeAll(failed);
    failed.removeAll(stopped);
    failed.removeAll(stoppedServers);
    return new Counts(
        network.calls.sumThenReset(),
        network.callBytes.sumThenReset(),
        failedRequests.sumThenReset(),
        failed.size());
  }

  @Override
  public void close() {
    timers.close();
    network.close();
  }
}
