package org.consulkv.http.listener;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A time limit for one phase of a connection or stream. A limit of zero never expires.
///
/// Threading: the channel's event loop.
final class ChannelTimeout {
  private final Channel channel;
  private final Duration limit;
  private final Runnable expire;
  private @Nullable Future<?> timer;

  /// Creates a timeout that closes the channel.
  ChannelTimeout(Channel channel, Duration limit) {
    this(channel, limit, () -> ChannelWrites.close(channel));
  }

  ChannelTimeout(Channel channel, Duration limit, Runnable expire) {
    this.channel = channel;
    this.limit = limit;
    this.expire = expire;
  }

  boolean isEnabled() {
    return !limit.isZero();
  }

  /// Starts the time, or starts it again.
  void start() {
    cancel();
    if (isEnabled() && channel.isOpen()) {
      timer = channel.eventLoop().schedule(expire, limit.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  void cancel() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}
