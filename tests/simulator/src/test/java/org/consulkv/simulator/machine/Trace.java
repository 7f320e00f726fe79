package org.consulkv.simulator.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// The events of one simulation, as lines for people. The same seed gives the same lines.
///
/// Threading: confined to the simulation's thread.
public final class Trace {
  private final Scheduler scheduler;
  private final List<Line> lines = new ArrayList<>();

  private record Line(long atNanos, String source, String text, boolean isNote) {
    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%11.6f %-12s %s%s", atNanos / 1e9, source, isNote ? "# " : "", text);
    }
  }

  Trace(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// @param source the process or the part of the simulator that acts
  public void add(String source, String text) {
    lines.add(new Line(scheduler.nowNanos(), source, text, false));
  }

  /// Adds a line that may differ between two runs of a seed, such as one of an agent's log.
  public void note(String source, String text) {
    lines.add(new Line(scheduler.nowNanos(), source, text, true));
  }

  /// All lines. Notes start with `#`.
  public List<String> lines() {
    return lines.stream().map(Line::toString).toList();
  }

  /// The lines without the notes.
  public List<String> events() {
    return lines.stream().filter(line -> !line.isNote()).map(Line::toString).toList();
  }
}
