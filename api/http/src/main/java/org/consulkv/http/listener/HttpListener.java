package org.consulkv.http.listener;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.limits.connections.ConnectionsByAddress;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.rpc.CertificateGuard;
import org.consulkv.rpc.HandshakeFailures;
import org.consulkv.rpc.SocketTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens on TCP addresses and Unix sockets, with or without TLS. The first bytes of a connection
/// decide between HTTP/1 and HTTP/2.
///
/// Threading: thread-safe. Each connection belongs to one event loop.
public final class HttpListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

  /// Events that the listener sends through the pipeline of a connection.
  enum Event {
    /// Answer blocking queries at once, and close the connection after the requests in progress.
    STOP
  }

  private final ListenerConfig config;
  private final RequestHandlers application;
  private final ResponseEncoder encoder;
  private volatile int maxConnectionsPerClient;
  private final ConnectionsByAddress clients =
      new ConnectionsByAddress(() -> maxConnectionsPerClient);
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connectionCount = new AtomicInteger();
  private final Semaphore lingeringRefusals = new Semaphore(HttpLimits.MAX_LINGERING_REFUSALS);
  private final AtomicBoolean hasShortBacklog = new AtomicBoolean();
  private final SocketTransport transport;
  private final EventLoopGroup loops;
  private final List<Channel> bound = new ArrayList<>();

  /// The Unix sockets that this listener created and has to remove.
  private final Queue<Path> socketFiles = new ConcurrentLinkedQueue<>();

  /// Completes when the last connection closes; replaced for each wait.
  private volatile CompletableFuture<Void> drained = new CompletableFuture<>();

  private volatile @Nullable ListenerTls tls;
  private volatile boolean stopping;

  /// Null unless the agent is overloaded.
  private volatile @Nullable Congestion congestion;

  /// When the open probe of each loop was sent.
  private final Map<EventExecutor, Long> probes = new ConcurrentHashMap<>();

  private HttpListener(
      ListenerConfig config, RequestHandlers application, SocketTransport transport) {
    this.config = config;
    this.application = application;
    this.transport = transport;
    encoder = new ResponseEncoder(config.responseHeaders(), config.timeouts().idle());
    maxConnectionsPerClient = config.maxConnectionsPerClient();
    // One loop per processor is half of Netty's default: more only compete for the processors.
    loops = transport.loops("http", config.loops());
  }

  /// Loads the classes and native libraries of a listener. This takes about 0.1 s, which a
  /// background thread can do while the log is being opened.
  public static void load() {
    MultiThreadIoEventLoopGroup loop = SocketTransport.best().loops("http", 1);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loop)
            .channel(SocketTransport.best().listening())
            .childHandler(new HttpRequestDecoder())
            .bind(InetAddress.getLoopbackAddress(), 0);
    SocketTransport.awaitBound(bound);
    var _ = bound.channel().close();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    // Last, because only requests need it, and Netty may initialize the flight recorder here.
    ByteBufAllocator.DEFAULT.directBuffer().release();
  }

  /// Starts listening, with TLS on `tlsAddresses`.
  ///
  /// @param tls the certificates; if null, connections to `tlsAddresses` are closed
  /// @throws IOException if an address cannot be bound; then none is
  public static HttpListener start(
      ListenerConfig config, RequestHandlers application, @Nullable ListenerTls tls)
      throws IOException {
    return start(config, application, SocketTransport.best(), tls);
  }

  static HttpListener start(
      ListenerConfig config,
      RequestHandlers application,
      SocketTransport transport,
      @Nullable ListenerTls tls)
      throws IOException {
    HttpListener listener = new HttpListener(config, application, transport);
    listener.tls = tls;
    try {
      for (ListenAddress address : config.addresses()) {
        listener.bind(address, false, null);
      }
      for (ListenAddress address : config.tlsAddresses()) {
        listener.bind(address, true, null);
      }
      return listener;
    } catch (IOException | RuntimeException | Error e) {
      listener.close();
      throw e;
    }
  }

  /// Also listens with TLS on an address that requires a [ProxyHeader]. Call it before other
  /// threads know the listener.
  ///
  /// @throws IOException if the address cannot be bound
  public void listenForBalancers(ListenAddress address, Predicate<InetAddress> isBalancer)
      throws IOException {
    bind(address, true, isBalancer);
  }

  /// The addresses that it listens on, with the actual port where 0 was given.
  public List<SocketAddress> addresses() {
    return bound.stream().map(Channel::localAddress).toList();
  }

  /// Sets the certificates for new connections.
  public void certificates(ListenerTls fresh) {
    tls = fresh;
  }

  /// Limits the open connections of one client address; 0 or less for no limit. Existing
  /// connections stay open.
  public void connectionsPerClient(int limit) {
    maxConnectionsPerClient = limit;
  }

  boolean isCongested() {
    return hasShortBacklog.get();
  }

  /// Looks for [Congestion]. Call it several times a second during an overload, and once after it.
  public void observeOverload(boolean lasts, Congestion evidence) {
    congestion = lasts ? evidence : null;
    if (lasts && !stopping) {
      loops.forEach(loop -> probe(loop, evidence));
    }
    setCongestion(lasts && evidence.isPresent() ? evidence : null);
  }

  /// Each loop has one probe at a time. A scheduled task waits for a round, like a request.
  private void probe(EventExecutor loop, Congestion evidence) {
    long nowNanos = evidence.nanos();
    Long sentNanos = probes.putIfAbsent(loop, nowNanos);
    if (sentNanos != null) {
      evidence.waited(Duration.ofNanos(nowNanos - sentNanos));
      return;
    }
    try {
      var _ = loop.schedule(() -> probes.remove(loop), 0, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException _) {
      probes.remove(loop); // the listener has stopped
    }
  }

  /// @param evidence null unless the listener is congested
  private void setCongestion(@Nullable Congestion evidence) {
    if (hasShortBacklog.getAndSet(evidence != null) == (evidence != null)) {
      return;
    }
    for (Channel listening : bound) {
      AcceptLimiter limiter = listening.pipeline().get(AcceptLimiter.class);
      if (limiter != null && listening.isActive()) {
        // On its loop, so that the descriptor is not closed meanwhile.
        listening.eventLoop().execute(() -> limiter.limit(listening, evidence));
      }
    }
  }

  /// @param isBalancer null unless connections must start with a [ProxyHeader]
  private void bind(
      ListenAddress address, boolean secure, @Nullable Predicate<InetAddress> isBalancer)
      throws IOException {
    switch (address) {
      case ListenAddress.Tcp(String host, int port) ->
          bind(
              address,
              transport.listening(),
              new InetSocketAddress(host, port),
              secure,
              isBalancer);
      case ListenAddress.Unix(var path) -> {
        UnixSockets.prepare(path);
        bind(address, transport.unixListening(), transport.unixAddress(path), secure, isBalancer);
        socketFiles.add(path);
        UnixSockets.own(path, config.unixSockets());
      }
    }
  }

  private void bind(
      ListenAddress listenAddress,
      Class<? extends ServerChannel> type,
      SocketAddress address,
      boolean secure,
      @Nullable Predicate<InetAddress> isBalancer)
      throws IOException {
    boolean tcp = listenAddress instanceof ListenAddress.Tcp;
    boolean paces = secure && tcp && transport == SocketTransport.EPOLL;
    var limiter = new AcceptLimiter(paces, config.loops(), application::handshakeTimedOut);
    ServerBootstrap bootstrap =
        new ServerBootstrap()
            .group(loops)
            .channel(type)
            .option(ChannelOption.SO_BACKLOG, HttpLimits.BACKLOG)
            .option(ChannelOption.RECVBUF_ALLOCATOR, SocketTransport.accepting(HttpLimits.ACCEPTS))
            .handler(limiter)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(new ConnectionInitializer(secure, limiter, isBalancer));
    if (tcp) {
      bootstrap
          .option(ChannelOption.SO_REUSEADDR, true)
          .childOption(ChannelOption.TCP_NODELAY, true)
          .childOption(ChannelOption.SO_KEEPALIVE, true);
    }
    ChannelFuture binding = bootstrap.bind(address);
    SocketTransport.awaitBound(binding);
    if (!binding.isSuccess()) {
      throw new IOException(
          "listen on " + listenAddress + ": " + reason(binding.cause()), binding.cause());
    }
    bound.add(binding.channel());
  }

  private static String reason(Throwable cause) {
    return String.valueOf(cause.getMessage());
  }

  /// Sets up a new connection, or refuses it.
  private final class ConnectionInitializer extends ChannelInitializer<Channel> {
    private final boolean secure;
    private final AcceptLimiter limiter;
    private final @Nullable Predicate<InetAddress> isBalancer;

    ConnectionInitializer(
        boolean secure, AcceptLimiter limiter, @Nullable Predicate<InetAddress> isBalancer) {
      this.isBalancer = isBalancer;
      this.secure = secure;
      this.limiter = limiter;
    }

    @Override
    protected void initChannel(Channel channel) {
      Congestion evidence = congestion;
      if (evidence != null) {
        evidence.waited(SocketTransport.sinceLastData(channel));
      }
      if (isBalancer == null) {
        serve(channel);
      } else {
        ProxyHeader.require(channel, isBalancer, config.handshakeTimeout(), () -> serve(channel));
      }
    }

    private void serve(Channel channel) {
      if (ClientAddress.of(channel) instanceof InetSocketAddress client
          && !admit(channel, client.getAddress())) {
        return;
      }
      HttpDecoderConfig decoder =
          new HttpDecoderConfig()
              .setMaxInitialLineLength(config.maxHeaderBytes())
              .setMaxHeaderSize(config.maxHeaderBytes())
              // Lines of the head may end with LF alone (RFC 9112, section 2.2); those of chunks
              // not.
              .setStrictLineParsing(false)
              .setAllowDuplicateContentLengths(true) // only equal ones
              .setHeadersFactory(new ContentLengthLimit.Http1())
              .setMaxChunkSize(64 * 1024);
      if (secure) {
        ListenerTls context = tls;
        if (context == null) { // never plain HTTP where TLS is expected
          ChannelWrites.close(channel);
          return;
        }
        SslHandler handler = context.newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(config.handshakeTimeout().toMillis());
        SocketAddress peer = ClientAddress.of(channel);
        handler
            .handshakeFuture()
            .addListener(done -> {
              if (!done.isSuccess()) {
                HandshakeFailures.HTTPS.log(peer, done.cause());
              }
            });
        channel.pipeline().addLast(new PlainHttpDetector(), new HandshakeStart(limiter), handler);
        if (context.verifiesClients()) {
          channel
              .pipeline()
              .addLast(
                  new CertificateGuard(
                      context::verify, HandshakeFailures.HTTPS, ChannelWrites::close));
        }
      }
      HttpConnection connection =
          new HttpConnection(HttpListener.this, application, channel, decoder);
      connections.add(channel);
      connectionCount.incrementAndGet();
      channel.pipeline().addLast(connection.decoder(), connection);
    }
  }

  /// Adds the handlers of HTTP/2 to a connection.
  void serveHttp2(Channel channel) {
    var admission =
        new StreamAdmission(channel, clients, () -> maxConnectionsPerClient > 0, config.streams());
    Http2ServerConnection.serve(this, application, channel, admission, config.maxHeaderBytes());
  }

  private boolean admit(Channel channel, InetAddress client) {
    if (clients.enter(client)) {
      channel.closeFuture().addListener(closed -> clients.leave(client));
      return true;
    }
    ChannelWrites.writeAndFlush(
        channel, channel.alloc().buffer().writeBytes(ProtocolError.TOO_MANY_CONNECTIONS));
    boolean lingers = lingeringRefusals.tryAcquire();
    if (lingers) {
      channel.closeFuture().addListener(closed -> lingeringRefusals.release());
    }
    closeGracefully(channel, !lingers);
    return false;
  }

  /// Flushes and closes the connection so that the client can still read what was sent.
  ///
  /// @param everythingRead whether all input that the client has sent was read, as far as known
  void closeGracefully(Channel channel, boolean everythingRead) {
    channel.flush();
    boolean secure = channel.pipeline().get(SslHandler.class) != null;
    if (everythingRead || secure || !(channel instanceof DuplexChannel duplex)) {
      channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
      return;
    }
    ChannelWrites.shutdownOutput(duplex);
    ChannelWrites.closeAfter(channel, HttpLimits.LINGER);
  }

  /// As [Exchange#isShortOfConnections].
  boolean isCrowded(Channel connection) {
    return ClientAddress.of(connection) instanceof InetSocketAddress client
        && clients.isCrowded(client.getAddress());
  }

  /// An event loop for a request that another agent forwarded.
  public EventLoop loop() {
    return loops.next();
  }

  /// Counts a request that uses much memory. If unfinished requests use too much memory together,
  /// the connection or stream of the slowest is closed.
  MemoryBudget.Transfer beginTransfer(Channel channel) {
    return config
        .input()
        .begin(() -> {
          LOG.atWarn()
              .addKeyValue("address", ClientAddress.of(channel))
              .log(
                  "closing HTTP connection: unfinished requests use too much memory, and this is"
                      + " the slowest");
          ChannelWrites.close(channel);
        });
  }

  Account openRequests() {
    return config.streams();
  }

  HttpConfig.Timeouts timeouts() {
    return config.timeouts();
  }

  Duration headerTimeout() {
    return config.headerTimeout();
  }

  ResponseEncoder encoder() {
    return encoder;
  }

  boolean stopping() {
    return stopping;
  }

  void remove(Channel connection) {
    connections.remove(connection);
    if (connectionCount.decrementAndGet() == 0 && stopping) {
      drained.complete(null);
    }
  }

  /// Prepares a stop: from now on, every HTTP/1 response closes its connection. Waits until no
  /// connection is left, or for `maxWait`.
  ///
  /// [#stop] closes idle connections, and a request that a client sends at that moment fails. That
  /// is likely for a busy client, which a load balancer keeps on this agent as long as its
  /// connection lasts. HTTP/2 has GOAWAY for this.
  public void drain(Duration maxWait) {
    stopping = true;
    awaitNoConnections(maxWait);
  }

  private void awaitNoConnections(Duration maxWait) {
    var none = new CompletableFuture<Void>();
    drained = none;
    if (connectionCount.get() > 0) {
      none.completeOnTimeout(null, maxWait.toNanos(), TimeUnit.NANOSECONDS).join();
    }
  }

  /// Stops gracefully: closes the listening sockets, answers blocking queries at once, and waits
  /// for other requests in progress. Connections that are open after `maxWait` are closed.
  public void stop(Duration maxWait) {
    stopping = true;
    bound.forEach(channel -> channel.close().awaitUninterruptibly());
    connections.forEach(channel -> channel.pipeline().fireUserEventTriggered(Event.STOP));
    awaitNoConnections(maxWait);
    close();
  }

  /// Stops immediately.
  @Override
  public void close() {
    stopping = true;
    bound.forEach(channel -> channel.close().awaitUninterruptibly());
    for (Path path = socketFiles.poll(); path != null; path = socketFiles.poll()) {
      UnixSockets.remove(path);
    }
    connections.forEach(ChannelWrites::close);
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
