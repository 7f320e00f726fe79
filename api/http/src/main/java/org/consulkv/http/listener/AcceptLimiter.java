package org.consulkv.http.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.rpc.SocketTransport;
import org.jspecify.annotations.Nullable;

/// Limits the new connections of one listening socket under [Congestion] (ADR 0900).
///
/// It shortens the backlog, so that the kernel turns further clients away at no cost, and reports
/// when a round of the event loop has accepted all of it.
///
/// With TLS, that is not enough. Each client that times out returns with a new handshake, and these
/// would take all the time of the event loops. The admitted requests would then time out too, and
/// their connections would close. So after each round, accepting pauses for a multiple of the time
/// that handshakes have taken.
///
/// Threading: the event loop of the listening socket, unless a method says otherwise.
final class AcceptLimiter extends ChannelInboundHandlerAdapter {
  private final boolean paces;
  private final int shortBacklog;
  private final int loops;
  private final Runnable onHandshakeTimeout;
  private final AtomicLong handshakeNanos = new AtomicLong();
  private int accepted;

  /// Null unless the listener is congested.
  private @Nullable Congestion congestion;

  /// @param paces whether connections start with a handshake, and the backlog can be shortened
  /// @param loops the number of event loops that share the connections
  /// @param onHandshakeTimeout as [RequestHandlers#handshakeTimedOut]
  AcceptLimiter(boolean paces, int loops, Runnable onHandshakeTimeout) {
    this.paces = paces;
    this.loops = loops;
    this.onHandshakeTimeout = onHandshakeTimeout;
    shortBacklog = paces ? HttpLimits.OVERLOAD_TLS_BACKLOG * loops : HttpLimits.OVERLOAD_BACKLOG;
  }

  /// Starts to limit, or ends that if `evidence` is null.
  void limit(Channel listening, @Nullable Congestion evidence) {
    congestion = evidence;
    // Linux queues one more connection than the backlog, and none must wait for a second pause.
    listening
        .config()
        .<MaxMessagesRecvByteBufAllocator>getRecvByteBufAllocator()
        .maxMessagesPerRead(evidence != null ? shortBacklog + 1 : HttpLimits.ACCEPTS);
    try {
      SocketTransport.setBacklog(listening, evidence != null ? shortBacklog : HttpLimits.BACKLOG);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot change the backlog of " + listening.localAddress(), e);
    }
  }

  /// Counts the time of the first reply in a TLS handshake. Any thread.
  void chargeHandshake(long nanos) {
    handshakeNanos.addAndGet(nanos);
  }

  /// Notes a client that has left before its handshake began. Only a wait that is longer than any
  /// pause counts; otherwise the pauses would sustain the overload that causes them. Any thread.
  void handshakeAbandoned(Duration waited) {
    if (waited.compareTo(Congestion.LATE) >= 0) {
      onHandshakeTimeout.run();
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object connection) {
    accepted++;
    context.fireChannelRead(connection);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    Congestion evidence = congestion;
    long spentNanos = handshakeNanos.getAndSet(0);
    if (evidence != null && accepted >= shortBacklog) {
      if (paces) {
        evidence.overflowedWhilePacing();
      } else {
        evidence.overflowed();
      }
    }
    if (paces && evidence != null && spentNanos > 0) {
      pause(context, spentNanos * HttpLimits.PAUSE_PER_HANDSHAKE_TIME / loops);
    }
    accepted = 0;
    context.fireChannelReadComplete();
  }

  private static void pause(ChannelHandlerContext context, long nanos) {
    ChannelConfig config = context.channel().config().setAutoRead(false);
    var _ =
        context
            .executor()
            .schedule(
                () -> config.setAutoRead(true),
                Math.min(nanos, HttpLimits.MAX_ACCEPT_PAUSE.toNanos()),
                TimeUnit.NANOSECONDS);
  }
}
