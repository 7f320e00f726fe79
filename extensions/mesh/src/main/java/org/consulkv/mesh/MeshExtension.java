package org.consulkv.mesh;

import java.util.List;
import java.util.Objects;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.http.ApiExtension;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.route.Routes;
import org.consulkv.mesh.configentry.CompareEntries;
import org.consulkv.mesh.configentry.ConfigOperations;
import org.consulkv.mesh.configentry.ConfigReplicator;
import org.consulkv.mesh.identity.ServiceIdentities;
import org.consulkv.mesh.routes.MeshRoutes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.routing.acl.AclReplication;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.operation.RemoteOperation;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.diagnostics.MonitoredCertificate;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.Replication;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Adds the service mesh to an agent: its remote operations, its routes, and on a server the
/// certificate authority and the tasks that write configuration entries.
///
/// Threading: started and closed by the thread that runs the agent; otherwise thread-safe.
public final class MeshExtension implements ApiExtension {
  private volatile @Nullable ServiceIdentities identities;

  /// Only servers of secondary datacenters have one.
  private @Nullable ConfigReplicator replicator;

  @Override
  public List<String> keys() {
    return List.of("connect", "default_intention_policy", "config_entries");
  }

  @Override
  public void check(AgentConfig config) {
    var _ = MeshConfig.of(config);
  }

  @Override
  public void start(Agent agent, Clock clock, Timers timers, RandomSource random) {
    MeshConfig config = MeshConfig.of(agent.config());
    NodeConfig node = agent.config().node();
    agent.declare(
        List.of(
            RemoteOperation.read(MeshViewCalls.MATCH),
            RemoteOperation.read(MeshViewCalls.CHAIN),
            replication(node)));
    identities = new ServiceIdentities(agent, config.ca(), clock, timers, random);
    agent
        .server()
        .ifPresent(server -> {
          if (!node.isInPrimaryDatacenter()) {
            replicator = startReplication(agent, server, timers);
          }
          server.onLeadership(leads -> {
            if (leads && node.isInPrimaryDatacenter()) {
              config.bootstrap().forEach(entry -> create(server, entry));
            } else if (leads && !config.bootstrap().isEmpty()) {
              log().warn("config_entries.bootstrap is ignored outside the primary datacenter");
            }
          });
        });
  }

  private static RemoteOperation<?, ?> replication(NodeConfig node) {
    return RemoteOperation.read(ConfigCalls.CHANGES)
        .accepting(AclReplication.MAX_DIGEST_BYTES, CompareEntries.READ_ALL)
        .internal()
        .with(
            RemoteOperation.Trait.COMPARES,
            RemoteOperation.Trait.COSTLY,
            RemoteOperation.Trait.SYNCHRONIZES)
        .guardedBy((_, _, _) ->
            ApiException.refuseUnless(
                node.isInPrimaryDatacenter(),
                node.datacenter() + " is not the primary datacenter"));
  }

  private static ConfigReplicator startReplication(Agent agent, Server server, Timers timers) {
    var started =
        new ConfigReplicator(
            server.localReplica(),
            server.capability(Replication.class),
            agent.cluster().readerOf(agent.config().node().primaryDatacenter()),
            () -> agent.tokens().secret(AgentTokens.Kind.REPLICATION),
            timers);
    started.start();
    server.onLeadership(_ -> started.wake());
    Metrics metrics = agent.metrics();
    metrics.gauge(
        GaugeMetric.LEADER_REPLICATION_CONFIG_ENTRIES_STATUS, () -> started.isHealthy() ? 1 : 0);
    metrics.gauge(GaugeMetric.LEADER_REPLICATION_CONFIG_ENTRIES_INDEX, started::index);
    return started;
  }

  /// Creates an entry of `config_entries.bootstrap`, unless it exists.
  private static void create(Server server, ConfigEntry entry) {
    AsyncErrors.whenDone(
        server.gateway().execute(Envelope.ofSystem(), new ConfigOperations.Bootstrap(entry)),
        (_, failure) -> {
          if (failure != null) {
            log()
                .atWarn()
                .addKeyValue("kind", entry.kind())
                .addKeyValue("name", entry.name())
                .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
                .log("failed to create an entry of config_entries.bootstrap");
          }
        });
  }

  /// Available after [#start].
  public ServiceIdentities identities() {
    return Objects.requireNonNull(identities);
  }

  @Override
  public List<MonitoredCertificate> certificates() {
    return identities == null ? List.of() : identities().certificates();
  }

  @Override
  public void addRoutes(Routes routes, ReadHandler reading) {
    MeshRoutes.addTo(routes, reading, identities().leaves());
  }

  @Override
  public void close() {
    if (identities != null) {
      identities().close();
    }
    if (replicator != null) {
      replicator.close();
    }
  }

  /// Not a constant, because `consul validate` loads this class and must not start the log.
  private static Logger log() {
    return LoggerFactory.getLogger("agent");
  }
}
