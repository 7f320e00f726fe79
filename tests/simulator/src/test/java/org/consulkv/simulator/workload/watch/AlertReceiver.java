package org.consulkv.simulator.workload.watch;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.consulkv.alert.AgentApi;
import org.consulkv.alert.AlertWatch;
import org.consulkv.base.binary.Bytes;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Request;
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
      if (former == null || !former.process.isAlive()) {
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

  private final class Sharer implements AlertWatch.Host, AgentApi {
    final SimulatedProcess process;
    final AlertWatch watch;
    private final Node node;
    private final Caller caller;

    Sharer(Node node, SimulatedProcess process) {
      this.node = node;
      this.process = process;
      caller = new Caller(cluster, process, token);
      var failures = new ActivityQuery("", "", null, "", true);
      watch =
          new AlertWatch(
              new AlertWatch.Settings("alerts", node.name(), failures, HEARTBEAT_INTERVAL),
              this,
              this);
      watch.run();
    }

    @Override
    public AgentApi.Reply send(
        String method, String path, SortedMap<String, String> parameters, String body) {
      if (isStopped) {
        throw new ClientError("the watch is stopping");
      }
      String target =
          parameters.entrySet().stream()
              .map(it ->
                  it.getKey() + "=" + URLEncoder.encode(it.getValue(), StandardCharsets.UTF_8))
              .collect(Collectors.joining("&", path + "?", ""));
      var reply =
          caller.send(
              node, new Request(method, target, new TreeMap<>(), Bytes.utf8(body)), TIMEOUT);
      if (!List.of(200, 404, 409).contains(reply.status())) {
        throw new ClientError(reply.toString(), reply.status());
      }
      return new AgentApi.Reply(reply.status(), reply.header("X-Consul-Index"), reply.text());
    }

    @Override
    public long nanos() {
      return process.nanos();
    }

    @Override
    public Instant now() {
      return process.now();
    }

    @Override
    public void sleep(Duration time) throws InterruptedException {
      process.sleep(time);
      if (isStopped) {
        throw new InterruptedException();
      }
    }

    @Override
    public void spawn(AlertWatch.Loop loop) {
      process.spawn(() -> {
        try {
          loop.run();
        } catch (InterruptedException _) {
          process.world().trace().add(node.name(), "a loop of the shared watch has ended");
        }
      });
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
