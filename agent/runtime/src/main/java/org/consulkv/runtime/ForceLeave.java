package org.consulkv.runtime;

import java.util.concurrent.CompletionException;
import org.consulkv.environment.AgentException;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.server.discovery.membership.IsAgent;
import org.consulkv.server.engine.log.QueryOptions;

/// Declares a failed member to have left. An agent does not know the members that failed before it
/// started, so it looks for other names in the catalog.
///
/// Threading: immutable.
final class ForceLeave {

  private final ClusterMembership cluster;
  private final ClusterNode agent;

  ForceLeave(ClusterMembership cluster, ClusterNode agent) {
    this.cluster = cluster;
    this.agent = agent;
  }

  /// Blocks.
  ///
  /// @throws AgentException if neither the pool nor the catalog has the node
  void run(String node, boolean prune, boolean onlyWan, String token) {
    if (cluster.forceLeave(node, prune, onlyWan)) {
      return;
    }
    if (onlyWan || !isInCatalog(node, token)) {
      throw new AgentException("agent: No node found with name '" + node + "'");
    }
    cluster.forceLeaveUnknown(node, prune);
  }

  private boolean isInCatalog(String node, String token) {
    if (agent.server().isEmpty()
        && cluster.servers().servers().stream().noneMatch(ServerInfo::alive)) {
      return false;
    }
    try {
      return agent
          .operations()
          .read(new IsAgent(node), CallOptions.of(token, QueryOptions.STALE))
          .join()
          .value();
    } catch (CompletionException e) {
      throw new AgentException(
          "Failed to look for node '"
              + node
              + "' in the catalog: "
              + AsyncErrors.cause(e).getMessage(),
          e);
    }
  }
}
