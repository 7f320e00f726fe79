package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Decodes requests only as fast as the connection handles them. Bytes that are not decoded yet
/// stay in its buffer, and reading from the socket pauses. A long head counts towards the memory
/// budget before it is complete, and is decoded in the turns of [LongHeads].
///
/// Threading: the channel's event loop.
final class RequestDecoder extends StrictRequestDecoder {
  /// The first bytes of an HTTP/2 connection (RFC 9113, section 3.4).
  static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

  private final HttpConnection connection;
  private boolean mayBeHttp2 = true;
  private boolean behind;
  private @Nullable Object inputEnd;
  private int headBytes;
  private MemoryBudget.@Nullable Transfer head;
  private int countedBytes;
  private boolean waitsForTurn;
  private boolean hasTurn;

  /// Whether the incomplete head has had a turn.
  private boolean hadTurn;

  /// Whether the buffer starts with a long, incomplete line of a chunked body. Netty searches it
  /// again after each read.
  private boolean inLongLine;

  private final Duration headerTimeout;

  /// Runs only while a head is incomplete, so most requests need no timer.
  private @Nullable Future<?> headerTimer;

  RequestDecoder(HttpDecoderConfig config, HttpConnection connection, Duration headerTimeout) {
    super(config);
    this.connection = connection;
    this.headerTimeout = headerTimeout;
  }

  /// Whether the buffer may contain bytes that were not decoded because too many requests were
  /// waiting.
  boolean isBehind() {
    return behind;
  }

  boolean waitsForTurn() {
    return waitsForTurn;
  }

  /// Decodes the remaining bytes.
  void resume(ChannelHandlerContext context) {
    behind = false;
    try {
      super.channelRead(context, Unpooled.EMPTY_BUFFER);
    } catch (Exception e) {
      context.fireExceptionCaught(e);
    }
  }

  /// Passes on the event that the client closed its half of the connection, once all requests
  /// before it were decoded. If a blocking query is being answered, it is reported at once.
  void reportEnd(ChannelHandlerContext context) {
    Object end = inputEnd;
    if (end == null || (behind && !connection.waitsForChange())) {
      return;
    }
    inputEnd = null;
    try {
      super.userEventTriggered(context, end);
    } catch (Exception e) {
      context.fireExceptionCaught(e);
    }
  }

  /// The length of the head that was decoded last.
  int takeHeadBytes() {
    int bytes = headBytes;
    headBytes = 0;
    return bytes;
  }

  /// The counted memory of the head that was decoded last; null if it was short.
  MemoryBudget.@Nullable Transfer takeHead() {
    MemoryBudget.Transfer counted = head;
    head = null;
    return counted;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object read) throws Exception {
    connection.control().beforeRead();
    super.channelRead(context, read);
  }

  /// Netty would ask for more input if nothing was decoded, even while reading is paused.
  @Override
  public void channelReadComplete(ChannelHandlerContext context) throws Exception {
    if (behind) {
      context.fireChannelReadComplete();
    } else {
      super.channelReadComplete(context);
    }
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws Exception {
    if (mayBeHttp2 && beginsLikeHttp2(in)) {
      if (in.readableBytes() >= HTTP2_PREFACE.length()) {
        cancelHeaderTimer();
        connection.switchToHttp2();
      } else if (headerTimer == null) {
        startHeaderTimer(context);
      }
      return;
    }
    mayBeHttp2 = false;
    if (!hasTurn && connection.takesRequests() && isLong(in)) {
      waitsForTurn = true;
      LongHeads.await(context.channel(), hadTurn, this::takeTurn);
    }
    if (!connection.takesRequests()) {
      behind = true;
      countHead(headBytes + in.readableBytes());
      connection.updateReading();
      return;
    }
    int before = in.readableBytes();
    super.decode(context, in, out);
    hasTurn &= out.isEmpty();
    hadTurn = hasTurn || (hadTurn && out.isEmpty());
    inLongLine = out.isEmpty() && in.readableBytes() > HttpLimits.SHORT_HEAD_BYTES;
    if (!connection.readsBody()) {
      headBytes += before - in.readableBytes();
      countHead(out.isEmpty() ? headBytes + in.readableBytes() : headBytes);
      if (!out.isEmpty()) {
        cancelHeaderTimer();
      } else if (headerTimer == null) {
        startHeaderTimer(context);
      }
    } else if (before - in.readableBytes() > 2 * HttpLimits.SMALL_REQUEST_BYTES) {
      // Pieces of content are shorter, so this was a line, whose buffer Netty would keep.
      ChannelWrites.close(context.channel());
    }
  }

  /// Whether the next step decodes a long head or line. The bytes behind a short head do not count.
  private boolean isLong(ByteBuf in) {
    int room = HttpLimits.SHORT_HEAD_BYTES - headBytes;
    if (connection.readsBody() || in.readableBytes() <= room) {
      return inLongLine;
    }
    boolean hasText = false;
    boolean lineIsEmpty = false;
    for (int i = 0; i < room; i++) {
      byte next = in.getByte(in.readerIndex() + i);
      if (next == '\n' && lineIsEmpty && hasText) {
        return false;
      }
      lineIsEmpty = next == '\n' || (next == '\r' && lineIsEmpty);
      hasText |= next > ' ';
    }
    return true;
  }

  private void takeTurn() {
    waitsForTurn = false;
    hasTurn = true;
    try {
      connection.resume();
    } finally {
      hasTurn = false;
    }
  }

  private static boolean beginsLikeHttp2(ByteBuf in) {
    for (int i = 0; i < Math.min(in.readableBytes(), HTTP2_PREFACE.length()); i++) {
      if (in.getByte(in.readerIndex() + i) != HTTP2_PREFACE.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /// While an earlier request is being answered, reading may be paused, so the client gets more
  /// time.
  private void startHeaderTimer(ChannelHandlerContext context) {
    Runnable expire =
        () -> {
          if (connection.isBusy()) {
            startHeaderTimer(context);
          } else {
            ChannelWrites.close(context.channel());
          }
        };
    headerTimer =
        context.executor().schedule(expire, headerTimeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private void cancelHeaderTimer() {
    if (headerTimer != null) {
      headerTimer.cancel(false);
      headerTimer = null;
    }
  }

  /// @param bytes of the head, including those of an incomplete line
  private void countHead(int bytes) {
    if (bytes > MemoryBudget.SMALL_BYTES) {
      if (head == null) {
        head = connection.beginTransfer();
        countedBytes = 0;
      }
      head.progress(Math.max(0, bytes - countedBytes), bytes);
      countedBytes = bytes;
    }
  }

  /// A client that closes its half of the connection still gets the responses to what it sent.
  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
    if (event instanceof ChannelInputShutdownEvent) {
      connection.control().endInput();
      inputEnd = event;
      reportEnd(context);
    } else {
      super.userEventTriggered(context, event);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    if (head != null) {
      head.end();
      head = null;
    }
    super.channelInactive(context);
    cancelHeaderTimer();
  }
}
