package org.consulkv.checks.probe.network;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.BodySample;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxySettings;

/// Network access for probes: one event loop, threads for name lookups, and two that search bodies.
///
/// Threading: thread-safe.
public final class ProbeNetwork implements AutoCloseable {
  private static final int SAMPLES_LIMIT_BYTES = 16 << 20;

  /// In units of `HttpExpectations.searchWork`.
  private static final long CHEAP_SEARCH_WORK = 1 << 22;

  private final Semaphore sampleBytes = new Semaphore(SAMPLES_LIMIT_BYTES);
  private final boolean epoll = Epoll.isAvailable();
  private final EventLoopGroup loop =
      new MultiThreadIoEventLoopGroup(
          1,
          new DefaultThreadFactory("checks", true),
          epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  private final HostResolver hostResolver;
  private final ThreadPoolExecutor cheapSearches = oneThread("check-patterns");
  private final ThreadPoolExecutor expensiveSearches = oneThread("check-patterns-long");
  private final TlsContexts tls;
  private final ProxySettings proxies;

  /// @param environment selects the proxies and the authorities of the machine
  /// @param remoteOnly see `CheckRunners.Probers`
  public ProbeNetwork(
      Supplier<CheckTls> sharedTls, Map<String, String> environment, boolean remoteOnly) {
    hostResolver = new HostResolver(InetAddress::getAllByName, remoteOnly);
    proxies = new ProxySettings(remoteOnly ? Map.of() : environment);
    tls = new TlsContexts(sharedTls, environment);
  }

  public HostResolver hostResolver() {
    return hostResolver;
  }

  /// The proxy for a server; empty for a direct connection.
  ///
  /// @throws IllegalArgumentException if the variable that names the proxy is malformed
  public Optional<HttpProxy> proxy(boolean useTls, HostPort target) {
    try {
      return proxies.select(useTls, target);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /// Opens a TCP connection to a server, in a tunnel if there is a proxy.
  public Prober.Running connect(
      HostPort target,
      Optional<HttpProxy> proxy,
      ChannelHandler handler,
      Consumer<Throwable> failed) {
    return proxy.isEmpty()
        ? ConnectAttempt.to(target, hostResolver, tcp(), handler, failed)
        : connect(proxy.get(), new ProxyTunnel(proxy.get(), target, handler, failed), failed);
  }

  /// Opens a connection to a proxy, with TLS if its URL says so.
  public Prober.Running connect(
      HttpProxy proxy, ChannelHandler handler, Consumer<Throwable> failed) {
    return ConnectAttempt.to(
        proxy.address(),
        hostResolver,
        tcp(),
        proxy.protocol() == HttpProxy.Protocol.HTTPS
            ? withinTls(proxy.address(), handler)
            : handler,
        e -> failed.accept(new ProbeException("proxyconnect tcp: " + GoErrorMessages.text(e), e)));
  }

  private ChannelHandler withinTls(HostPort server, ChannelHandler handler) {
    return new ChannelInitializer<Channel>() {
      @Override
      protected void initChannel(Channel channel) {
        channel
            .pipeline()
            .addLast(tls.handler(channel.alloc(), Probe.Tls.DEFAULT, server, false), handler);
      }
    };
  }

  public TlsContexts tls() {
    return tls;
  }

  /// The caller must release the sample.
  public BodySample newSample() {
    return new BodySample(sampleBytes);
  }

  /// Searches a body outside the event loop, where it would delay all other probes. Cancelling
  /// removes a search that has not started, so that at most one per check is waiting. A search can
  /// take seconds, so expensive ones wait only for each other; otherwise one check could make all
  /// others time out.
  public Prober.Running search(long work, Runnable task) {
    ThreadPoolExecutor searches = work <= CHEAP_SEARCH_WORK ? cheapSearches : expensiveSearches;
    searches.execute(task);
    return () -> searches.remove(task);
  }

  private static ThreadPoolExecutor oneThread(String name) {
    return ThreadPool.of(name, 1, Integer.MAX_VALUE, new ThreadPoolExecutor.DiscardPolicy());
  }

  /// For TCP connections, without a connect timeout.
  public Bootstrap tcp() {
    return bootstrap(epoll ? EpollSocketChannel.class : NioSocketChannel.class)
        .option(ChannelOption.TCP_NODELAY, true);
  }

  Bootstrap udp() {
    return bootstrap(epoll ? EpollDatagramChannel.class : NioDatagramChannel.class);
  }

  public Bootstrap unix() {
    return bootstrap(epoll ? EpollDomainSocketChannel.class : NioDomainSocketChannel.class);
  }

  public SocketAddress unixAddress(Path path) {
    return epoll ? new DomainSocketAddress(path.toFile()) : UnixDomainSocketAddress.of(path);
  }

  private Bootstrap bootstrap(Class<? extends Channel> type) {
    return new Bootstrap()
        .group(loop)
        .channel(type)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0);
  }

  @Override
  public void close() {
    var _ = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    cheapSearches.shutdownNow();
    expensiveSearches.shutdownNow();
    hostResolver.close();
  }
}
