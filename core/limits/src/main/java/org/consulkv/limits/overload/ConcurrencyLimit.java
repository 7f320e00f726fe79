package org.consulkv.limits.overload;

import java.time.Duration;

/// Finds the number of requests that may run at a time, so that they take about a target time.
///
/// By Little's law, concurrency is throughput times latency. Once a server is saturated, more
/// concurrency adds only latency, in hidden queues: event loops, sockets, the log, the apply
/// thread. So the limit is the measured throughput times the target, and the backlog stays in the
/// [AdmissionQueue]. While requests are faster than the target, that raises the limit. Only
/// requests that were served count, so an agent sends as many as the next server takes.
///
/// **Rounds.** The throughput is measured over twice the target, or until all permits have been
/// used twice. The limit then moves half of the way, so by at most a factor of two.
///
/// **Latency with another cause.** A slow disk or a distant follower takes the same time at any
/// concurrency, and a low limit would only waste the batches of the log. That is assumed if a
/// quarter of the concurrency has not saved a quarter of the time, or if the limit is at its
/// minimum. The limit is then restored, and the target is raised for some seconds.
///
/// Threading: guarded by its queue.
final class ConcurrencyLimit {
  static final int MAX = 8192;

  /// The limit of an idle server. A few rounds raise it for a burst of cheap requests.
  static final int INITIAL = 64;

  /// Each new test costs throughput, but under overload a wrong result would cost more.
  private static final long RAISED_NANOS = Duration.ofSeconds(30).toNanos();

  private static final long RAISED_IN_OVERLOAD_NANOS = Duration.ofSeconds(4).toNanos();

  /// Keeps the latency below the timeouts of callers if the assumption is wrong.
  private static final long MAX_RAISE_NANOS = Duration.ofMillis(400).toNanos();

  private final long targetNanos;
  private final int min;
  private int limit = INITIAL;

  private long roundStartNanos;
  private int peak;
  private boolean wasReached;
  private boolean wasRefused;
  private int served;
  private long sumNanos;

  /// The concurrency before the present series of decreases; 0 outside of one.
  private int beforeDecreases;

  private long latencyBeforeNanos;
  private long raisedTargetNanos;
  private long raisedAtNanos;

  ConcurrencyLimit(Duration target, int min, long nowNanos) {
    this.min = min;
    targetNanos = target.toNanos();
    roundStartNanos = nowNanos;
    raisedAtNanos = nowNanos - RAISED_NANOS;
  }

  int get() {
    return limit;
  }

  /// @param running including this request
  void started(int running) {
    peak = Math.max(peak, running);
  }

  /// Notes that a request has to wait. Only then is the throughput that of the limit, so the round
  /// starts again.
  void reached(long nowNanos) {
    if (!wasReached) {
      beginRound(nowNanos);
      wasReached = true;
    }
  }

  void served(long latencyNanos) {
    served++;
    sumNanos += latencyNanos;
  }

  /// Notes that the next server has refused a request.
  void refused() {
    wasRefused = true;
  }

  /// Call it after a request was served, or refused by the next server.
  void adjust(boolean isReached, boolean isOverloaded, long nowNanos) {
    long target =
        nowNanos - raisedAtNanos < (isOverloaded ? RAISED_IN_OVERLOAD_NANOS : RAISED_NANOS)
            ? raisedTargetNanos
            : targetNanos;
    long nanos = nowNanos - roundStartNanos;
    if (nanos < 2 * target && served < 2 * limit) {
      return;
    }
    long latencyNanos = served == 0 ? 0 : sumNanos / served;
    if (!wasReached) {
      // Requests of another kind may come next, so an unused limit returns to its initial value.
      int wanted = latencyNanos > target ? INITIAL : Math.max(2 * peak, INITIAL);
      limit = Math.min(2 * limit, Math.min(wanted, Math.max(limit, INITIAL)));
      beforeDecreases = 0;
    } else if (latencyNanos <= target) {
      // A low throughput may be that of the callers.
      limit = wasRefused ? toward(target, nanos) : Math.max(limit, toward(target, nanos));
      beforeDecreases = 0;
    } else if (!hasOtherCause(latencyNanos, nowNanos)) {
      limit = toward(target, nanos);
    }
    beginRound(nowNanos);
    wasReached = isReached;
  }

  private int toward(long target, long roundNanos) {
    double wanted = Math.min((double) served * target / Math.max(1, roundNanos), 3 * limit);
    return Math.clamp((long) Math.ceil((limit + wanted) / 2), min, MAX);
  }

  /// Whether a lower limit would not help. If so, it raises the target.
  private boolean hasOtherCause(long latencyNanos, long nowNanos) {
    if (beforeDecreases == 0) {
      beforeDecreases = limit;
      latencyBeforeNanos = latencyNanos;
    }
    boolean isUseless = limit <= beforeDecreases / 4 && latencyNanos > latencyBeforeNanos / 4 * 3;
    if (latencyNanos >= targetNanos + MAX_RAISE_NANOS || (!isUseless && limit > min + 1)) {
      return false;
    }
    limit = isUseless ? beforeDecreases : limit;
    beforeDecreases = 0;
    raisedTargetNanos = Math.min(2 * latencyNanos, targetNanos + MAX_RAISE_NANOS);
    raisedAtNanos = nowNanos;
    return true;
  }

  private void beginRound(long nowNanos) {
    roundStartNanos = nowNanos;
    peak = 0;
    wasRefused = false;
    served = 0;
    sumNanos = 0;
  }
}
