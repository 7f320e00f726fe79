package org.consulkv.dns.listener;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.recursion.Recursor;

/// The socket implementation: epoll where its native library is available, else the JDK's
/// selectors.
enum SocketTransport {
  EPOLL {
    @Override
    IoHandlerFactory handler() {
      return EpollIoHandler.newFactory();
    }

    @Override
    Class<? extends ServerChannel> listening() {
      return EpollServerSocketChannel.class;
    }

    @Override
    Recursor.Sockets sockets() {
      return new Recursor.Sockets(EpollDatagramChannel.class, EpollSocketChannel.class);
    }

    // The event loops share the port with a socket each, and read and send many datagrams per call.
    @Override
    void tune(AbstractBootstrap<?, ? extends Channel> udp, boolean shared) {
      udp.option(EpollChannelOption.SO_REUSEPORT, shared)
          .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, DnsLimits.QUESTION_BYTES)
          .option(
              ChannelOption.RECVBUF_ALLOCATOR,
              new FixedRecvByteBufAllocator(DnsLimits.QUESTION_BYTES * DATAGRAMS));
    }

    @Override
    boolean sharesPorts() {
      return true;
    }
  },
  NIO {
    @Override
    IoHandlerFactory handler() {
      return NioIoHandler.newFactory();
    }

    @Override
    Class<? extends ServerChannel> listening() {
      return NioServerSocketChannel.class;
    }

    @Override
    Recursor.Sockets sockets() {
      return new Recursor.Sockets(NioDatagramChannel.class, NioSocketChannel.class);
    }

    @Override
    void tune(AbstractBootstrap<?, ? extends Channel> udp, boolean shared) {
      udp.option(
          ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(DnsLimits.QUESTION_BYTES));
    }

    @Override
    boolean sharesPorts() {
      return false;
    }
  };

  /// Datagrams that are read with one system call.
  private static final int DATAGRAMS = 32;

  static SocketTransport best() {
    return Epoll.isAvailable() ? EPOLL : NIO;
  }

  abstract IoHandlerFactory handler();

  abstract Class<? extends ServerChannel> listening();

  abstract Recursor.Sockets sockets();

  /// Sets the options of a UDP socket.
  ///
  /// @param shared whether several sockets are bound to the same port
  abstract void tune(AbstractBootstrap<?, ? extends Channel> udp, boolean shared);

  /// Whether several UDP sockets can be bound to the same port.
  abstract boolean sharesPorts();

  /// Creates event loops on daemon threads, so that they do not keep the process alive.
  MultiThreadIoEventLoopGroup loops(int count) {
    return new MultiThreadIoEventLoopGroup(count, new DefaultThreadFactory("dns", true), handler());
  }
}
