package org.consulkv.gossip.swim;

import org.jspecify.annotations.Nullable;

/// Decides when this member starts a state exchange. After an exchange that brought more news than
/// gossip can carry, the interval is short; it doubles with each exchange, up to the regular one.
///
/// Threading: confined to the gossip loop.
///
/// @see "RFC 6206, the Trickle algorithm"
final class ExchangeSchedule {
  /// The shortest interval is this part of the configured one.
  private static final int CATCH_UP_PART = 4;

  private final SwimContext context;
  private final Runnable exchange;
  private long intervalNanos;
  private long nextNanos;
  private TimerQueue.@Nullable Entry timer;

  ExchangeSchedule(SwimContext context, Runnable exchange) {
    this.context = context;
    this.exchange = exchange;
    intervalNanos = context.config.pushPullInterval().toNanos();
  }

  void start() {
    scheduleAt(context.nowNanos() + 1 + context.randomSource.below(intervalNanos));
  }

  /// Shortens the interval, because this member and others probably still lack much.
  void catchUp() {
    intervalNanos = context.config.pushPullInterval().toNanos() / CATCH_UP_PART;
    scheduleAt(Math.min(nextNanos, afterInterval()));
  }

  private void run() {
    long regularNanos = context.config.pushPullInterval(context.memberList.size()).toNanos();
    intervalNanos = Math.min(2 * intervalNanos, regularNanos);
    scheduleAt(afterInterval());
    exchange.run();
  }

  /// A random time in the last third of the interval, so that members that started together drift
  /// apart.
  private long afterInterval() {
    return context.nowNanos() + intervalNanos - context.randomSource.below(intervalNanos / 3 + 1);
  }

  private void scheduleAt(long nanos) {
    if (timer != null) {
      timer.cancel();
    }
    nextNanos = nanos;
    timer = context.timers.schedule(nanos, this::run);
  }
}
