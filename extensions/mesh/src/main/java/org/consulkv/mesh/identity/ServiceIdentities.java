package org.consulkv.mesh.identity;

import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.ConnectConfig;
import org.consulkv.mesh.ca.CaClient;
import org.consulkv.mesh.ca.CaMaintenance;
import org.consulkv.mesh.ca.CaMaintenance.Creation;
import org.consulkv.mesh.ca.CaSettings;
import org.consulkv.mesh.ca.PublicCertificate;
import org.consulkv.mesh.ca.ServiceAuthority;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.operation.Cluster;
import org.consulkv.runtime.Agent;
import org.consulkv.runtime.diagnostics.MonitoredCertificate;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.telemetry.metrics.GaugeMetric;
import org.jspecify.annotations.Nullable;

/// Assembles the parts of an agent that issue certificates to services .
///
/// Threading: thread-safe.
public final class ServiceIdentities implements AutoCloseable {
  public static final String DISABLED = "Connect must be enabled in order to use this endpoint";

  private final LeafCache leaves;
  private final @Nullable ServiceAuthority authority;
  private final @Nullable CaMaintenance maintenance;

  /// @param initial the settings of a new authority
  public ServiceIdentities(
      Agent agent, CaSettings initial, Clock clock, Timers timers, RandomSource random) {
    AgentConfig config = agent.config();
    Optional<Server> server = agent.server();
    Cluster cluster = agent.cluster();
    Executor mayBlock = Thread::startVirtualThread;
    cluster.add(ClusterAuthority.operations(config.connect()));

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
              initial,
              connect.caEncryption(),
              primary.map(it ->
                  new ServiceAuthority.Primary(
                      it, () -> agent.tokens().secret(AgentTokens.Kind.REPLICATION))),
              clock,
              random);
      server.get().provide(ServiceAuthority.class, authority);

      maintenance = new CaMaintenance(authority, primary, creation(config), timers);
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
            metric -> agent.metrics().counter(metric).add(1),
            LeafCache.MAX_ENTRIES);
  }

  /// @throws ApiException if `connect.enabled` is false
  public static void requireEnabled(ConnectConfig config) {
    if (!config.enabled()) {
      throw new ApiException(ErrorKind.REFUSED, ErrorKind.DISABLED, DISABLED);
    }
  }

  private static Creation creation(AgentConfig config) {
    return config.connect().explicit() && !config.role().dev()
        ? Creation.AFTER_ELECTION
        : Creation.ON_DEMAND;
  }

  public LeafCache leaves() {
    return leaves;
  }

  /// As [ServiceAuthority#certifiesAgent]; only on a server.
  public boolean certifiesAgent(List<X509Certificate> chain) {
    return Objects.requireNonNull(authority).certifiesAgent(chain);
  }

  /// The active root, and the certificate that signs leaves: the root, or the intermediate of a
  /// secondary datacenter. Neither exists on a client agent, or before the authority is created.
  public List<MonitoredCertificate> certificates() {
    return List.of(
        new MonitoredCertificate(
            "root certificate for services",
            GaugeMetric.MESH_ACTIVE_ROOT_CA_EXPIRY,
            () -> expiry(ServiceCa::activeRoot),
            false),
        new MonitoredCertificate(
            "signing certificate for services",
            GaugeMetric.MESH_ACTIVE_SIGNING_CA_EXPIRY,
            () -> expiry(ca -> ca.signer().certificate()),
            true));
  }

  private Optional<Instant> expiry(Function<ServiceCa, String> pem) {
    return Optional.ofNullable(authority)
        .flatMap(ServiceAuthority::stored)
        .map(ca -> PublicCertificate.of(pem.apply(ca)).notAfter());
  }

  @Override
  public void close() {
    leaves.close();

    if (maintenance != null) {
      maintenance.close();
    }
  }
}
