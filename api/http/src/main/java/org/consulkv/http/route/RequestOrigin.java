package org.consulkv.http.route;

import java.util.Optional;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.router.ReplyHeader;
import org.consulkv.routing.tls.NodeClaims;

/// The agent and client that a forwarded request came from.
///
/// @param node the agent that the client is connected to; empty if it is unknown
/// @param client the client's IP address; empty if it is connected over a Unix socket
/// @param settings response settings of that agent
/// @param onlyLeader whether only the leader may answer; other servers reject the request
/// @param hops how often the request was forwarded
/// @param datacenter that of the agent
/// @param seen the latest state of the datacenter that the request reads, as the agents on its way
///   have seen it; empty if the message lacks it
public record RequestOrigin(
    String node,
    String client,
    ResponseSettings settings,
    boolean onlyLeader,
    int hops,
    String datacenter,
    Optional<ReplyHeader> seen) {
  /// From a client agent to a server, to another datacenter and its leader, to the primary
  /// datacenter and its leader, and one more.
  private static final int MAX_HOPS = 6;

  /// Limits `hops`, so that the count of another agent cannot overflow.
  public RequestOrigin {
    hops = Math.clamp(Integer.toUnsignedLong(hops), 0, Byte.MAX_VALUE);
  }

  /// The origin of a request that this agent forwards.
  ///
  /// @param own the latest state that this agent has seen
  public static RequestOrigin of(ApiRequest request, boolean onlyLeader, ReplyHeader own) {
    Optional<RequestOrigin> earlier = request.origin();
    long index = earlier.map(from -> from.seenIndex(own.datacenter())).orElse(0L);
    return new RequestOrigin(
        request.head().nodeName(),
        request.clientIp(),
        earlier.map(RequestOrigin::settings).orElseGet(request.head()::settings),
        onlyLeader,
        earlier.map(RequestOrigin::hops).orElse(0) + 1,
        request.head().agentDatacenter(),
        Optional.of(
            ReplyHeader.of(own.datacenter(), own.cluster(), Math.max(index, own.index()), false)));
  }

  /// The latest index of a datacenter that the agents on the way have seen; 0 if there is none.
  long seenIndex(String of) {
    return seen.filter(state -> state.datacenter().equals(of)).map(ReplyHeader::index).orElse(0L);
  }

  /// Replaces the node and datacenter that a caller claims by those that it may act for. Every
  /// server does so before it uses or forwards an origin, so that of another server is trusted.
  ///
  /// A server's name is removed and not refused: a server's request comes back through another
  /// datacenter if it changes data of the primary one.
  ///
  /// @param local the datacenter of this server
  public RequestOrigin verified(RpcPeer peer, NodeClaims claims, String local) {
    boolean remote = peer.node().isEmpty() && !datacenter.equals(local);
    return peer.server() || remote
        ? this
        : new RequestOrigin(
            claims.clientAgent(peer, node), client, settings, onlyLeader, hops, local, seen);
  }

  /// Returns the share of a request while it has no token of its own.
  public static CallerId addressOf(ApiRequest request) {
    Optional<RequestOrigin> origin = request.origin();
    return origin.isEmpty()
        ? request.exchange().address()
        : origin.get().address(request.exchange().peer());
  }

  /// Returns the share of a forwarded request without a token. A client agent could claim any
  /// address for its client, so its own counts. A server's claim counts for its own clients, unless
  /// it is the loopback address, which all machines have. Otherwise the first agent's name counts.
  public CallerId address(RpcPeer peer) {
    if (!peer.server()) {
      return CallerId.ofAddress(peer.ip());
    }
    boolean local = client.isEmpty() || client.equals("127.0.0.1") || client.equals("::1");
    if (hops <= 1 && !local) {
      return CallerId.ofAddress(client);
    }
    return CallerId.ofAddress(node.isEmpty() ? peer.ip() : node);
  }

  public boolean mayBeForwarded() {
    return hops < MAX_HOPS;
  }
}
