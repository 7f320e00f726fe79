package org.consulkv.server.engine.settings;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.collection.HashTables;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.state.StateVersion;

/// The settings of a server.
///
/// @param nodeId the node's UUID
/// @param address the node's advertised IP address
/// @param port the server port (RPC)
/// @param taggedAddresses the addresses in the catalog: `lan`, `wan`, `lan_ipv4`, `wan_ipv4`
/// @param serviceMeta metadata of this server's instance of the service `consul`
/// @param sessionTtlMin `session_ttl_min`; zero if it is not set
/// @param tombstoneTtl minimum time for which a tombstone is kept
/// @param tombstoneGranularity interval at which tombstones are removed
/// @param holdTimeout `rpc_hold_timeout`: how long a request waits for a leader
/// @param acl settings of access control
public record ServerConfig(
    String nodeName,
    String nodeId,
    String datacenter,
    String address,
    int port,
    Map<String, String> taggedAddresses,
    Map<String, String> nodeMeta,
    Map<String, String> serviceMeta,
    Duration sessionTtlMin,
    Duration tombstoneTtl,
    Duration tombstoneGranularity,
    Duration holdTimeout,
    ServerLimits limits,
    AclSettings acl,
    HealthThresholds thresholds) {

  public ServerConfig {
    requireNonNull(nodeName);
    taggedAddresses = HashTables.copyOf(taggedAddresses);
    nodeMeta = HashTables.copyOf(nodeMeta);
    serviceMeta = HashTables.copyOf(serviceMeta);
  }

  /// The default settings without access control.
  public static ServerConfig of(String nodeName, String nodeId, String datacenter, String address) {
    return of(nodeName, nodeId, datacenter, address, AclSettings.DISABLED);
  }

  /// The default settings with access control.
  public static ServerConfig of(
      String nodeName, String nodeId, String datacenter, String address, AclSettings acl) {
    return new ServerConfig(
        nodeName,
        nodeId,
        datacenter,
        address,
        8300,
        Map.of("lan", address, "lan_ipv4", address, "wan", address, "wan_ipv4", address),
        Map.of(),
        Map.of(),
        Duration.ZERO,
        Duration.ofMinutes(15),
        Duration.ofSeconds(30),
        Duration.ofSeconds(7),
        ServerLimits.DEFAULT,
        acl,
        HealthThresholds.NONE);
  }

  public ClusterMember asMember() {
    String host = address.indexOf(':') < 0 ? address : "[" + address + "]";
    return new ClusterMember(
        nodeName,
        nodeId,
        address,
        taggedAddresses,
        nodeMeta,
        ClusterMember.Status.ALIVE,
        Optional.of(
            new ClusterMember.ServerPart(
                host + ":" + port,
                port,
                true,
                0,
                serviceMeta.getOrDefault("version", ""),
                serviceMeta,
                StateVersion.latest())));
  }
}
