package org.consulkv.config;

import java.util.Map;
import java.util.Optional;

/// Identity of the node.
///
/// @param id `node_id`; if it is not set, the agent generates an id and stores it in the data
///   directory
/// @param datacenter in lower case
/// @param primaryDatacenter the agent's own datacenter if not set
/// @param domain the DNS domain, with its final dot
/// @param disableHostNodeId whether the generated id is random instead of derived from the
///   machine's
/// @param disableCoordinates whether the node's network coordinate is kept out of the catalog
public record NodeConfig(
    String name,
    Optional<String> id,
    String datacenter,
    String primaryDatacenter,
    String domain,
    Map<String, String> meta,
    boolean disableHostNodeId,
    boolean disableCoordinates) {

  public NodeConfig {
    meta = Map.copyOf(meta);
  }

  /// Returns this configuration with the reloadable settings of a newer one.
  NodeConfig reloaded(NodeConfig newer) {
    return new NodeConfig(
        name,
        id,
        datacenter,
        primaryDatacenter,
        domain,
        newer.meta,
        disableHostNodeId,
        disableCoordinates);
  }

  public boolean isInPrimaryDatacenter() {
    return primaryDatacenter.equals(datacenter);
  }
}
