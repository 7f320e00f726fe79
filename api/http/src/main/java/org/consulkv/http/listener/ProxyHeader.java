package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.consulkv.rpc.HandshakeFailures;
import org.jspecify.annotations.Nullable;

/// Requires the header of the PROXY protocol, version 1 or 2, at the start of a connection, and
/// sets the [ClientAddress] from it. Only then does the connection get its other handlers, and
/// count towards the limit of its client.
///
/// The sender of a header can claim any address. So only the configured balancers are admitted, and
/// the header is never optional: a balancer that sends none would pass on that of its client.
///
/// Threading: confined to the event loop of the connection.
final class ProxyHeader extends ChannelInboundHandlerAdapter {
  private static final String MISSING =
      "the port requires the PROXY protocol: enable it on the load balancer (send-proxy-v2 in"
          + " HAProxy), or use ports.https";

  private final InetSocketAddress balancer;
  private final Duration timeout;
  private final Runnable serve;
  private @Nullable Future<?> timer;

  private ProxyHeader(InetSocketAddress balancer, Duration timeout, Runnable serve) {
    this.balancer = balancer;
    this.timeout = timeout;
    this.serve = serve;
  }

  /// Closes a new connection, or awaits its header.
  ///
  /// @param serve adds the handlers for the bytes that follow the header
  static void require(
      Channel channel, Predicate<InetAddress> isBalancer, Duration timeout, Runnable serve) {
    if (channel.remoteAddress() instanceof InetSocketAddress peer
        && isBalancer.test(peer.getAddress())) {
      channel
          .pipeline()
          .addLast(new HAProxyMessageDecoder(), new ProxyHeader(peer, timeout, serve));
    } else {
      refuse(channel, "if the address is a load balancer's, add it to proxy_protocol.balancers");
    }
  }

  private static void refuse(Channel channel, String reason) {
    HandshakeFailures.HTTPS.logRefusal(
        "refused a connection to the port for load balancers", channel.remoteAddress(), reason);
    ChannelWrites.close(channel);
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    timer =
        context
            .executor()
            .schedule(
                () -> refuse(context.channel(), MISSING), timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    try {
      // After a failure, the decoder passes on the remaining bytes.
      if (message instanceof HAProxyMessage header && context.channel().isActive()) {
        ClientAddress.set(context.channel(), client(header));
        serve.run();
        context.pipeline().remove(this);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  /// A health check has no client. A client on the balancer's machine is at the balancer's address,
  /// and must not count as one on this machine.
  private InetSocketAddress client(HAProxyMessage header) {
    HAProxyProxiedProtocol protocol = header.proxiedProtocol();
    if (header.command() != HAProxyCommand.PROXY
        || (protocol != HAProxyProxiedProtocol.TCP4 && protocol != HAProxyProxiedProtocol.TCP6)) {
      return balancer;
    }
    InetAddress source = InetAddress.ofLiteral(header.sourceAddress());
    boolean isLocal = source.isLoopbackAddress() || source.isAnyLocalAddress();
    return isLocal && !balancer.getAddress().isLoopbackAddress()
        ? balancer
        : new InetSocketAddress(source, header.sourcePort());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      ChannelWrites.close(context.channel());
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause instanceof DecoderException) {
      refuse(context.channel(), MISSING); // the message may have a request, with its token
    } else {
      ChannelFailures.handle(context.channel(), cause);
    }
  }
}
