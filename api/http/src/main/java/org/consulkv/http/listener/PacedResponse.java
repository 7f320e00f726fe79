package org.consulkv.http.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/// An open-ended response that loses nothing: its producer waits while the client reads slowly.
///
/// Threading: confined to the connection's event loop.
public final class PacedResponse {
  private static final byte[] EMPTY = {};

  /// Longer contents are not copied for each client.
  private static final int COPIED_BYTES = 4096;

  /// Room for the length of a chunk and its line ends.
  private static final int FRAME_BYTES = 12;

  private static final int CRLF = '\r' << 8 | '\n';

  private final Channel channel;
  private final ChunkedResponse response;
  private final boolean chunks;

  /// @param chunks true for HTTP/1.1
  PacedResponse(Channel channel, ChunkedResponse response, boolean chunks) {
    this.channel = channel;
    this.response = response;
    this.chunks = chunks;
  }

  /// Sends the content, which must not be empty and must not change any more.
  public void write(byte[] content) {
    write(EMPTY, content, EMPTY);
  }

  /// Sends content that clients may share between a short prefix and suffix.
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

  /// Returns a stream for long contents, to be used on a thread that may block. Nothing else may be
  /// written until it was flushed.
  public OutputStream blockingOutput() {
    return response.output();
  }

  /// Whether the client keeps up with what was written.
  public boolean isWritable() {
    return channel.isWritable();
  }

  /// Runs the action when more may be written, which may be at once. Closes the connection instead
  /// if that takes longer than [HttpLimits#STALLED_CLIENT].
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

  /// Completes the response.
  public void end() {
    response.end();
  }

  /// Closes the connection or the stream of HTTP/2, so that the client notices that the response is
  /// incomplete.
  public void abort() {
    ChannelWrites.close(channel);
  }
}
