package org.consulkv.simulator.cluster;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.consulkv.config.ConfigInput;
import org.consulkv.config.ConfigLoader;
import org.consulkv.config.ConfigLoader.LoadedConfig;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.runtime.RunningAgent;
import org.consulkv.server.Server;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.World;
import org.jspecify.annotations.Nullable;

/// A host with an agent, across its restarts. Its data directory is a real one.
///
/// Threading: confined to the simulation's thread.
public final class Node {
  private final SimulatedCluster cluster;
  private final Host host;
  private final boolean isServer;
  private final String id;
  private final String agentToken;
  private final String name;
  private final Path dataDirectory;
  private @Nullable LoadedConfig config;
  private @Nullable AgentProcess current;
  private int starts;
  private long refusalsBeforeRestart;
  private OptionalLong restartNanos = OptionalLong.empty();

  Node(SimulatedCluster cluster, String name, boolean isServer) {
    this.cluster = cluster;
    this.isServer = isServer;
    World world = cluster.world();
    host = world.network().addHost(name);
    id = world.random().uuid().toString();
    agentToken = world.random().uuid().toString();
    this.name = name;
    dataDirectory = cluster.directory().resolve(name);
  }

  /// Creates a guest, whose data directory belongs to its ID.
  Node(SimulatedCluster cluster, String name, String id, Host host, String agentToken) {
    this.cluster = cluster;
    this.name = name;
    this.id = id;
    this.host = host;
    this.agentToken = agentToken;
    isServer = false;
    dataDirectory = cluster.directory().resolve(id);
  }

  public String name() {
    return name;
  }

  public Host host() {
    return host;
  }

  public boolean isServer() {
    return isServer;
  }

  public String id() {
    return id;
  }

  /// The secret of the agent's own token, which may write only its node.
  public String agentToken() {
    return agentToken;
  }

  /// The agent's process; empty while it is down.
  public Optional<AgentProcess> process() {
    return Optional.ofNullable(current).filter(it -> it.process().isAlive());
  }

  /// The server, for judges; empty for a client agent, and while the agent is down or starting.
  public Optional<Server> server() {
    return process().flatMap(AgentProcess::agent).flatMap(RunningAgent::server);
  }

  public boolean hasRestarted() {
    return starts > 1;
  }

  /// The requests that the admission queues have refused, in all runs of the agent.
  public long refusals() {
    return current == null
        ? 0
        : refusalsBeforeRestart
            + current.admission().values().stream().mapToLong(AdmissionQueue.Status::refused).sum();
  }

  /// Starts the agent, unless it runs, and returns at once.
  public void start() {
    if (process().isEmpty()) {
      if (config == null) {
        config =
            ConfigLoader.load(
                new ConfigInput(false, List.of(), Optional.empty(), configuration(), List.of()));
      }
      cluster.world().trace().add(name(), "starts");
      starts++;
      refusalsBeforeRestart = refusals();
      current = new AgentProcess(cluster, host.start(name()), config);
    }
  }

  /// Asks the agent to stop for a graceful restart, and returns at once.
  public void stopForRestart() {
    cluster.world().trace().add(name(), "stops for a restart");
    restartNanos = OptionalLong.of(cluster.world().nowNanos());
    process().ifPresent(AgentProcess::stopForRestart);
  }

  /// The time of the last [#stopForRestart].
  public OptionalLong restartNanos() {
    return restartNanos;
  }

  private List<String> configuration() {
    ClusterSettings settings = cluster.settings();
    List<String> parts = new ArrayList<>();
    // The duration of a slow request is real time.
    parts.add(
        """
        node_name = "%s"
        node_id = "%s"
        bind_addr = "%s"
        data_dir = "%s"
        retry_join = [%s]
        retry_interval = "1s"
        log_slow_request_threshold = "0s"
        performance { raft_multiplier = %s }
        telemetry { enable_host_metrics = false }
        """
            .formatted(
                name(),
                id,
                host.address().getHostAddress(),
                dataDirectory,
                cluster.servers().stream()
                    .map(it -> '"' + it.host.address().getHostAddress() + '"')
                    .collect(Collectors.joining(", ")),
                settings.log().raftMultiplier()));
    if (isServer) {
      parts.add(
          """
          server = true
          bootstrap_expect = %s
          ports { serf_wan = -1 }
          """
              .formatted(settings.servers()));
    }
    if (settings.acl()) {
      parts.add(
          """
          acl {
            enabled = true
            default_policy = "deny"
            tokens { agent = "%s", initial_management = "%s" }
          }
          """
              .formatted(agentToken, isServer ? cluster.managementToken() : ""));
    }
    parts.addAll(settings.config());
    return parts;
  }

  @Override
  public String toString() {
    return name();
  }
}
