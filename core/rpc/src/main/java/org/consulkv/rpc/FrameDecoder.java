package org.consulkv.rpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import org.consulkv.limits.memory.MemoryBudget;
import org.jspecify.annotations.Nullable;

/// Splits the received bytes into frames, each preceded by its length. A long frame that is
/// incomplete counts as unfinished input; the [MemoryBudget] may close its connection.
///
/// Threading: confined to the event loop of the connection.
public class FrameDecoder extends LengthFieldBasedFrameDecoder {
  private final MemoryBudget input;
  private MemoryBudget.@Nullable Transfer memory;
  private int waitingBytes;

  /// @param frameBytes maximum length of a frame
  /// @param lengthBytes size of the length field, which does not include itself
  public FrameDecoder(int frameBytes, int lengthBytes, MemoryBudget input) {
    super(frameBytes + lengthBytes, 0, lengthBytes, 0, lengthBytes);
    this.input = input;
  }

  @Override
  protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
    Object frame = super.decode(context, in);
    int waiting = frame == null ? in.readableBytes() : 0;
    if (memory != null || waiting > MemoryBudget.SMALL_BYTES) {
      reportProgress(context, waiting);
    }
    return frame;
  }

  private void reportProgress(ChannelHandlerContext context, int waiting) {
    if (memory == null) {
      memory =
          input.begin(() -> {
            var _ = context.close();
          });
    }
    memory.progress(Math.max(0, waiting - waitingBytes), waiting);
    waitingBytes = waiting;
    if (waiting == 0) {
      release();
    }
  }

  private void release() {
    if (memory != null) {
      memory.end();
      memory = null;
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) throws Exception {
    release();
    super.channelInactive(context);
  }
}
