package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.random.RandomGenerator;
import org.consulkv.dns.limit.DnsLimits;
import org.consulkv.dns.listener.QueryHandler.Responder;
import org.consulkv.dns.listener.QueryHandler.Timer;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.connections.ConnectionSlots;
import org.consulkv.limits.memory.OutputBudget;

/// Receives the queries of a TCP connection. They may be answered in any order. If the client
/// closes its sending side, the connection is closed after the last answer.
///
/// Threading: confined to its channel's event loop.
final class TcpConnection extends SimpleChannelInboundHandler<ByteBuf> {
  private static final int LENGTH_BYTES = 2;

  private final QueryHandler queries;
  private final RandomGenerator random;
  private final Timer timer;
  private final ConnectionSlots.Slot slot;
  private int unanswered;
  private boolean isInputClosed;

  TcpConnection(
      QueryHandler queries, RandomGenerator random, Timer timer, ConnectionSlots.Slot slot) {
    this.slot = slot;
    this.queries = queries;
    this.random = random;
    this.timer = timer;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
    Channel channel = context.channel();
    if (!(channel.remoteAddress() instanceof InetSocketAddress peer)) {
      var _ = channel.close();
      return;
    }
    InetAddress sender = peer.getAddress();
    unanswered++;
    slot.use();
    pace(channel);
    queries.handle(message, sender, true, new Sender(channel, Timer.isReverse(message)));
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    pace(context.channel());
    context.fireChannelWritabilityChanged();
  }

  /// Reads only while the client accepts its answers, and few queries are unanswered.
  private void pace(Channel channel) {
    channel
        .config()
        .setAutoRead(unanswered < DnsLimits.QUERIES_PER_CONNECTION && channel.isWritable());
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent && unanswered == 0) {
      var _ = context.close();
    } else if (event instanceof ChannelInputShutdownEvent) {
      isInputClosed = true;
      closeIfDone(context.channel());
    }
  }

  private void closeIfDone(Channel channel) {
    if (isInputClosed && unanswered == 0) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }

  /// Answers one query.
  private final class Sender implements Responder {
    private final Channel channel;
    private final boolean reverse;
    private final long since = timer.start();

    Sender(Channel channel, boolean reverse) {
      this.channel = channel;
      this.reverse = reverse;
    }

    @Override
    public CallerId caller() {
      return CallerId.ofAddress(
          channel.remoteAddress() instanceof InetSocketAddress remote
              ? remote.getAddress().getHostAddress()
              : "");
    }

    @Override
    public void reply(DnsResponse response, int id) {
      ByteBuf out = channel.alloc().directBuffer(LENGTH_BYTES + response.mostBytes());
      boolean written = false;
      try {
        out.writeZero(LENGTH_BYTES);
        response.write(out, id, random);
        out.setShort(0, out.readableBytes() - LENGTH_BYTES);
        written = true;
      } finally {
        if (!written) {
          out.release();
          ignore();
        }
      }
      send(out);
    }

    @Override
    public void relay(byte[] message) {
      send(
          channel
              .alloc()
              .directBuffer(LENGTH_BYTES + message.length)
              .writeShort(message.length)
              .writeBytes(message));
    }

    @Override
    public void ignore() {
      var _ = channel.close();
    }

    private void send(ByteBuf out) {
      timer.end(since, reverse);
      unanswered--;
      pace(channel);
      // The queries of one read are all answered, even if the client takes none of the answers.
      if (!channel.isWritable() && !OutputBudget.PROCESS.hasRoom(caller())) {
        out.release();
        ignore();
        return;
      }
      int bytes = out.capacity();
      ChannelFuture written = channel.writeAndFlush(out);
      if (!written.isDone()) {
        OutputBudget.Charge charge =
            OutputBudget.PROCESS.charge(caller(), bytes, OutputBudget.Shared.NONE);
        charge.beginWait(() -> Thread.startVirtualThread(this::ignore));
        written.addListener(_ -> charge.end());
      }
      written.addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
      closeIfDone(channel);
    }
  }
}
