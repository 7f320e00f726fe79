package org.consulkv.checks.probe.network;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.time.Duration;
import java.util.function.Consumer;
import org.consulkv.checks.probe.FirstResult;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.net.HostPort;

/// Sends a datagram. An answer is passing, and so is no answer; a refused datagram is critical.
public final class UdpProber implements Prober {
  private final ProbeNetwork network;
  private final String target;
  private final Duration maxWait;

  /// @param maxWait how long to wait for an answer or a refusal
  public UdpProber(ProbeNetwork network, String target, Duration maxWait) {
    this.network = network;
    this.target = target;
    this.maxWait = maxWait;
  }

  @Override
  public Running start(Consumer<CheckResult> done) {
    HostPort parsed;
    try {
      parsed = HostPort.parse(target);
    } catch (IllegalArgumentException e) {
      done.accept(CheckResult.critical("dial udp: " + e.getMessage()));
      return Running.NONE;
    }
    FirstResult firstResult = new FirstResult(done);
    Attempt attempt = new Attempt(firstResult);
    Running connection =
        ConnectAttempt.to(
            parsed,
            network.hostResolver(),
            network.udp(),
            attempt,
            e ->
                firstResult.accept(
                    CheckResult.critical(GoErrorMessages.text(e).replace("dial tcp", "dial udp"))));
    return new Running() {
      @Override
      public void cancel() {
        connection.cancel();
      }

      @Override
      public CheckResult timedOut(CheckResult unsent) {
        return attempt.sent ? success() : unsent;
      }
    };
  }

  /// Most servers do not answer, so the timeout must be short enough for every run.
  @Override
  public Duration defaultTimeout() {
    return maxWait;
  }

  /// The result if no datagram was sent, as when the name is not resolved in time.
  @Override
  public CheckResult timedOut(Duration timeout) {
    return CheckResult.critical("dial udp " + target + ": i/o timeout");
  }

  private CheckResult success() {
    return CheckResult.passing("UDP connect " + target + ": Success");
  }

  private final class Attempt extends ChannelInboundHandlerAdapter {
    private static final byte[] PAYLOAD = {'\n'};

    private final FirstResult firstResult;
    private volatile boolean sent;

    Attempt(FirstResult firstResult) {
      this.firstResult = firstResult;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      sent = true;
      var _ = context.writeAndFlush(Unpooled.wrappedBuffer(PAYLOAD));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      ReferenceCountUtil.release(message);
      var _ = context.close();
      firstResult.accept(success());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      var _ = context.close();
      firstResult.accept(
          CheckResult.critical("read udp " + target + ": read: " + GoErrorMessages.reason(cause)));
    }
  }
}
