package org.consulkv.simulator.workload.watch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consulkv.alert.AlertWatch;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.watch.ActivityQuery;

/// Runs the real [AlertWatch] in each server's process, and receives its alerts.
///
/// Threading: confined to the simulation's thread.
public final class AlertReceiver {
  public static final String KEYS = "_watches/alerts/";
  private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(5);

  private final SimulatedCluster cluster;
  private final String token;
  private final List<JsonObject> rows = new ArrayList<>();
  private final List<String> heartbeats = new ArrayList<>();
  private final Map<String, Sharer> sharers = new TreeMap<>();
  private final Set<String> sawPosition = new HashSet<>();
  private Predicate<String> isUnreachableFrom = _ -> false;
  private boolean isStopped;

  /// @param token empty for none
  public AlertReceiver(SimulatedCluster cluster, String token) {
    this.cluster = cluster;
    this.token = token;
  }

  /// Starts the watch on each server that runs without it.
  public void startWatches() {
    for (Node server : cluster.servers()) {
      Sharer former = sharers.get(server.name());
      if (!isStopped && (former == null || !former.process.isAlive())) {
        server
            .process()
            .filter(it -> it.http().isPresent())
            .ifPresent(it -> sharers.put(server.name(), new Sharer(server, it.process())));
      }
    }
  }

  /// Ends the loops of all watches.
  public void stop() {
    isStopped = true;
    sharers.values().stream()
        .filter(it -> it.process.isAlive())
        .forEach(it -> it.threads.forEach(Thread::interrupt));
  }

  /// All that was accepted, with repeats.
  public List<JsonObject> rows() {
    return List.copyOf(rows);
  }

  public List<JsonObject> rowsOfKind(String kind) {
    return rows.stream().filter(row -> row.text("Kind").equals(kind)).toList();
  }

  /// Returns the senders of the heartbeats since the last call.
  public List<String> takeHeartbeats() {
    List<String> taken = List.copyOf(heartbeats);
    heartbeats.clear();
    return taken;
  }

  /// @param nodes selects the agents whose deliveries fail, by name
  public void setUnreachableFrom(Predicate<String> nodes) {
    isUnreachableFrom = nodes;
  }

  public AlertWatch.Status statusAt(Node server) {
    return Objects.requireNonNull(sharers.get(server.name())).watch.status();
  }

  public Optional<Node> sender() {
    return cluster.servers().stream()
        .filter(it ->
            it.process().isPresent() && sharers.containsKey(it.name()) && statusAt(it).isSender())
        .findFirst();
  }

  private final class Sharer implements AlertWatch.Host {
    final SimulatedProcess process;
    final AlertWatch watch;
    private final Node node;
    final List<Thread> threads = new ArrayList<>();

    Sharer(Node node, SimulatedProcess process) {
      this.node = node;
      this.process = process;
      var transport = new SimulatedTransport(new Caller(cluster, process, token), () -> node);
      var failures = new ActivityQuery("", "", null, "", true);
      watch =
          new AlertWatch(
              new AlertWatch.Settings("alerts", node.name(), failures, HEARTBEAT_INTERVAL),
              transport,
              this);
      watch.loops().forEach(loop -> threads.add(process.start(() -> run(loop))));
    }

    private void run(AlertWatch.Loop loop) {
      try {
        loop.run();
      } catch (InterruptedException _) {
        process.world().trace().add(node.name(), "a loop of the shared watch has ended");
      }
    }

    /// The request and its response take time, in which the sender may die.
    @Override
    public void deliver(List<JsonObject> page, String index) {
      process.sleep(process.random().between(Duration.ofMillis(1), Duration.ofMillis(200)));
      if (isUnreachableFrom.test(node.name())) {
        throw new ClientError("connection refused");
      }
      process
          .world()
          .trace()
          .add(
              node.name(),
              "delivers "
                  + page.stream().map(it -> it.text("Kind") + " " + it.number("ID")).toList());
      rows.addAll(page);
      process.sleep(process.random().between(Duration.ofMillis(1), Duration.ofMillis(200)));
    }

    @Override
    public void heartbeat() {
      heartbeats.add(node.name());
    }

    @Override
    public boolean readsNothing() {
      return false;
    }

    @Override
    public boolean hasSeenPosition() {
      return sawPosition.contains(node.name());
    }

    @Override
    public void markPositionSeen() {
      sawPosition.add(node.name());
    }

    @Override
    public void warn(String message, String error) {
      process.world().trace().add(node.name(), message + ": " + error);
    }
  }
}
