package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.random.RandomGenerator;
import org.consulkv.dns.listener.QueryHandler.Responder;
import org.consulkv.dns.listener.QueryHandler.Timer;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.caller.CallerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Receives queries over UDP.
///
/// Threading: confined to its channel's event loop.
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {
  private static final Logger LOG = LoggerFactory.getLogger("agent.dns");

  private final QueryHandler queries;
  private final RandomGenerator random;
  private final Timer timer;
  private final @Nullable SourceSockets sources;
  private boolean reading;

  /// @param sources null unless the socket is bound to the wildcard address
  UdpHandler(
      QueryHandler queries, RandomGenerator random, Timer timer, @Nullable SourceSockets sources) {
    this.sources = sources;
    this.queries = queries;
    this.random = random;
    this.timer = timer;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
    reading = true;
    InetSocketAddress sender = packet.sender();
    queries.handle(
        packet.content(),
        sender.getAddress(),
        false,
        new Sender(
            context.channel(),
            packet.recipient().getAddress(),
            sender,
            Timer.isReverse(packet.content())));
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    reading = false;
    context.flush();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.atDebug().addKeyValue("error", cause.toString()).log("UDP error");
  }

  /// Answers one query. The answer is dropped if too many bytes are waiting to be sent.
  private final class Sender implements Responder {
    private final Channel channel;
    private final InetAddress asked;
    private final InetSocketAddress to;
    private final boolean reverse;
    private final long since = timer.start();

    Sender(Channel channel, InetAddress asked, InetSocketAddress to, boolean reverse) {
      this.asked = asked;
      this.channel = channel;
      this.reverse = reverse;
      this.to = to;
    }

    @Override
    public CallerId caller() {
      return CallerId.ofAddress(to.getAddress().getHostAddress());
    }

    @Override
    public void reply(DnsResponse response, int id) {
      timer.end(since, reverse);
      if (channel.isWritable()) {
        ByteBuf out = channel.alloc().directBuffer(response.mostBytes());
        boolean written = false;
        try {
          response.write(out, id, random);
          written = true;
        } finally {
          if (!written) {
            out.release();
          }
        }
        send(out);
      }
    }

    @Override
    public void relay(byte[] message) {
      timer.end(since, reverse);
      send(channel.alloc().directBuffer(message.length).writeBytes(message));
    }

    @Override
    public void ignore() {}

    private void send(ByteBuf out) {
      if (sources != null) {
        sources.send(channel, asked, out, to);
        return;
      }
      DatagramPacket packet = new DatagramPacket(out, to);
      if (reading) {
        var _ = channel.write(packet, channel.voidPromise());
      } else {
        var _ = channel.writeAndFlush(packet, channel.voidPromise());
      }
    }
  }
}
