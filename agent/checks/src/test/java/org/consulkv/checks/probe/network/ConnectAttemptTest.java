package org.consulkv.checks.probe.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.net.HostPort;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The test decides when the connection to each address opens or fails.
@IntegrationTier
class ConnectAttemptTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
  private final ServerSocket service = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final BlockingQueue<Pending> started = new LinkedBlockingQueue<>();
  private final CompletableFuture<Channel> result = new CompletableFuture<>();

  private record Pending(InetAddress address, ChannelHandlerContext context, ChannelPromise done) {
    void refuse() {
      done.tryFailure(new ConnectException("Connection refused"));
    }

    Channel channel() {
      return context.channel();
    }
  }

  ConnectAttemptTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    service.close();
    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  @Test
  void aSlowAddressCanStillWinAfterTheOthersHaveFailed() throws InterruptedException {
    connect("10.0.0.1", "fd00::1");
    Pending slow = next();
    next().refuse();
    open(slow);
    assertThat(result).succeedsWithin(LIMIT).isSameAs(slow.channel());
  }

  @Test
  void theFirstConnectionClosesTheOthers() throws InterruptedException {
    connect("10.0.0.1", "10.0.0.2");
    Pending slow = next();
    Pending fast = next();
    open(fast);
    assertThat(result).succeedsWithin(LIMIT).isSameAs(fast.channel());
    Await.until(() -> !slow.channel().isOpen());
  }

  @Test
  void alternatesTheFamiliesAndFailsWhenAllAddressesHave() throws InterruptedException {
    connect("fd00::1", "fd00::2", "fd00::3", "10.0.0.1");
    for (String expected : List.of("fd00::1", "10.0.0.1", "fd00::2", "fd00::3")) {
      Pending next = next();
      assertThat(next.address()).isEqualTo(InetAddress.ofLiteral(expected));
      assertThat(result).isNotDone();
      next.refuse();
    }
    assertThat(result).failsWithin(LIMIT).withThrowableThat().withMessageContaining("refused");
  }

  @Test
  void boundsItsSocketsAndClosesThemWhenCancelled() throws InterruptedException {
    ConnectAttempt attempt =
        connect(IntStream.rangeClosed(1, 10).mapToObj(i -> "10.0.0." + i).toArray(String[]::new));
    List<Channel> channels = new ArrayList<>();
    while (channels.size() < 10) {
      channels.add(next().channel());
    }
    Await.until(() -> channels.stream().filter(Channel::isOpen).count() == 8);
    attempt.cancel();
    Await.until(() -> channels.stream().noneMatch(Channel::isOpen));
    assertThat(result).isNotDone();
  }

  private Pending next() throws InterruptedException {
    Pending next = started.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
    assertThat(next).as("a connection to the next address").isNotNull();
    return next;
  }

  private void open(Pending pending) {
    var _ = pending.context().connect(service.getLocalSocketAddress(), pending.done());
  }

  private ConnectAttempt connect(String... literals) {
    InetAddress[] addresses =
        Stream.of(literals).map(InetAddress::ofLiteral).toArray(InetAddress[]::new);
    ChannelFactory<Channel> channels =
        () -> {
          Channel channel = new NioSocketChannel();
          channel.pipeline().addFirst(new Delay());
          return channel;
        };
    return ConnectAttempt.to(
        new HostPort("web", 80),
        new HostResolver(_ -> addresses, false),
        new Bootstrap().group(loop).channelFactory(channels),
        new ChannelInboundHandlerAdapter() {
          @Override
          public void channelActive(ChannelHandlerContext context) {
            result.complete(context.channel());
          }
        },
        result::completeExceptionally);
  }

  private final class Delay extends ChannelOutboundHandlerAdapter {
    @Override
    public void connect(
        ChannelHandlerContext context, SocketAddress to, SocketAddress from, ChannelPromise done) {
      started.add(new Pending(((InetSocketAddress) to).getAddress(), context, done));
    }
  }
}
