package org.consulkv.limits.overload;

import java.time.Duration;
import java.util.OptionalLong;

/// Decides whether a queue is overloaded, by its delay and not by its length (Nichols and Jacobson,
/// "Controlling Queue Delay").
///
/// A delay that stays above [#TARGET] for an [#INTERVAL] is a standing queue. That alone does no
/// harm: 500 callers that each wait for their answer cause one, and so does an import. It is an
/// overload if work is being wasted, or soon will be. One of these must hold too:
///
/// - One request in twenty was lost: its caller gave up, also while it ran, or the next server
///   refused it. In the interval before, that was so too, or the queue has grown.
/// - The queue has grown in three intervals, holds more than [#MAX_PATIENT] requests, and is too
///   long to be worked off within [#BURST]. This covers callers whose timeouts are invisible, as
///   behind a proxy that keeps its connection. Only growth beyond its recent peak counts, because
///   patient callers return one after another when an election has ended.
///
/// A queue in which nothing ends is stalled, as in an election. Refusing would not shorten that, so
/// the interval starts again.
///
/// An overload ends when nothing has been refused for [#CALM]. Its delay cannot show that, because
/// refusals keep it short.
///
/// Threading: guarded by its queue, except for [#isOverloaded].
final class OverloadDetector {
  static final Duration TARGET = Duration.ofMillis(200);
  static final Duration INTERVAL = Duration.ofMillis(250);
  static final Duration CALM = Duration.ofSeconds(2);
  private static final Duration BURST = Duration.ofSeconds(2);
  private static final Duration STALL = Duration.ofSeconds(1);

  /// How long a peak is remembered; longer than an election and the return of its callers.
  private static final Duration RECENT = Duration.ofSeconds(15);

  /// Fewer losses are chance.
  private static final int MIN_LOST = 5;

  /// Callers that wait for their answers make the queue grow only while they start.
  private static final int GROWING_INTERVALS = 3;

  /// Up to so many open requests may be those of patient callers that a slow agent is still
  /// reading.
  private static final int MAX_PATIENT = 1024;

  private volatile boolean isOverloaded;
  private long lastRefusalNanos;
  private long lastEndNanos;
  private OptionalLong lastHiddenNanos = OptionalLong.empty();

  /// The most requests that were open at a time, recently and since the last overload.
  private int peak;

  private long peakNanos;

  private long intervalStartNanos;
  private int peakAtStart;
  private int badIntervals;
  private long ended;
  private long lost;

  boolean isOverloaded() {
    return isOverloaded;
  }

  void ended(long nowNanos) {
    ended++;
    lastEndNanos = nowNanos;
  }

  void lost() {
    lost++;
  }

  /// Notes that a request has waited too long before it reached the queue.
  void lostBeforeQueue(long nowNanos) {
    ended(nowNanos);
    lastHiddenNanos = OptionalLong.of(nowNanos);
  }

  /// Whether that has just happened. It counts as a delay above the target.
  boolean hasHiddenDelay(long nowNanos) {
    return lastHiddenNanos.isPresent() && nowNanos - lastHiddenNanos.getAsLong() < STALL.toNanos();
  }

  void refused(long nowNanos) {
    lastRefusalNanos = nowNanos;
  }

  /// Call it several times in a [#TARGET] while requests wait or the queue is overloaded.
  ///
  /// @param delayNanos the wait of the oldest request; 0 if there is none
  /// @param open the requests that wait or run
  void observe(long delayNanos, int open, long nowNanos) {
    long nanos = nowNanos - intervalStartNanos;
    notePeak(open, nowNanos);
    if (isOverloaded) {
      isOverloaded = nowNanos - lastRefusalNanos < CALM.toNanos();
    } else if ((delayNanos >= TARGET.toNanos() || hasHiddenDelay(nowNanos))
        && nowNanos - lastEndNanos < STALL.toNanos()) {
      if (nanos < INTERVAL.toNanos() || ended == 0) {
        return;
      }
      boolean wastesWork = lost >= MIN_LOST && lost > ended / 20;
      boolean grows = peak - peakAtStart > Math.max(MIN_LOST, ended / 10);
      boolean isBurst = open <= Math.max(MAX_PATIENT, (double) ended / nanos * BURST.toNanos());
      int bad = grows || wastesWork ? badIntervals + 1 : 0;
      isOverloaded = wastesWork ? bad >= 2 : bad >= GROWING_INTERVALS && !isBurst;
      lastRefusalNanos = nowNanos;
      beginInterval(open, nowNanos);
      badIntervals = bad;
      return;
    }
    beginInterval(open, nowNanos);
  }

  void beginInterval(int open, long nowNanos) {
    intervalStartNanos = nowNanos;
    notePeak(open, nowNanos);
    peakAtStart = peak;
    badIntervals = 0;
    ended = 0;
    lost = 0;
  }

  private void notePeak(int open, long nowNanos) {
    if (open >= peak || isOverloaded || nowNanos - peakNanos >= RECENT.toNanos()) {
      peak = open;
      peakNanos = nowNanos;
    }
  }
}
