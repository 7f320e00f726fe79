package org.consulkv.node.cluster;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.msgpack.MalformedException;
import org.consulkv.ports.msgpack.MsgMap;
import org.consulkv.ports.msgpack.MsgReader;
import org.consulkv.ports.msgpack.MsgWriter;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;

/// The call with which an agent asks a server to describe itself. With TLS, only the owner of a
/// server's certificate can answer it. It needs no token, because gossip has the same data.
///
/// Threading: stateless.
final class ServerDescriptions {
  private static final String METHOD = "cluster.describe";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private ServerDescriptions() {}

  /// @param self empty until this server has started its gossip pool
  static void addMethod(RpcMethods methods, Supplier<Optional<ServerInfo>> self) {
    methods.on(
        METHOD,
        _ ->
            self.get()
                .map(server -> CompletableFuture.completedFuture(encode(server)))
                .orElseGet(() ->
                    CompletableFuture.failedFuture(
                        new RpcException(Reason.UNREACHABLE, "this server is starting"))));
  }

  static CompletableFuture<ServerInfo> request(RpcClient rpc, InetSocketAddress server) {
    return rpc.call(server, METHOD, Bytes.EMPTY, TIMEOUT).thenApply(ServerDescriptions::decode);
  }

  private static Bytes encode(ServerInfo server) {
    MsgWriter out = new MsgWriter().map(4);
    out.text("Name").text(server.name());
    out.text("Addr").raw(Bytes.owning(server.address().getAddress().getAddress()));
    out.text("Alive").bool(server.alive());
    return out.text("Tags").raw(TagCodec.encode(server.tags())).toBytes();
  }

  private static ServerInfo decode(Bytes encoded) {
    try {
      MsgMap map = new MsgReader(encoded).map();
      InetAddress ip = InetAddress.getByAddress(map.raw("Addr").toArray());
      return MemberTags.server(
              map.text("Name"), ip, map.bool("Alive"), TagCodec.decode(map.raw("Tags")))
          .orElseThrow(() -> new MalformedException("incomplete tags"));
    } catch (MalformedException | UnknownHostException e) {
      throw new RpcException(Reason.REFUSED, "malformed server description", e);
    }
  }
}
