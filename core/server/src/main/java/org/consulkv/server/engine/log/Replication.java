package org.consulkv.server.engine.log;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.radix.WatchSet;

/// Decides whether a secondary datacenter may answer from data that the primary one owns. Until its
/// first complete round of replication, that data is missing, partial or its own. It would report a
/// denying intention or policy as absent.
///
/// A replicator records the end of that round in the replicated state, as a hidden configuration
/// entry, the _marker_. So all servers agree, also after a restart and while the primary datacenter
/// is down. The marker names the primary datacenter, and does not count for another one.
///
/// Threading: thread-safe.
public final class Replication {
  private final String datacenter;
  private final String primary;

  /// The data that secondary datacenters replicate.
  public enum Data {
    /// Policies and roles. Until they are complete, the primary datacenter answers.
    ACL("acl", "ACL policies and roles"),
    /// Configuration entries, which include intentions. Until they are complete, reads fail. They
    /// are not forwarded, because proxies watch them: with an index of the primary datacenter, a
    /// blocking query would later miss the changes of the replica.
    CONFIG("config", "configuration entries and intentions");

    private final String marker;
    private final String description;

    Data(String marker, String description) {
      this.marker = marker;
      this.description = description;
    }
  }

  /// @param primary empty in the primary datacenter
  public Replication(String datacenter, String primary) {
    this.datacenter = datacenter;
    this.primary = primary;
  }

  /// Whether reads may use this data of the state.
  public boolean isComplete(Data data, Snapshot state) {
    return missingMarkers(data, state).isEmpty();
  }

  /// @throws ApiException unless the data [is complete][#isComplete]
  public void requireComplete(Data data, Snapshot state) {
    if (!isComplete(data, state)) {
      throw ApiException.refused(
          "datacenter "
              + datacenter
              + " has not replicated the "
              + data.description
              + " of the primary datacenter "
              + primary
              + " yet; check the WAN pool and acl.tokens.replication");
    }
  }

  /// The markers that a stored state lacks only because its version had none.
  List<ConfigEntry> impliedMarkers(Snapshot stored) {
    return stored.hasReplicationMarkers()
        ? List.of()
        : Stream.of(Data.values()).flatMap(data -> missingMarkers(data, stored).stream()).toList();
  }

  /// The entries that a replicator must write once it has copied all of the data; none if they
  /// exist.
  public List<ConfigEntry> missingMarkers(Data data, Snapshot state) {
    if (primary.isEmpty()) {
      return List.of();
    }
    String name = data.marker + "/" + primary;
    Optional<ConfigEntry> stored =
        ConfigQueries.get(state, WatchSet.NONE, ConfigQueries.MARKER, name).value();
    return stored.isPresent()
        ? List.of()
        : List.of(ConfigEntry.of(ConfigQueries.MARKER, name, ConfigValue.Fields.NONE));
  }
}
