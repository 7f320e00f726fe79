package org.consulkv.rpc;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.jspecify.annotations.Nullable;

/// Calls other agents over one connection to each, which is opened for the first call and closed
/// when the other agent stops responding or no call has used it for long. With
/// `verify_server_hostname`, servers of other datacenters have separate connections, because their
/// certificates have other names.
///
/// Threading: thread-safe. Responses complete on the event loop of the connection.
public final class RpcConnections implements RpcClient {
  /// A longer request would delay the short ones behind it by more than a few milliseconds.
  private static final int LARGE_REQUEST_BYTES = 64 << 10;

  private final EventLoopGroup loops;
  private final boolean ownsLoops;
  private final Supplier<Optional<RpcTls>> tls;
  private final RpcLimits limits;
  private final Predicate<InetSocketAddress> reachable;
  private final Map<Peer, RpcConnection> connections = new ConcurrentHashMap<>();
  private volatile @Nullable PeerCheck peerCheck;
  private volatile boolean closed;
  private volatile boolean separatesLargeRequests;
  private volatile SourceAddress source = SourceAddress.ANY;

  private RpcConnections(
      EventLoopGroup loops,
      boolean ownsLoops,
      Supplier<Optional<RpcTls>> tls,
      RpcLimits limits,
      Predicate<InetSocketAddress> reachable) {
    this.loops = loops;
    this.ownsLoops = ownsLoops;
    this.reachable = reachable;
    this.tls = tls;
    this.limits = limits;
  }

  /// @param name prefix of the thread names
  /// @param tls read again for every connection
  public static RpcConnections start(
      String name, Supplier<Optional<RpcTls>> tls, RpcLimits limits) {
    return start(name, tls, limits, _ -> true);
  }

  /// @param reachable calls to other addresses fail without being sent
  public static RpcConnections start(
      String name,
      Supplier<Optional<RpcTls>> tls,
      RpcLimits limits,
      Predicate<InetSocketAddress> reachable) {
    return new RpcConnections(
        SocketTransport.best()
            .loops(name, Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4)),
        true,
        tls,
        limits,
        reachable);
  }

  /// Uses event loops of [SocketTransport#best] that others may share, and does not stop them.
  public static RpcConnections on(
      EventLoopGroup loops, Supplier<Optional<RpcTls>> tls, RpcLimits limits) {
    return new RpcConnections(loops, false, tls, limits, _ -> true);
  }

  /// Sends large requests over a second connection to each agent, so that they do not delay others,
  /// which may therefore overtake them. For a client agent, whose calls are those of many clients.
  public RpcConnections separatingLargeRequests() {
    separatesLargeRequests = true;
    return this;
  }

  /// Sets the address that later connections come from.
  public RpcConnections from(SourceAddress address) {
    source = address;
    return this;
  }

  @Override
  public RpcClient in(String datacenter) {
    return new InDatacenter(this, datacenter);
  }

  /// Destination of a connection.
  ///
  /// @param datacenter the datacenter that the certificate must name; empty for this agent's own
  private record Peer(InetSocketAddress address, String datacenter, boolean forLargeRequests)
      implements Comparable<Peer> {
    Peer(InetSocketAddress address, String datacenter) {
      this(address, datacenter, false);
    }

    @Override
    public int compareTo(Peer other) {
      return OrderedKey.compare(this, other);
    }
  }

  /// Calls servers of another datacenter on the same event loops.
  private record InDatacenter(RpcConnections all, String datacenter) implements RpcClient {
    @Override
    public RpcClient in(String other) {
      return all.in(other);
    }

    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      return all.call(all.peer(to, datacenter), method, request, timeout);
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request)
        throws IOException {
      return all.exchange(all.peer(to, datacenter), method, request);
    }

    /// Does nothing: the connections belong to the [RpcConnections].
    @Override
    public void close() {}
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    return call(new Peer(to, ""), method, request, timeout);
  }

  private CompletableFuture<Bytes> call(Peer peer, String method, Bytes request, Duration timeout) {
    InetSocketAddress to = peer.address();
    var call = new RpcCall(to, method, request, timeout);
    if (request.length() > limits.messageBytes()) {
      call.fail(Reason.REFUSED, "the request exceeds the maximum message length");
    } else if (closed) {
      call.fail(Reason.UNREACHABLE, "this agent is stopping");
    } else if (!reachable.test(to)) {
      call.fail(Reason.UNREACHABLE, "the link is cut");
    } else {
      boolean large = separatesLargeRequests && request.length() > LARGE_REQUEST_BYTES;
      connectionTo(large ? new Peer(to, peer.datacenter(), true) : peer).send(call);
    }
    return call;
  }

  /// Without `verify_server_hostname`, one connection serves all datacenters.
  private Peer peer(InetSocketAddress to, String datacenter) {
    boolean named = encryption().filter(present -> present.serverName() != null).isPresent();
    return new Peer(to, named ? datacenter : "");
  }

  /// TLS settings of a new connection; null for plaintext.
  private @Nullable RpcTls tlsFor(Peer to) {
    return encryption()
        .map(present -> to.datacenter().isEmpty() ? present : present.in(to.datacenter()))
        .orElse(null);
  }

  private Optional<RpcTls> encryption() {
    return tls.get().filter(RpcTls::verifyOutgoing);
  }

  /// Returns the open connection or a new one. Closed connections are removed before their calls
  /// fail, so a retry never gets the same one.
  private RpcConnection connectionTo(Peer to) {
    RpcConnection known = connections.get(to);
    return known != null ? known : connections.computeIfAbsent(to, this::connect);
  }

  private RpcConnection connect(Peer to) {
    EventLoop loop = loops.next();
    return new RpcConnection(
        source,
        to.address(),
        loop,
        tlsFor(to),
        limits,
        peerCheck,
        ended -> connections.remove(to, ended));
  }

  @Override
  public void checkPeers(PeerCheck check) {
    peerCheck = check;
  }

  @Override
  public void disconnect() {
    connections.values().forEach(open -> open.close("the connection was closed"));
  }

  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request)
      throws IOException {
    return exchange(new Peer(to, ""), method, request);
  }

  private InputStream exchange(Peer to, String method, InputStream request) throws IOException {
    if (closed) {
      throw new RpcException(Reason.UNREACHABLE, "this agent is stopping");
    }
    if (!reachable.test(to.address())) {
      throw new RpcException(Reason.UNREACHABLE, "the link is cut");
    }
    // A stream has a connection of its own, so the shared one stands for it.
    Optional<String> refusal =
        peerCheck == null ? Optional.empty() : connectionTo(to).checked().join();
    if (refusal.isPresent()) {
      throw new RpcException(Reason.UNREACHABLE, refusal.get());
    }
    return StreamCall.exchange(source, to.address(), method, request, tlsFor(to), limits);
  }

  /// Closes all connections; calls in progress fail.
  @Override
  public void close() {
    closed = true;
    Iterator<RpcConnection> open = connections.values().iterator();
    while (open.hasNext()) {
      open.next().close("this agent is stopping");
      open.remove();
    }
    if (ownsLoops) {
      var _ =
          loops
              .shutdownGracefully(0, 1, TimeUnit.SECONDS)
              .awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
  }
}
