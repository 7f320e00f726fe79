package org.consulkv.checks;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.Prober.ProberFactory;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.consulkv.testkit.time.VirtualTime;

/// Probes in virtual time with configurable durations and results.
///
/// Threading: confined to the test's thread.
final class SimulatedProbers implements ProberFactory {
  private final VirtualTime time;
  private final Queue<CheckResult> results = new ArrayDeque<>();
  private Duration duration = Duration.ZERO;
  private final List<Duration> starts = new ArrayList<>();
  private int cancelled;

  SimulatedProbers(VirtualTime time) {
    this.time = time;
  }

  /// Sets the duration of the following probes.
  void setDuration(Duration duration) {
    this.duration = duration;
  }

  /// Sets the results of the next probes; later ones are passing.
  void setResults(CheckStatus... statuses) {
    for (CheckStatus status : statuses) {
      results.add(new CheckResult(status, status.text()));
    }
  }

  /// The times at which probes were started.
  List<Duration> starts() {
    return starts;
  }

  int cancelled() {
    return cancelled;
  }

  void addResult(CheckResult result) {
    results.add(result);
  }

  @Override
  public Prober prober(CheckDefinition check, int outputLimit) {
    return new Prober() {
      @Override
      public Running start(Consumer<CheckResult> done) {
        starts.add(Duration.ofNanos(time.nanos()));
        CheckResult found = results.isEmpty() ? CheckResult.passing("passing") : results.remove();
        time.after(duration, () -> done.accept(found));
        return () -> {
          cancelled++;
          done.accept(CheckResult.critical("cancelled")); // as a killed program does
        };
      }

      @Override
      public CheckResult timedOut(Duration timeout) {
        return CheckResult.critical("timed out");
      }
    };
  }

  @Override
  public void close() {}
}
