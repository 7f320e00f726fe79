package org.consulkv.checks.probe.network;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.FirstResult;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.net.HostPort;

/// Opens a connection and, if configured, completes a TLS handshake. Sends no data.
public final class TcpProber implements Prober {
  private final ProbeNetwork network;
  private final Probe probe;

  public TcpProber(ProbeNetwork network, Probe probe) {
    this.network = network;
    this.probe = probe;
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    HostPort target;
    try {
      target = HostPort.parse(probe.tcp());
    } catch (IllegalArgumentException e) {
      done.accept(CheckResult.critical("dial tcp: " + e.getMessage()));
      return Running.NONE;
    }
    FirstResult firstResult = new FirstResult(done);
    return ConnectAttempt.to(
        target,
        network.hostResolver(),
        network.tcp(),
        new ChannelInitializer<Channel>() {
          @Override
          protected void initChannel(Channel channel) {
            if (probe.tcpUseTls()) {
              channel
                  .pipeline()
                  .addLast(network.tls().handler(channel.alloc(), probe.tls(), target, false));
            }
            channel.pipeline().addLast(new ConnectionHandler(firstResult));
          }
        },
        e -> firstResult.accept(CheckResult.critical(GoErrorMessages.text(e))));
  }

  @Override
  public CheckResult timedOut(Duration timeout) {
    return CheckResult.critical("dial tcp " + probe.tcp() + ": i/o timeout");
  }

  private final class ConnectionHandler extends ChannelInboundHandlerAdapter {
    private final FirstResult firstResult;

    ConnectionHandler(FirstResult firstResult) {
      this.firstResult = firstResult;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      if (!probe.tcpUseTls()) {
        succeed(context);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslHandshakeCompletionEvent handshake) {
        if (handshake.isSuccess()) {
          succeed(context);
        } else {
          exceptionCaught(context, handshake.cause());
        }
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      firstResult.accept(CheckResult.critical(GoErrorMessages.text(cause)));
      var _ = context.close();
    }

    private void succeed(ChannelHandlerContext context) {
      var _ = context.close();
      firstResult.accept(CheckResult.passing("TCP connect " + probe.tcp() + ": Success"));
    }
  }
}
