package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/// A [PacedResponse] on a connection.
///
/// Threading: confined to the connection's event loop.
final class PacedChunks implements PacedResponse {

  /// Longer contents are not copied for each client.
  private static final int COPIED_BYTES = 4096;

  /// Room for the length of a chunk and its line ends.
  private static final int FRAME_BYTES = 12;

  private static final int CRLF = '\r' << 8 | '\n';

  private final Channel channel;
  private final ChunkedResponse response;
  private final boolean chunks;

  /// @param chunks true for HTTP/1.1
  PacedChunks(Channel channel, ChunkedResponse response, boolean chunks) {
    this.channel = channel;
    this.response = response;
    this.chunks = chunks;
  }

  @Override
  public void write(byte[] prefix, byte[] content, byte[] suffix) {
    int length = prefix.length + content.length + suffix.length;
    // A copy that fills the buffer of a stream would count in the budget for each client.
    boolean copies =
        content.length <= Math.min(COPIED_BYTES, channel.config().getWriteBufferHighWaterMark());
    try {
      ByteBuf buffer =
          channel.alloc().directBuffer(FRAME_BYTES + (copies ? length : prefix.length));
      if (chunks) {
        buffer.writeCharSequence(Integer.toHexString(length), ISO_8859_1);
        buffer.writeShort(CRLF);
      }
      buffer.writeBytes(prefix);
      if (copies) {
        buffer.writeBytes(content);
      } else {
        ChannelWrites.write(channel, buffer);
        ChannelWrites.write(channel, LastSentBody.buffer(content, channel));
        buffer = channel.alloc().directBuffer(FRAME_BYTES + suffix.length);
      }
      buffer.writeBytes(suffix);
      ChannelWrites.writeAndFlush(channel, chunks ? buffer.writeShort(CRLF) : buffer);
    } catch (OutOfMemoryError e) {
      channel.pipeline().fireExceptionCaught(e); // logs it and closes the connection
    }
  }

  @Override
  public OutputStream blockingOutput() {
    return response.output();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void whenWritable(Runnable action) {
    if (isWritable()) {
      action.run();
      return;
    }
    Future<?> timeout =
        channel
            .eventLoop()
            .schedule(this::abort, HttpLimits.STALLED_CLIENT.toNanos(), TimeUnit.NANOSECONDS);
    channel
        .writeAndFlush(Unpooled.EMPTY_BUFFER)
        .addListener(written -> {
          timeout.cancel(false);
          if (written.isSuccess()) {
            action.run();
          } else {
            abort();
          }
        });
  }

  @Override
  public void end() {
    response.end();
  }

  @Override
  public void abort() {
    ChannelWrites.close(channel);
  }
}
