package org.consulkv.server.engine.peer;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.collection.HashTables;
import org.consulkv.state.StateVersion;
import org.jspecify.annotations.Nullable;

/// A member of this datacenter's LAN pool.
///
/// @param name the node's name; unique in the pool
/// @param id the node's UUID
/// @param address its IP address
/// @param taggedAddresses as in the catalog; null if only the node itself knows them
/// @param meta the node's metadata; null if only the node itself knows it
/// @param server its properties as a server; empty for a client agent
/// @param reconnectTimeout its `advertise_reconnect_timeout`; zero if not set
public record ClusterMember(
    String name,
    String id,
    String address,
    @Nullable Map<String, String> taggedAddresses,
    @Nullable Map<String, String> meta,
    Status status,
    Optional<ServerPart> server,
    Duration reconnectTimeout) {

  /// A member without a reconnect timeout of its own.
  public ClusterMember(
      String name,
      String id,
      String address,
      @Nullable Map<String, String> taggedAddresses,
      @Nullable Map<String, String> meta,
      Status status,
      Optional<ServerPart> server) {
    this(name, id, address, taggedAddresses, meta, status, server, Duration.ZERO);
  }

  /// The status in the pool, ordered from present to removed.
  public enum Status {
    ALIVE,
    /// It has announced that it leaves, but still answers.
    LEAVING,
    /// It does not answer and may return.
    FAILED,
    /// It left the pool.
    LEFT,
    /// It was removed from the pool.
    REAPED,
    /// A client agent that was removed from the pool only because it stayed failed for too long.
    EXPIRED
  }

  /// The properties of a server.
  ///
  /// @param host host and port of its server address, such as `10.0.0.1:8300`
  /// @param voter false for a read replica
  /// @param expect its `bootstrap_expect`; 0 if not set
  /// @param version the release that it runs
  /// @param serviceMeta metadata of its instance of the service `consul`
  /// @param stateVersion the latest [StateVersion] that it has announced to support
  public record ServerPart(
      String host,
      int port,
      boolean voter,
      int expect,
      String version,
      Map<String, String> serviceMeta,
      int stateVersion) {
    public ServerPart {
      serviceMeta = HashTables.copyOf(serviceMeta);
    }

    /// A server that has announced no state version.
    public ServerPart(
        String host,
        int port,
        boolean voter,
        int expect,
        String version,
        Map<String, String> serviceMeta) {
      this(host, port, voter, expect, version, serviceMeta, StateVersion.OF_PREVIOUS_RELEASE);
    }
  }

  public boolean isAlive() {
    return status == Status.ALIVE;
  }

  /// The same member with another status.
  public ClusterMember with(Status changed) {
    return new ClusterMember(
        name, id, address, taggedAddresses, meta, changed, server, reconnectTimeout);
  }
}
