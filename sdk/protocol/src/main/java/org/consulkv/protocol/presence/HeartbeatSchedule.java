package org.consulkv.protocol.presence;

import java.time.Duration;

/// Decides when the next heartbeat is sent, and when a presence request may be opened.
///
/// @param beatNanos the time of the next heartbeat
/// @param openNanos no presence request is opened before this time
record HeartbeatSchedule(Duration interval, long beatNanos, long openNanos) {
  /// The silence of a presence request wakes no thread.
  private static final Duration MAX_PAUSE = PresenceRequest.SILENCE.dividedBy(3);

  boolean isBeatDue(long nowNanos) {
    return nowNanos - beatNanos >= 0;
  }

  boolean mayOpen(long nowNanos) {
    return nowNanos - openNanos >= 0;
  }

  /// No `Retry-After` delays a heartbeat beyond its usual interval.
  HeartbeatSchedule beatAfter(Duration pause, long nowNanos) {
    long pauseNanos = Math.min(pause.toNanos(), interval.toNanos());
    return new HeartbeatSchedule(interval, nowNanos + pauseNanos, openNanos);
  }

  HeartbeatSchedule openAfter(Duration pause, long nowNanos) {
    return new HeartbeatSchedule(interval, beatNanos, nowNanos + pause.toNanos());
  }

  /// The time until the next step, if no presence request ends before.
  ///
  /// @param stepNanos the start of the last step
  Duration pause(long stepNanos, long nowNanos) {
    long nanos = Math.min(beatNanos - nowNanos, MAX_PAUSE.toNanos());
    return Duration.ofNanos(mayOpen(stepNanos) ? nanos : Math.min(nanos, openNanos - nowNanos));
  }
}
