package org.consulkv.rpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// Netty's transport: epoll where its native library is available, NIO elsewhere. Channels must
/// come from the same transport as their event loops.
public enum SocketTransport {
  EPOLL,
  NIO;

  private static final Duration BIND_TIMEOUT = Duration.ofSeconds(30);
  private static final int TCP_ESTABLISHED = 1;
  private static final Duration SELECT_TIMEOUT = Duration.ofSeconds(5);

  /// Returns the transports that work on this machine, the best one first.
  public static List<SocketTransport> available() {
    return Epoll.isAvailable() ? List.of(EPOLL, NIO) : List.of(NIO);
  }

  public static SocketTransport best() {
    return available().getFirst();
  }

  /// Creates event loops on daemon threads, which do not keep the process alive. They start now: at
  /// the limit on threads, a connection could otherwise get a loop that cannot start.
  public MultiThreadIoEventLoopGroup loops(String name, int count) {
    var loops =
        new MultiThreadIoEventLoopGroup(
            count,
            new DefaultThreadFactory(name, true),
            this == EPOLL ? RetainingEpollHandler.newFactory() : NioIoHandler.newFactory()) {
          @Override
          protected IoEventLoop newChild(
              Executor executor, IoHandlerFactory sockets, Object... unused) {
            return new BalancedEventLoop(this, executor, sockets);
          }
        };
    loops.forEach(loop -> loop.execute(() -> {}));
    return loops;
  }

  public Class<? extends ServerChannel> listening() {
    return this == EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
  }

  /// The `RECVBUF_ALLOCATOR` with which a listening channel accepts up to so many connections in
  /// each round of its event loop.
  public static RecvByteBufAllocator accepting(int connections) {
    // With epoll, Netty 4.2.18 takes the accepted descriptor for a short read, and stops after one.
    return new ServerChannelRecvByteBufAllocator()
        .respectMaybeMoreData(false)
        .maxMessagesPerRead(connections);
  }

  public Class<? extends Channel> connecting() {
    return this == EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }

  public Class<? extends Channel> udp() {
    return this == EPOLL ? EpollDatagramChannel.class : NioDatagramChannel.class;
  }

  public Class<? extends ServerChannel> unixListening() {
    return this == EPOLL
        ? EpollServerDomainSocketChannel.class
        : NioServerDomainSocketChannel.class;
  }

  public SocketAddress unixAddress(Path path) {
    return this == EPOLL
        ? new DomainSocketAddress(path.toFile())
        : UnixDomainSocketAddress.of(path);
  }

  /// The time since the kernel received the last data on a TCP connection, however much later this
  /// process has read it. Zero if that is unknown: without epoll, or after the channel has closed.
  public static Duration sinceLastData(Channel socket) {
    try {
      return socket instanceof EpollSocketChannel tcp && tcp.isActive()
          ? Duration.ofMillis(tcp.tcpInfo().lastDataRecv())
          : Duration.ZERO;
    } catch (ChannelException _) {
      return Duration.ZERO; // its event loop has just closed it
    }
  }

  /// Changes how many connections the kernel completes before they are accepted. It ignores further
  /// requests, which their clients repeat after a second. Has no effect without epoll.
  public static void setBacklog(Channel listening, int connections) throws IOException {
    if (listening instanceof EpollServerSocketChannel tcp && tcp.isActive()) {
      new Socket(tcp.fd().intValue()).listen(connections);
    }
  }

  /// Whether the kernel has received the end of a TCP connection, even if this process has not read
  /// that yet. False if that is unknown, as without epoll. Any thread.
  public static boolean hasPeerClosed(Channel socket) {
    try {
      return socket instanceof EpollSocketChannel tcp && tcp.tcpInfo().state() != TCP_ESTABLISHED;
    } catch (ChannelException _) {
      return true; // this side has closed it
    }
  }

  /// Waits for the result of `bind`, and fails it after 30 s. Netty only logs an error that is
  /// thrown while it registers the channel, such as one from jars of different versions, and then
  /// never completes the future.
  public static void awaitBound(ChannelFuture binding) {
    if (!binding.awaitUninterruptibly(BIND_TIMEOUT.toMillis())
        && binding instanceof ChannelPromise promise) {
      promise.tryFailure(new IOException("timed out; the log of io.netty has the reason"));
    }
  }

  /// Closes a listening channel, and waits up to 5 s until the system refuses connections to it. It
  /// does not wait for an event loop that is shutting down. Do not call it on that loop.
  static void stopListening(Channel listening) {
    var _ = listening.close().awaitUninterruptibly();
    EventLoop loop = listening.eventLoop();
    if (!loop.isShuttingDown()) {
      // NIO closes the socket in the next select. A task that the loop schedules runs after that.
      Promise<Boolean> selected = loop.newPromise();
      loop.execute(() -> {
        var _ = loop.schedule(() -> selected.trySuccess(true), 0, TimeUnit.NANOSECONDS);
      });
      boolean _ = selected.awaitUninterruptibly(SELECT_TIMEOUT.toMillis());
    }
  }
}
