package org.consulkv.membership.pool;

import static org.consulkv.membership.pool.MemberCalls.DESCRIBE;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.Release;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.MemberCalls.ServerDescription;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;

/// The call with which an agent asks a server to describe itself. With TLS, only the owner of a
/// server's certificate can answer it. It needs no token, because gossip has the same data.
///
/// Threading: stateless.
final class ServerDescriptions {

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /// Includes the time to connect. The calls behind the check have their own timeouts.
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

  private ServerDescriptions() {}

  /// @param self empty until this server has started its gossip pool
  static void addMethod(RpcMethods methods, OldAgents old, Supplier<Optional<ServerInfo>> self) {
    methods.on(
        DESCRIBE.name(),
        _ ->
            old.areAloneAt(RpcPeer.current().ip())
                ? CompletableFuture.failedFuture(
                    new RpcException(Reason.REFUSED, Release.REFUSAL_OF_OLD_RELEASE))
                : self.get()
                    .map(server -> CompletableFuture.completedFuture(encode(server)))
                    .orElseGet(() ->
                        CompletableFuture.failedFuture(
                            new RpcException(Reason.UNREACHABLE, "this server is starting"))));
  }

  static CompletableFuture<ServerInfo> request(RpcClient rpc, InetSocketAddress server) {
    return rpc.call(server, DESCRIBE.name(), Bytes.EMPTY, TIMEOUT)
        .thenApply(ServerDescriptions::decode);
  }

  /// Asks each server that an agent connects to for its description.
  static RpcClient.PeerCheck check(Function<ServerInfo, Optional<String>> refusalReason) {
    return new RpcClient.PeerCheck(
        DESCRIBE.name(),
        CHECK_TIMEOUT,
        answer -> {
          try {
            return refusalReason.apply(decode(answer));
          } catch (RpcException e) {
            return Optional.of(String.valueOf(e.getMessage()));
          }
        });
  }

  private static Bytes encode(ServerInfo server) {
    Bytes address = Bytes.owning(server.address().getAddress().getAddress());
    return DESCRIBE.encodeResponse(
        new ServerDescription(server.name(), address, server.alive(), server.tags()));
  }

  private static ServerInfo decode(Bytes encoded) {
    ServerDescription server = DESCRIBE.decodeResponse(encoded);
    try {
      InetAddress ip = InetAddress.getByAddress(server.address().toArray());
      return MemberTags.server(server.name(), ip, server.alive(), new TreeMap<>(server.tags()))
          .orElseThrow(() -> new RpcException(Reason.REFUSED, "malformed server description"));
    } catch (UnknownHostException e) {
      throw new RpcException(Reason.REFUSED, "malformed server description", e);
    }
  }
}
