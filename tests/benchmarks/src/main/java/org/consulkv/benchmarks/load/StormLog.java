package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/// Counts what happens to the calls of an [OpenLoop], for each second.
///
/// Threading: confined to one thread.
final class StormLog {
  /// Takes the place of a status if the attempt had no response in time.
  static final int TIMED_OUT = -1;

  /// Takes the place of a status if the connection failed.
  static final int BROKEN = -2;

  private static final int SAMPLE_INTERVAL = 7;
  private static final double RECOVERED_SHARE = 0.95;
  private static final double LATE_MILLIS = 100;

  private final LongSupplier clock;
  private final List<Second> seconds = new ArrayList<>();
  private final Map<Integer, Long> statuses = new TreeMap<>();
  private final Set<Long> acknowledged = new HashSet<>();
  private final Set<Long> refused = new HashSet<>();
  private final Histogram lateness = new Histogram();
  private long startNanos;
  private long patientFailures;
  private long notSent;
  private String notSentReason = "";

  static final class Second {
    /// The calls that arrived in this second, and how many of them succeeded, then or later.
    long calls;

    long succeeded;
    long succeededAtOnce;

    /// The attempts that ended in this second.
    long answered;

    long refused;
    long timedOut;
    long failed;
  }

  /// @param clock in nanoseconds
  StormLog(LongSupplier clock) {
    this.clock = clock;
  }

  /// Whether this attempt writes a key of its own, which shows afterwards if it was applied.
  static boolean isSampled(long attempt) {
    return attempt % SAMPLE_INTERVAL == 0;
  }

  /// Starts second 0, and returns its time.
  long start() {
    startNanos = clock.getAsLong();
    return startNanos;
  }

  void arrived(long dueNanos) {
    at(dueNanos).calls++;
    lateness.add(clock.getAsLong() - dueNanos);
  }

  void notSent(IOException cause) {
    notSent++;
    notSentReason = String.valueOf(cause.getMessage());
  }

  void endedPatiently(long attempt, int status) {
    patientFailures += status == 200 ? 0 : 1;
    sample(attempt, status);
  }

  /// @param failures the number of earlier attempts of the call
  void ended(long attempt, int status, long arrivalNanos, int failures) {
    Second now = at(clock.getAsLong());
    statuses.merge(status, 1L, Long::sum);
    sample(attempt, status);
    switch (status) {
      case 200 -> {
        now.answered++;
        at(arrivalNanos).succeeded++;
        at(arrivalNanos).succeededAtOnce += failures == 0 ? 1 : 0;
      }
      case 429, 503 -> now.refused++;
      case TIMED_OUT -> now.timedOut++;
      default -> now.failed++;
    }
  }

  private void sample(long attempt, int status) {
    if (isSampled(attempt) && status == 200) {
      acknowledged.add(attempt);
    } else if (isSampled(attempt) && (status == 429 || status == 503)) {
      refused.add(attempt);
    }
  }

  private Second at(long nanos) {
    int second = (int) ((nanos - startNanos) / 1_000_000_000);
    while (seconds.size() <= second) {
      seconds.add(new Second());
    }
    return seconds.get(second);
  }

  /// Adds up a count from the second `from` to the one before `to`.
  long sum(int from, int to, ToLongFunction<Second> count) {
    return seconds.stream().limit(to).skip(from).mapToLong(count).sum();
  }

  /// Returns the number of seconds after `from` from which on 95 % of the calls of every second
  /// before `to` succeeded; empty if those of the last second did not.
  OptionalInt secondsUntilRecovery(int from, int to) {
    int first = to;
    while (first > from
        && sum(first - 1, first, second -> second.succeeded)
            >= RECOVERED_SHARE * sum(first - 1, first, second -> second.calls)) {
      first--;
    }
    return first == to ? OptionalInt.empty() : OptionalInt.of(first - from);
  }

  long patientFailures() {
    return patientFailures;
  }

  String outcomes() {
    List<String> parts = new ArrayList<>();
    statuses.forEach((status, count) ->
        parts.add(
            switch (status) {
              case TIMED_OUT -> count + " timed out";
              case BROKEN -> count + " lost their connection";
              default -> count + " with status " + status;
            }));
    return String.join(", ", parts);
  }

  /// @param applied the sampled attempts whose keys exist
  String compareWith(Set<Long> applied) {
    return String.format(
        Locale.ROOT,
        "%d of %d refused writes were applied, %d of %d acknowledged writes are missing",
        refused.stream().filter(applied::contains).count(),
        refused.size(),
        acknowledged.stream().filter(attempt -> !applied.contains(attempt)).count(),
        acknowledged.size());
  }

  /// Says whether the generator offered the load that it should.
  String generator() {
    return String.format(
        Locale.ROOT,
        "%s: calls started %.0f ms late at p99, %.0f ms at most%s",
        notSent == 0 && lateness.millisAt(0.99) < LATE_MILLIS
            ? "kept its rate"
            : "**did not keep its rate**",
        lateness.millisAt(0.99),
        lateness.maxMillis(),
        notSent == 0 ? "" : "; " + notSent + " attempts were not sent (" + notSentReason + ")");
  }

  String timeline() {
    var text = new StringBuilder();
    text.append("second   calls succeeded at once | answered refused timed out  failed\n");
    for (int i = 0; i < seconds.size(); i++) {
      Second second = seconds.get(i);
      text.append(
          String.format(
              Locale.ROOT,
              "%6d %7d %9d %7d | %8d %7d %9d %7d%n",
              i,
              second.calls,
              second.succeeded,
              second.succeededAtOnce,
              second.answered,
              second.refused,
              second.timedOut,
              second.failed));
    }
    return text.toString();
  }
}
