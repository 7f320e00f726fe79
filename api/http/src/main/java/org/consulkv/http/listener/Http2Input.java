package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Passes frames to Netty's codec one by one, and applies the rules that [RequestDecoder] applies
/// to HTTP/1: connections are served round robin, reading pauses while the client takes no replies,
/// and an incomplete head counts in the memory budget and has a timeout. A long head is decoded in
/// the turns of [LongHeads]. Frames of all types count, so no flood of them delays other
/// connections.
///
/// Threading: the channel's event loop.
final class Http2Input extends ChannelDuplexHandler {
  private static final int TYPE_OFFSET = 3;
  private static final int FLAGS_OFFSET = 4;

  private final HttpListener listener;
  private final Channel channel;
  private final TimeSlice slice;
  private ByteBuf pending = Unpooled.EMPTY_BUFFER;
  private boolean prefacePassed;
  private boolean waitsForTurn;
  private boolean hasTurn;

  /// A short header block can stand for a long head, by repeating entries of the header table. That
  /// shows only after decoding, so the next head of the connection waits in its place.
  private boolean lastHeadWasLong;

  /// Bytes of an incomplete header block that the codec holds.
  private int blockBytes;

  private MemoryBudget.@Nullable Transfer memory;
  private @Nullable Future<?> headerTimer;

  Http2Input(HttpListener listener, Channel channel) {
    this.listener = listener;
    this.channel = channel;
    slice = new TimeSlice(channel, this::resume);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ByteBuf bytes = (ByteBuf) message;
    int arrived = bytes.readableBytes();
    pending = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(context.alloc(), pending, bytes);
    passFrames(context);
    count(arrived);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    if (!slice.isYielding()) {
      slice.begin();
    }
    context.fireChannelReadComplete();
  }

  /// The codec asks for more input even while reading is paused.
  @Override
  public void read(ChannelHandlerContext context) {
    if (channel.config().isAutoRead()) {
      context.read();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext context) {
    if (channel.isWritable() && !channel.config().isAutoRead()) {
      slice.yieldToOthers(); // resumes afterwards
    }
    context.fireChannelWritabilityChanged();
  }

  private void resume() {
    slice.begin();
    slice.endYield();
    if (channel.isActive()) {
      ChannelHandlerContext context = channel.pipeline().context(this);
      passFrames(context);
      count(0);
      channelReadComplete(context);
    }
  }

  private void passFrames(ChannelHandlerContext context) {
    for (int length = nextLength();
        length > 0 && mayPass() && takesTurn(length);
        length = nextLength()) {
      slice.count();
      ByteBuf frame = pending.readRetainedSlice(length);
      blockBytes = prefacePassed && leavesBlockOpen(frame) ? blockBytes + length : 0;
      prefacePassed = true;
      if (blockBytes == 0) {
        cancelHeaderTimer();
      }
      context.fireChannelRead(frame);
    }
    if (!pending.isReadable()) {
      releasePending();
    } else if (pending.refCnt() == 1) {
      pending.discardSomeReadBytes();
    }
    boolean behind = nextLength() > 0;
    channel.config().setAutoRead(!behind);
    if (!behind && headerTimer == null && awaitsHead()) {
      startHeaderTimer();
    }
  }

  private boolean mayPass() {
    if (channel.bytesBeforeWritable() > HttpLimits.UNSENT_FRAME_BYTES || slice.isYielding()) {
      return false;
    }
    if (!slice.hasRoom()) {
      slice.yieldToOthers();
    }
    return !slice.isYielding();
  }

  /// Returns false if the next frame is part of a long head, and has to wait.
  private boolean takesTurn(int length) {
    byte type = pending.getByte(pending.readerIndex() + TYPE_OFFSET);
    boolean isLong =
        prefacePassed
            && (type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION)
            && (lastHeadWasLong || blockBytes + length > HttpLimits.SHORT_HEAD_BYTES);
    if (isLong && !hasTurn && !waitsForTurn) {
      waitsForTurn = true;
      LongHeads.await(channel, blockBytes > 0, this::resumeInTurn);
    }
    hasTurn &= !isLong;
    return !waitsForTurn;
  }

  private void resumeInTurn() {
    waitsForTurn = false;
    hasTurn = true;
    try {
      resume();
    } finally {
      hasTurn = false;
    }
  }

  /// @param bytes the size of a request's head after decompression
  void headDecoded(int bytes) {
    lastHeadWasLong = bytes > HttpLimits.SHORT_HEAD_BYTES;
  }

  /// The length of the next frame; 0 while it is incomplete.
  private int nextLength() {
    if (pending.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH) {
      return 0;
    }
    if (!prefacePassed) {
      return RequestDecoder.HTTP2_PREFACE.length();
    }
    int payload = pending.getUnsignedMedium(pending.readerIndex());
    // The codec refuses a frame that is too long by its header.
    int length =
        Http2CodecUtil.FRAME_HEADER_LENGTH
            + (payload > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE ? 0 : payload);
    return pending.readableBytes() < length ? 0 : length;
  }

  private static boolean leavesBlockOpen(ByteBuf frame) {
    byte type = frame.getByte(TYPE_OFFSET);
    return (type == Http2FrameTypes.HEADERS
            || type == Http2FrameTypes.PUSH_PROMISE
            || type == Http2FrameTypes.CONTINUATION)
        && (frame.getByte(FLAGS_OFFSET) & Http2Flags.END_HEADERS) == 0;
  }

  /// Whether anything other than a part of a body has begun to arrive.
  private boolean awaitsHead() {
    boolean isBody =
        pending.readableBytes() > TYPE_OFFSET
            && pending.getByte(pending.readerIndex() + TYPE_OFFSET) == Http2FrameTypes.DATA;
    return blockBytes > 0 || (pending.isReadable() && !isBody);
  }

  private void startHeaderTimer() {
    Runnable expire =
        () -> {
          if (channel.config().isAutoRead()) {
            ChannelWrites.close(channel);
          } else {
            startHeaderTimer();
          }
        };
    long nanos = listener.headerTimeout().toNanos();
    headerTimer = channel.eventLoop().schedule(expire, nanos, TimeUnit.NANOSECONDS);
  }

  private void cancelHeaderTimer() {
    if (headerTimer != null) {
      headerTimer.cancel(false);
      headerTimer = null;
    }
  }

  private void count(int arrivedBytes) {
    long bytes = (long) blockBytes + pending.readableBytes();
    if (bytes > MemoryBudget.SMALL_BYTES) {
      if (memory == null) {
        memory = listener.beginTransfer(channel);
      }
      memory.progress(arrivedBytes, bytes);
    } else if (memory != null) {
      memory.end();
      memory = null;
    }
  }

  private void releasePending() {
    pending.release();
    pending = Unpooled.EMPTY_BUFFER;
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    releasePending();
    blockBytes = 0;
    count(0);
    cancelHeaderTimer();
  }
}
