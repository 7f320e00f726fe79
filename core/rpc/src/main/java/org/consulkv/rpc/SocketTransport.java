package org.consulkv.rpc;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Chooses epoll where it is available, and NIO elsewhere.
final class SocketTransport {
  private static final boolean EPOLL = Epoll.isAvailable();
  private static final Duration SELECT_TIMEOUT = Duration.ofSeconds(5);

  private SocketTransport() {}

  static MultiThreadIoEventLoopGroup loops(String name, int count) {
    return new MultiThreadIoEventLoopGroup(
        count,
        new DefaultThreadFactory(name, true),
        EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  }

  static Class<? extends ServerChannel> listening() {
    return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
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

  static Class<? extends Channel> connecting() {
    return EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
  }
}
