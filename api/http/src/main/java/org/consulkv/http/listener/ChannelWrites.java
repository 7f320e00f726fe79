package org.consulkv.http.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// Channel operations whose future is ignored: a failed write closes the channel, and the
/// connection handles that event.
@SuppressWarnings("FutureReturnValueIgnored") // see above
final class ChannelWrites {
  private ChannelWrites() {}

  /// Writes without flushing. The channel releases the buffer.
  static void write(Channel channel, ByteBuf bytes) {
    channel.write(bytes, channel.voidPromise());
  }

  static void writeAndFlush(Channel channel, ByteBuf bytes) {
    channel.writeAndFlush(bytes, channel.voidPromise());
  }

  static void close(Channel channel) {
    channel.close();
  }

  static void closeAfter(Channel channel, Duration delay) {
    channel.eventLoop().schedule(() -> close(channel), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  static void shutdownOutput(DuplexChannel channel) {
    channel.shutdownOutput();
  }
}
