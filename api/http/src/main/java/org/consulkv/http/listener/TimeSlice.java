package org.consulkv.http.listener;

import io.netty.channel.Channel;
import java.util.concurrent.TimeUnit;

/// The requests that one connection may start before other connections of its event loop proceed. A
/// client that pipelines many requests delays others by at most one slice at a time.
///
/// Threading: the connection's event loop.
final class TimeSlice {
  private final Channel channel;
  private final Runnable resume;
  private int requests;
  private long startNanos;
  private boolean yielding;

  /// @param resume called after other connections have proceeded; must call [#endYield]
  TimeSlice(Channel channel, Runnable resume) {
    this.channel = channel;
    this.resume = resume;
  }

  /// Whether another request may start. Two always may, whatever time they take; most slices have
  /// only one, for which the clock is not read.
  boolean hasRoom() {
    return requests < 2
        || (requests < HttpLimits.REQUESTS_PER_SLICE
            && System.nanoTime() - startNanos < HttpLimits.SLICE.toNanos());
  }

  void count() {
    requests++;
    if (requests == 2) {
      startNanos = System.nanoTime();
    }
  }

  void begin() {
    requests = 0;
  }

  /// Whether this connection waits so that others can proceed.
  boolean isYielding() {
    return yielding;
  }

  /// Lets the other connections of this event loop proceed. A scheduled task runs after the event
  /// loop has polled its sockets; an executed one could run before.
  void yieldToOthers() {
    if (!yielding) {
      yielding = true;
      var _ = channel.eventLoop().schedule(resume, 0, TimeUnit.NANOSECONDS);
    }
  }

  void endYield() {
    yielding = false;
  }
}
