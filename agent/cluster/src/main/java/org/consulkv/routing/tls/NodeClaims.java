package org.consulkv.routing.tls;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.consulkv.base.text.FoldedName;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.membership.pool.RunningMember;
import org.consulkv.membership.pool.VerifiedServers;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.state.agentless.AgentlessNode;

/// Decides on a server for which node a caller may act, and in whose name it gets a certificate
/// (ADR 0248). Operations check `node:write` in addition.
///
/// Threading: thread-safe.
public final class NodeClaims {
  /// Bounds the connections that requests for certificates open.
  private static final int MAX_PINGS = 256;

  private final Semaphore pings = new Semaphore(MAX_PINGS);
  private final Server server;
  private final VerifiedServers servers;
  private final ClusterMembership cluster;

  public NodeClaims(Server server, VerifiedServers servers, ClusterMembership cluster) {
    this.server = server;
    this.servers = servers;
    this.cluster = cluster;
  }

  /// The client agent for which a caller acts: the one in its certificate or, without one, the one
  /// that it claims. Empty if that is the name of a server or of the virtual node.
  public String clientAgent(RpcPeer peer, String claimed) {
    String node = peer.node().isEmpty() ? claimed : peer.node();
    return isServer(node) || AgentlessNode.hasName(node) ? "" : node;
  }

  /// Checks the node in a call that client agents make for themselves.
  ///
  /// @throws ApiException if the caller may not act for that node
  public void requireClientAgent(RpcPeer peer, String claimed, AuditTrail audit) {
    if (claimed.isEmpty() || !FoldedName.same(clientAgent(peer, claimed), claimed)) {
      throw denied(audit, "an agent may act only for its own node, and never for a server");
    }
  }

  /// Completes if the caller may get a certificate that names the node. Otherwise throws, or fails
  /// with, an [ApiException].
  ///
  /// @param isCaller whether the request may come from a member that runs under this name
  public CompletableFuture<Void> requireCertifiable(
      Caller caller, String node, Predicate<RunningMember> isCaller) {
    caller.require(Permission.of(Resource.NODE, Access.WRITE, node));
    return requireAvailable(caller, node, isCaller);
  }

  /// As [#requireCertifiable], for a caller that has a join token instead of `node:write`.
  CompletableFuture<Void> requireAvailable(
      Caller caller, String node, Predicate<RunningMember> isCaller) {
    if (isServer(node)) {
      throw denied(caller.audit(), "a server has this node name");
    }
    if (AgentlessNode.hasName(node)) {
      throw denied(caller.audit(), "this node name is reserved for agentless instances");
    }
    if (caller.has(Permission.onlyNode(node))) {
      return CompletableFuture.completedFuture(null);
    }
    if (!pings.tryAcquire()) {
      throw new ApiException(ErrorKind.REFUSED, "too many certificate requests; try again later");
    }
    return cluster
        .findRunning(node)
        .whenComplete((_, _) -> pings.release())
        .thenAcceptAsync(
            running -> {
              if (!running.stream().allMatch(isCaller)) {
                throw denied(
                    caller.audit(),
                    "an agent with this node name is running and has not confirmed the request; use"
                        + " a unique node_name, or a token that may write only this node");
              }
            },
            Thread::startVirtualThread);
  }

  /// A server that is down keeps its name while it is a member of the Raft group. Only the catalog
  /// knows the name of one that stopped before this server started.
  private boolean isServer(String node) {
    return FoldedName.same(node, server.config().nodeName())
        || servers.anyMatch(
            it -> FoldedName.same(it.name(), node) && (it.alive() || isPeer(it.id())))
        || server.registeredServerId(node).filter(this::isPeer).isPresent();
  }

  private boolean isPeer(String id) {
    return server.status().peers().stream().anyMatch(peer -> peer.id().equals(id));
  }

  private static ApiException denied(AuditTrail audit, String reason) {
    audit.denied();
    return new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE + ": " + reason);
  }
}
