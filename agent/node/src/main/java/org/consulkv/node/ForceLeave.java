package org.consulkv.node;

import static org.consulkv.node.cluster.MemberCalls.IS_AGENT;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.cluster.ClusterMembership;
import org.consulkv.node.cluster.MemberCalls.AgentFound;
import org.consulkv.node.cluster.MemberCalls.AgentQuery;
import org.consulkv.node.cluster.ServerInfo;
import org.consulkv.node.lifecycle.AgentException;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.node.router.RoutedCall;
import org.consulkv.node.router.Router;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.server.Server;
import org.consulkv.server.discovery.membership.IsAgent;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;

/// Declares a failed member to have left. An agent does not know the members that failed before it
/// started, so it looks for other names in the catalog.
///
/// Threading: immutable.
final class ForceLeave {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ClusterMembership cluster;
  private final Router router;
  private final Optional<Server> server;

  ForceLeave(ClusterMembership cluster, Router router, Optional<Server> server) {
    this.cluster = cluster;
    this.router = router;
    this.server = server;
  }

  /// Registers the handler for calls of client agents, which pass the token of their caller.
  static void addMethod(RpcMethods methods, Server server) {
    methods.on(
        IS_AGENT.name(),
        encoded -> {
          AgentQuery request = IS_AGENT.decodeRequest(encoded);
          return RpcErrors.translate(() ->
              isAgent(server, request.node(), request.token())
                  .thenApply(found -> IS_AGENT.encodeResponse(new AgentFound(found))));
        });
  }

  private static CompletableFuture<Boolean> isAgent(Server server, String node, String token) {
    return server
        .gateway()
        .read(CallWorkers.envelope(token), new IsAgent(node), QueryOptions.STALE)
        .thenApply(Indexed::value);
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
    if (server.isPresent()) {
      return isAgent(server.get(), node, token).join();
    }
    if (cluster.servers().servers().stream().noneMatch(ServerInfo::alive)) {
      return false;
    }
    Bytes request = IS_AGENT.encodeRequest(new AgentQuery(token, node));
    var call = new RoutedCall(IS_AGENT.name(), request, true, TIMEOUT, router.nanos());
    try {
      return IS_AGENT.decodeResponse(router.toServer(call).join()).found();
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
