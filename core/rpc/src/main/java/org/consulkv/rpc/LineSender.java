package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import org.consulkv.net.HostPort;
import org.jspecify.annotations.Nullable;

/// Sends lines of text to a collector of metrics, ten times a second and several in each packet.
///
/// A line waits in a bounded queue, so its caller never blocks. Lines are dropped only if that is
/// full, or the collector is down. The sender connects again once a second, and resolves the host
/// name each time.
///
/// Threading: thread-safe. The mutable fields belong to its own event loop.
public final class LineSender implements AutoCloseable {
  /// Fits into one Ethernet frame.
  public static final int PACKET_BYTES = 1400;

  private static final int MAX_WAITING_LINES = 16_384;
  private static final int ROUND_MILLIS = 100;
  private static final int ROUNDS_PER_CONNECT = 10;
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final int CLOSE_MILLIS = 1000;
  private static final SocketTransport TRANSPORT = SocketTransport.best();

  private final BlockingQueue<byte[]> lines = new ArrayBlockingQueue<>(MAX_WAITING_LINES);
  private final EventLoopGroup loop = TRANSPORT.loops("metrics-sender", 1);
  private final Bootstrap bootstrap;
  private final Consumer<Throwable> failed;
  private @Nullable ChannelFuture connection;
  private long rounds;

  private LineSender(
      Class<? extends Channel> type, SocketAddress target, Consumer<Throwable> failed) {
    this.failed = failed;
    bootstrap =
        new Bootstrap()
            .group(loop)
            .channel(type)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
            .remoteAddress(target)
            .handler(new Events());
    var _ = loop.scheduleWithFixedDelay(this::round, 0, ROUND_MILLIS, MILLISECONDS);
  }

  /// @param failed receives each reason for which a connection fails
  public static LineSender udp(HostPort target, Consumer<Throwable> failed) {
    return new LineSender(TRANSPORT.udp(), unresolved(target), failed);
  }

  public static LineSender tcp(HostPort target, Consumer<Throwable> failed) {
    return new LineSender(TRANSPORT.connecting(), unresolved(target), failed);
  }

  /// Sends datagrams to a Unix socket, for which the JDK has no API.
  ///
  /// @throws IllegalArgumentException without Netty's native transport
  public static LineSender unix(Path socket, Consumer<Throwable> failed) {
    if (TRANSPORT != SocketTransport.EPOLL) {
      throw new IllegalArgumentException(
          "sending metrics to a Unix socket needs Netty's epoll transport; use a UDP address");
    }
    return new LineSender(EpollDomainDatagramChannel.class, TRANSPORT.unixAddress(socket), failed);
  }

  private static SocketAddress unresolved(HostPort target) {
    return InetSocketAddress.createUnresolved(target.host(), target.port());
  }

  /// Drops a line that does not fit into a packet.
  public void send(String line) {
    byte[] bytes = (line + "\n").getBytes(UTF_8);
    if (bytes.length <= PACKET_BYTES) {
      boolean _ = lines.offer(bytes);
    }
  }

  private void round() {
    boolean mayConnect = rounds++ % ROUNDS_PER_CONNECT == 0;
    if (connection == null || (connection.isDone() && !connection.channel().isActive())) {
      if (mayConnect) {
        connection =
            bootstrap
                .connect()
                .addListener(attempt -> {
                  if (!attempt.isSuccess()) {
                    lines.clear(); // they would be outdated when they arrive
                    failed.accept(attempt.cause());
                  }
                });
      }
    } else {
      flush();
    }
  }

  private void flush() {
    if (connection == null || !connection.isSuccess()) {
      return;
    }
    Channel channel = connection.channel();
    while (channel.isWritable() && lines.peek() != null) {
      ByteBuf packet = channel.alloc().buffer(PACKET_BYTES, PACKET_BYTES);
      for (byte[] line = lines.peek();
          line != null && line.length <= packet.maxWritableBytes();
          line = lines.peek()) {
        packet.writeBytes(lines.remove());
      }
      var _ = channel.writeAndFlush(packet, channel.voidPromise());
    }
  }

  /// Sends the waiting lines if it is connected, and waits up to a second for that.
  @Override
  public void close() {
    if (!loop.isShuttingDown()) {
      boolean _ = loop.submit(this::flush).awaitUninterruptibly(CLOSE_MILLIS);
      var _ = loop.shutdownGracefully(0, CLOSE_MILLIS, MILLISECONDS);
    }
  }

  @ChannelHandler.Sharable
  private final class Events extends SimpleChannelInboundHandler<Object> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, Object reply) {
      // A collector sends nothing that matters.
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      lines.clear();
      var _ = context.close();
      failed.accept(cause);
    }
  }
}
