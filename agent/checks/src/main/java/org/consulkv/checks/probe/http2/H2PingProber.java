package org.consulkv.checks.probe.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2PingFrame;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.CheckResult;

/// Sends an HTTP/2 PING and waits for its acknowledgement.
public final class H2PingProber implements Prober {
  private static final long PAYLOAD = 0x636f6e73756c6b76L;

  private final Http2Connector connector;
  private final String target;

  public H2PingProber(ProbeNetwork network, Probe probe) {
    connector = new Http2Connector(network, probe.h2pingUseTls(), probe.tls(), false);
    target = probe.h2ping();
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    return connector.connect(target, Ping::new, this::failed, done);
  }

  @Override
  public CheckResult timedOut(Duration timeout) {
    return failed("context deadline exceeded");
  }

  private CheckResult failed(String reason) {
    return CheckResult.critical("HTTP2 ping to " + target + " failed: " + reason);
  }

  private final class Ping extends Http2Connector.ConnectionHandler {
    Ping(Consumer<CheckResult> done) {
      super(done);
    }

    @Override
    void ready(ChannelHandlerContext context) {
      var _ = context.writeAndFlush(new DefaultHttp2PingFrame(PAYLOAD));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
      if (frame instanceof Http2PingFrame ping && ping.ack() && ping.content() == PAYLOAD) {
        finish(context, CheckResult.passing("HTTP2 ping was successful"));
      }
      ReferenceCountUtil.release(frame);
    }

    @Override
    CheckResult failure(String reason) {
      return failed(reason);
    }
  }
}
