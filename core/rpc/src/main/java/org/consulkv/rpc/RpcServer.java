package org.consulkv.rpc;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.consulkv.limits.connections.ConnectionsByAddress;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.ports.rpc.RpcMethods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Accepts connections from other agents, on Consul's `server` port.
///
/// Threading: thread-safe. Handlers of calls run on the event loops, handlers of streams on virtual
/// threads.
public final class RpcServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);
  private static final int BACKLOG = 1024;

  static final ScopedValue<EventLoop> LOOP_OF_CALL = ScopedValue.newInstance();

  /// Sent to every connection when the server stops.
  record StopEvent() {}

  /// Time for callers to close their connections.
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

  private final List<EventLoopGroup> loops;
  private final Channel listening;
  private final ChannelGroup connections;

  private RpcServer(List<EventLoopGroup> loops, Channel listening, ChannelGroup connections) {
    this.loops = loops;
    this.listening = listening;
    this.connections = connections;
  }

  /// Starts to listen.
  ///
  /// @param tls read again for every connection
  /// @throws IOException if the address cannot be bound
  public static RpcServer start(
      InetSocketAddress bind, RpcMethods methods, Supplier<Optional<RpcTls>> tls, RpcLimits limits)
      throws IOException {
    EventLoopGroup loops =
        SocketTransport.best()
            .loops("rpc-server", Math.clamp(Runtime.getRuntime().availableProcessors(), 1, 4));
    EventLoopGroup streamLoops =
        SocketTransport.best()
            .loops("rpc-stream", Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 2));
    ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    FairQueue streams = ServerStreamHandler.slots(limits.streams());
    AtomicInteger open = new AtomicInteger();
    ConnectionsByAddress callers = new ConnectionsByAddress(limits.connectionsPerAddress());
    ChannelFuture binding =
        new ServerBootstrap()
            .group(loops)
            .channel(SocketTransport.best().listening())
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childHandler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.closeFuture().addListener(_ -> open.decrementAndGet());
                    if (open.incrementAndGet() > limits.connections() || !admit(callers, channel)) {
                      var _ = channel.close();
                      return;
                    }
                    connections.add(channel);
                    methods.connectionAccepted();
                    ConnectionProtocolDetector.accept(
                        channel.pipeline(), methods, tls.get(), limits, streams, streamLoops);
                  }
                })
            .bind(bind);
    SocketTransport.awaitBound(binding);
    if (!binding.isSuccess()) {
      var _ = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      var _ = streamLoops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
      throw new IOException(
          String.format(
              Locale.ROOT,
              "cannot listen on %s:%d: %s",
              bind.getHostString(),
              bind.getPort(),
              binding.cause().getMessage()),
          binding.cause());
    }
    return new RpcServer(List.of(loops, streamLoops), binding.channel(), connections);
  }

  private static boolean admit(ConnectionsByAddress callers, Channel channel) {
    if (!(channel.remoteAddress() instanceof InetSocketAddress caller)) {
      return true;
    }
    InetAddress address = caller.getAddress();
    if (!callers.enter(address)) {
      LOG.atWarn()
          .addKeyValue("address", caller)
          .log("closing RPC connection: limits.rpc_max_conns_per_client reached");
      return false;
    }
    channel.closeFuture().addListener(_ -> callers.leave(address));
    return true;
  }

  /// The event loop of the connection, while a handler is called. It also serves Raft, so a handler
  /// must strictly limit the work of client agents that it runs there.
  public static Optional<EventLoop> loopOfCall() {
    return LOOP_OF_CALL.isBound() ? Optional.of(LOOP_OF_CALL.get()) : Optional.empty();
  }

  /// The address that it listens on, with the actual port if it was started with port 0.
  public InetSocketAddress address() {
    return (InetSocketAddress) listening.localAddress();
  }

  /// Stops immediately. Calls in progress are cancelled and fail with an unknown outcome; callers
  /// of later requests are notified that these were not executed.
  @Override
  public void close() {
    // First, or notified callers could reconnect and lose calls in the backlog.
    SocketTransport.stopListening(listening);
    for (Channel connection : connections) {
      if (connection.pipeline().get(ServerCallHandler.class) == null) {
        var _ = connection.close();
      } else {
        connection.pipeline().fireUserEventTriggered(new StopEvent());
      }
    }
    boolean _ = connections.newCloseFuture().awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
    var _ = connections.close().awaitUninterruptibly();
    for (EventLoopGroup group : loops) {
      var _ =
          group
              .shutdownGracefully(0, 1, TimeUnit.SECONDS)
              .awaitUninterruptibly(2, TimeUnit.SECONDS);
    }
  }
}
