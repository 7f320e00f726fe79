package org.consulkv.server.cluster.upgrade;

import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;

import java.util.List;
import org.consulkv.server.engine.log.StateUpgrade.Support;
import org.consulkv.server.format.json.JsonMapping;

/// The version of a datacenter's state, and the versions that its servers support.
public record UpgradeStatus(int stateVersion, List<Support> servers) {
  public static final JsonMapping<UpgradeStatus> JSON =
      JsonMapping.of(UpgradeStatus.class)
          .field("StateVersion")
          .computed("LatestVersion", INT32, UpgradeStatus::latestVersion)
          .computed("Finalized", FLAG, UpgradeStatus::isFinalized)
          .computed("CanFinalize", FLAG, UpgradeStatus::canFinalize)
          .field(
              "Servers",
              JsonMapping.of(Support.class)
                  .field("ID")
                  .field("Node")
                  .field("LatestVersion")
                  .list());

  public UpgradeStatus {
    servers = List.copyOf(servers);
  }

  /// The latest version that any server supports, which finalizing sets. It is not that of the
  /// server which answers: an upgrade is also incomplete if only the others have been upgraded.
  public int latestVersion() {
    return servers.stream().mapToInt(Support::latestVersion).reduce(stateVersion, Math::max);
  }

  public boolean isFinalized() {
    return stateVersion == latestVersion();
  }

  /// Whether all servers support a later version than the state has.
  public boolean canFinalize() {
    int latest = latestVersion();
    return !isFinalized() && servers.stream().allMatch(it -> it.obstacle(latest).isEmpty());
  }
}
