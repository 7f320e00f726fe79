package org.consulkv.dns.listener;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.limits.connections.ConnectionSlots;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.rpc.FrameDecoder;
import org.consulkv.rpc.SocketTransport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Listens for DNS queries over UDP and TCP.
///
/// Threading: thread-safe. Each event loop has its own sockets and its own cache, and shares
/// nothing with the others.
public final class DnsListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");
  private static final int LENGTH_BYTES = 2;
  private static final WriteBufferWaterMark UNSENT =
      new WriteBufferWaterMark(DnsLimits.UNSENT_BYTES / 2, DnsLimits.UNSENT_BYTES);

  /// Datagrams that are read with one system call.
  private static final int DATAGRAMS = 32;

  private final AnswerSource source;
  private final RandomSource randomSource;
  private final Clock clock;
  private final QueryHandler.Timer timer;
  private final SocketTransport transport;
  private final MultiThreadIoEventLoopGroup loops;
  private final Map<EventLoop, LoopHandlers> handlersByLoop = new ConcurrentHashMap<>();
  private final List<Channel> channels = new ArrayList<>();
  private final ConnectionSlots connections = new ConnectionSlots(DnsLimits.CONNECTIONS);

  /// The objects that the sockets of one event loop share.
  private record LoopHandlers(QueryHandler queries, RandomGenerator random) {}

  private DnsListener(
      AnswerSource source,
      RandomSource randomSource,
      Clock clock,
      QueryRecorder recorder,
      SocketTransport transport,
      int count) {
    this.source = source;
    this.randomSource = randomSource;
    this.clock = clock;
    timer = new QueryHandler.Timer(clock, recorder);
    this.transport = transport;
    loops = transport.loops("dns", count);
  }

  /// Starts to listen.
  ///
  /// @param count the number of event loops
  /// @param recorder receives the duration of each query
  /// @throws IOException if an address cannot be bound; then nothing listens
  public static DnsListener start(
      AnswerSource source,
      List<ListenAddress> addresses,
      RandomSource randomSource,
      Clock clock,
      QueryRecorder recorder,
      int count)
      throws IOException {
    return start(source, addresses, randomSource, clock, recorder, count, SocketTransport.best());
  }

  static DnsListener start(
      AnswerSource source,
      List<ListenAddress> addresses,
      RandomSource randomSource,
      Clock clock,
      QueryRecorder recorder,
      int count,
      SocketTransport transport)
      throws IOException {
    DnsListener listener = new DnsListener(source, randomSource, clock, recorder, transport, count);
    try {
      for (ListenAddress address : addresses) {
        if (address instanceof ListenAddress.Tcp(String host, int port)) {
          listener.bind(new InetSocketAddress(host, port), count);
        }
      }
      return listener;
    } catch (IOException | RuntimeException | Error e) {
      listener.close();
      throw e;
    }
  }

  /// Binds TCP first, because that fails if the port is in use. UDP sockets that share a port do
  /// not.
  private void bind(InetSocketAddress requested, int count) throws IOException {
    ServerBootstrap tcp =
        new ServerBootstrap()
            .group(loops)
            .channel(transport.listening())
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childHandler(new TcpInitializer());
    InetSocketAddress address = bind("tcp", requested, tcp.bind(requested));
    // With epoll, the event loops share the port with a socket each.
    int sockets = transport == SocketTransport.EPOLL ? count : 1;
    boolean wildcard = requested.getAddress().isAnyLocalAddress();
    Bootstrap udp = udp(sockets > 1 || wildcard);
    SourceSockets sources = wildcard ? sources(address.getPort(), sockets) : null;
    if (wildcard && transport == SocketTransport.EPOLL) {
      udp.option(EpollChannelOption.IP_RECVORIGDSTADDR, true);
    }
    udp.handler(new UdpInitializer(sources));
    for (int i = 0; i < sockets; i++) {
      InetSocketAddress _ = bind("udp", address, udp.bind(address));
    }
    if (sources != null) {
      sources.start();
    }
  }

  private SourceSockets sources(int port, int sockets) {
    Bootstrap udp = udp(true).handler(new UdpInitializer(null));
    return new SourceSockets(ip -> udp.bind(ip, port), sockets, this::unreportedAddresses, clock);
  }

  /// The addresses of the machine that the transport does not report as the destination of a
  /// datagram. For link-local ones, the system chooses the source by the interface.
  private List<InetAddress> unreportedAddresses() {
    try {
      return NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(ip ->
              ip instanceof Inet6Address
                  ? !ip.isLinkLocalAddress()
                  : transport == SocketTransport.NIO)
          .toList();
    } catch (SocketException e) {
      LOG.atDebug().addKeyValue("error", e.getMessage()).log("cannot list network interfaces");
      return List.of();
    }
  }

  /// With epoll, a socket reads and sends many datagrams per system call.
  ///
  /// @param shared whether several sockets are bound to the same port
  private Bootstrap udp(boolean shared) {
    Bootstrap udp =
        new Bootstrap()
            .group(loops)
            .channel(transport.udp())
            .option(ChannelOption.SO_RCVBUF, DnsLimits.SOCKET_BYTES)
            .option(ChannelOption.SO_SNDBUF, DnsLimits.SOCKET_BYTES)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT);
    int bufferBytes = DnsLimits.QUERY_BYTES;
    if (transport == SocketTransport.EPOLL) {
      udp.option(EpollChannelOption.SO_REUSEPORT, shared)
          .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, DnsLimits.QUERY_BYTES);
      bufferBytes *= DATAGRAMS;
    } else if (shared) {
      udp.option(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
    }
    return udp.option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(bufferBytes));
  }

  private InetSocketAddress bind(String network, InetSocketAddress requested, ChannelFuture binding)
      throws IOException {
    SocketTransport.awaitBound(binding);
    if (!binding.isSuccess()) {
      throw new IOException(
          "listen "
              + network
              + " "
              + new ListenAddress.Tcp(requested.getHostString(), requested.getPort())
              + ": "
              + binding.cause().getMessage(),
          binding.cause());
    }
    channels.add(binding.channel());
    return (InetSocketAddress) binding.channel().localAddress();
  }

  /// The addresses on which it listens, over both UDP and TCP, with the ports that the system
  /// assigned for port 0.
  public List<InetSocketAddress> addresses() {
    return channels.stream()
        .map(channel -> (InetSocketAddress) channel.localAddress())
        .distinct()
        .toList();
  }

  private LoopHandlers handlers(Channel channel) {
    return handlersByLoop.computeIfAbsent(
        channel.eventLoop(),
        loop -> {
          RandomGenerator random =
              RandomGeneratorFactory.of("L64X128MixRandom")
                  .create(randomSource.below(Long.MAX_VALUE));
          return new LoopHandlers(new AgentQueryHandler(source, loop, transport, random), random);
        });
  }

  private final class UdpInitializer extends ChannelInitializer<Channel> {
    private final @Nullable SourceSockets sources;

    UdpInitializer(@Nullable SourceSockets sources) {
      this.sources = sources;
    }

    @Override
    protected void initChannel(Channel channel) {
      LoopHandlers handlers = handlers(channel);
      channel
          .pipeline()
          .addLast(new UdpHandler(handlers.queries(), handlers.random(), timer, sources));
    }
  }

  private final class TcpInitializer extends ChannelInitializer<Channel> {
    @Override
    protected void initChannel(Channel channel) {
      if (!(channel.remoteAddress() instanceof InetSocketAddress client)) {
        var _ = channel.close();
        return;
      }
      ConnectionSlots.Slot slot =
          connections.open(
              client.getAddress(),
              () -> {
                var _ = channel.close();
              });
      channel.closeFuture().addListener(_ -> slot.leave());
      LoopHandlers handlers = handlers(channel);
      channel
          .pipeline()
          .addLast(
              new IdleStateHandler(DnsLimits.IDLE_TIMEOUT.toMillis(), 0, 0, TimeUnit.MILLISECONDS),
              new FrameDecoder(DnsLimits.MESSAGE_BYTES, LENGTH_BYTES, MemoryBudget.INPUT),
              new TcpConnection(handlers.queries(), handlers.random(), timer, slot));
    }
  }

  /// Stops at once.
  @Override
  public void close() {
    channels.forEach(channel -> channel.close().awaitUninterruptibly());
    loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
  }
}
