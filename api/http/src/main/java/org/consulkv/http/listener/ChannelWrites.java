package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.AttributeKey;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Channel operations whose future is ignored: a failed write closes the channel, and the
/// connection handles that event.
@SuppressWarnings("FutureReturnValueIgnored") // see above
final class ChannelWrites {
  private static final AttributeKey<Boolean> CLOSED_BY_AGENT =
      AttributeKey.valueOf(ChannelWrites.class, "closedByAgent");

  private ChannelWrites() {}

  /// Writes without flushing. The channel releases the buffer.
  static void write(Channel channel, ByteBuf bytes) {
    channel.write(bytes, channel.voidPromise());
  }

  static void writeAndFlush(Channel channel, ByteBuf bytes) {
    channel.writeAndFlush(bytes, channel.voidPromise());
  }

  /// Closes a connection or a stream by this agent's decision.
  static void close(Channel channel) {
    if (channel.isActive()) {
      channel.attr(CLOSED_BY_AGENT).set(true);
    }
    channel.close();
  }

  /// Closes a connection whose client has closed its half, or has reset it.
  static void closeAfterClient(Channel channel) {
    channel.close();
  }

  /// Whether [#close] has closed it before its client did.
  static boolean isClosedByAgent(Channel channel) {
    return channel.hasAttr(CLOSED_BY_AGENT);
  }

  static void closeAfter(Channel channel, Duration delay) {
    channel.eventLoop().schedule(() -> close(channel), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  static void shutdownOutput(DuplexChannel channel) {
    channel.shutdownOutput();
  }
}
