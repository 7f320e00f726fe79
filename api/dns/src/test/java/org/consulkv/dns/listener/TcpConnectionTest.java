package org.consulkv.dns.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.SplittableRandom;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.connections.ConnectionSlots;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.SystemClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// A client that sends queries and takes no answer.
@Isolated
class TcpConnectionTest {
  private static final InetAddress CLIENT = InetAddress.getLoopbackAddress();

  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext context) {}
          },
          new TcpConnection(
              (_, _, _, responder) -> responder.relay(new byte[DnsLimits.MESSAGE_BYTES]),
              new SplittableRandom(1),
              new QueryHandler.Timer(new SystemClock(), (_, _, _) -> {}),
              new ConnectionSlots(1).open(CLIENT, () -> {}))) {
        @Override
        protected SocketAddress remoteAddress0() {
          return new InetSocketAddress(CLIENT, 1);
        }
      };

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private void ask(int queries) {
    for (int i = 0; i < queries; i++) {
      channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[12]));
    }
  }

  @Test
  void countsItsAnswersUntilTheConnectionIsClosed() {
    long before = OutputBudget.PROCESS.heldBytes();

    ask(10);
    assertThat(OutputBudget.PROCESS.heldBytes() - before)
        .isGreaterThanOrEqualTo(10L * DnsLimits.MESSAGE_BYTES);

    close();
    assertThat(OutputBudget.PROCESS.heldBytes()).isEqualTo(before);
  }

  @Test
  void isDisconnectedIfTheBudgetHasNoRoom() {
    OutputBudget.Charge earlier =
        OutputBudget.PROCESS.charge(
            CallerId.ofAddress(CLIENT.getHostAddress()),
            2 * HeapShare.OUTPUT.bytes(),
            OutputBudget.Shared.NONE);
    try {
      ask(3);

      assertThat(channel.isOpen()).isFalse();
    } finally {
      earlier.end();
    }
  }
}
