package org.consulkv.runtime.connect;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.config.security.ConnectConfig;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.routing.acl.AclReplication;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.router.Cluster;
import org.consulkv.routing.router.RemoteOperation;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.mesh.ca.CaClient;
import org.consulkv.server.mesh.ca.CaMaintenance;
import org.consulkv.server.mesh.ca.CaMaintenance.Creation;
import org.consulkv.server.mesh.ca.PublicCertificate;
import org.consulkv.server.mesh.ca.ServiceAuthority;
import org.consulkv.server.mesh.configentry.CompareEntries;
import org.consulkv.server.mesh.configentry.ConfigReplicator;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.telemetry.metrics.Metrics;
import org.jspecify.annotations.Nullable;

/// Assembles the parts of an agent that issue certificates to services and replicate intentions.
///
/// Threading: thread-safe.
public final class ServiceIdentities implements AutoCloseable {
  public static final String DISABLED = "Connect must be enabled in order to use this endpoint";

  private final LeafCache leaves;
  private final @Nullable ServiceAuthority authority;
  private final @Nullable CaMaintenance maintenance;
  private final Optional<ConfigReplicator> replicator;

  /// @param server empty on a client agent
  public ServiceIdentities(
      AgentConfig config,
      Optional<Server> server,
      Cluster cluster,
      AgentTokens tokens,
      Metrics metrics,
      Clock clock,
      Timers timers,
      RandomSource random) {
    Executor mayBlock = Thread::startVirtualThread;
    cluster.add(ClusterAuthority.operations(config.connect()));
    cluster.add(List.of(replication(config.node())));
    if (server.isEmpty()) {
      authority = null;
      maintenance = null;
    } else {
      ConnectConfig connect = config.connect();
      Optional<CaClient> primary =
          config.node().isInPrimaryDatacenter()
              ? Optional.empty()
              : Optional.of(new ClusterAuthority(cluster, config.node().primaryDatacenter()));
      authority =
          new ServiceAuthority(
              server.get().localReplica(),
              connect.ca(),
              connect.caEncryption(),
              primary.map(it ->
                  new ServiceAuthority.Primary(
                      it, () -> tokens.secret(AgentTokens.Kind.REPLICATION))),
              clock,
              random);
      server.get().provide(ServiceAuthority.class, authority);

      maintenance = new CaMaintenance(authority, primary, creation(config), timers, mayBlock);
      if (connect.enabled()) {
        maintenance.start();
      }
    }
    leaves =
        new LeafCache(
            new ClusterAuthority(cluster, ""),
            clock,
            timers,
            random,
            mayBlock,
            metric -> metrics.counter(metric).add(1),
            LeafCache.MAX_ENTRIES);
    replicator =
        server
            .filter(_ -> !config.node().isInPrimaryDatacenter())
            .map(it -> startReplication(config.node(), it, cluster, tokens, timers));
  }

  /// @throws ApiException if `connect.enabled` is false
  public static void requireEnabled(ConnectConfig config) {
    if (!config.enabled()) {
      throw ApiException.refused(DISABLED);
    }
  }

  private static Creation creation(AgentConfig config) {
    return config.connect().explicit() && !config.role().dev()
        ? Creation.AFTER_ELECTION
        : Creation.ON_DEMAND;
  }

  private static RemoteOperation<?, ?> replication(NodeConfig node) {
    return RemoteOperation.read(ConfigCalls.CHANGES)
        .accepting(AclReplication.MAX_DIGEST_BYTES, CompareEntries.READ_ALL)
        .internal()
        .with(RemoteOperation.Trait.COMPARES, RemoteOperation.Trait.COSTLY)
        .guardedBy((_, _, _) ->
            ApiException.refuseUnless(
                node.isInPrimaryDatacenter(),
                node.datacenter() + " is not the primary datacenter"));
  }

  private static ConfigReplicator startReplication(
      NodeConfig node, Server server, Cluster cluster, AgentTokens tokens, Timers timers) {
    var replicator =
        new ConfigReplicator(
            server.localReplica(),
            cluster.readerOf(node.primaryDatacenter()),
            () -> tokens.secret(AgentTokens.Kind.REPLICATION),
            timers,
            Thread::startVirtualThread);
    replicator.start();
    return replicator;
  }

  /// Empty except on servers of secondary datacenters.
  public Optional<ConfigReplicator> replicator() {
    return replicator;
  }

  public LeafCache leaves() {
    return leaves;
  }

  /// As [ServiceAuthority#certifiesAgent]; only on a server.
  public boolean certifiesAgent(List<X509Certificate> chain) {
    return Objects.requireNonNull(authority).certifiesAgent(chain);
  }

  /// When the active root expires. Empty on a client agent, and before the authority exists.
  public Optional<Instant> rootExpiry() {
    return stored().map(ca -> PublicCertificate.of(ca.activeRoot()).notAfter());
  }

  /// Like [#rootExpiry], for the certificate that signs leaves: the root, or the intermediate of a
  /// secondary datacenter.
  public Optional<Instant> signerExpiry() {
    return stored().map(ca -> PublicCertificate.of(ca.signer().certificate()).notAfter());
  }

  private Optional<ServiceCa> stored() {
    return authority == null ? Optional.empty() : authority.stored();
  }

  @Override
  public void close() {
    leaves.close();
    replicator.ifPresent(ConfigReplicator::close);
    if (maintenance != null) {
      maintenance.close();
    }
  }
}
