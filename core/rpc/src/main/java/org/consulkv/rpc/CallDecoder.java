package org.consulkv.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.TooLongFrameException;
import java.util.function.ToLongFunction;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Splits the bytes of a connection for calls into frames. A request that is longer than its method
/// accepts is discarded while it arrives, and reported as [CallMessage.TooLong].
///
/// Threading: confined to the event loop of the connection.
final class CallDecoder extends FrameDecoder {
  private static final int METHOD_OFFSET = Integer.BYTES + Frame.HEADER_BYTES + 1;

  private final ToLongFunction<String> limits;
  private long discardBytes;

  /// @param limits returns the length of the longest request of a method; at least
  ///   [MemoryBudget#SMALL_BYTES]
  CallDecoder(int frameBytes, ToLongFunction<String> limits) {
    super(frameBytes, Integer.BYTES, MemoryBudget.INPUT);
    this.limits = limits;
  }

  @Override
  protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
    if (discardBytes > 0) {
      int count = (int) Math.min(discardBytes, in.readableBytes());
      in.skipBytes(count);
      discardBytes -= count;
      return null;
    }
    int start = in.readerIndex();
    if (in.readableBytes() < METHOD_OFFSET || in.getInt(start) <= MemoryBudget.SMALL_BYTES) {
      return super.decode(context, in);
    }
    int nameBytes = in.getUnsignedByte(start + METHOD_OFFSET - 1);
    if (in.readableBytes() < METHOD_OFFSET + nameBytes) {
      return null;
    }
    if (in.getByte(start + Integer.BYTES) != Frame.REQUEST) {
      in.skipBytes(in.readableBytes());
      throw new TooLongFrameException("only requests may be long");
    }
    String method = in.toString(start + METHOD_OFFSET, nameBytes, UTF_8);
    long frameBytes = Integer.BYTES + (long) in.getInt(start);
    long limitBytes = limits.applyAsLong(method);
    if (frameBytes - METHOD_OFFSET - nameBytes <= limitBytes) {
      return super.decode(context, in);
    }
    var refused =
        new CallMessage.TooLong(in.getLong(start + Integer.BYTES + 1), method, limitBytes);
    in.skipBytes(METHOD_OFFSET);
    discardBytes = frameBytes - METHOD_OFFSET;
    return refused;
  }
}
