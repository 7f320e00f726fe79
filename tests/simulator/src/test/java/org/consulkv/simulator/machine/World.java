package org.consulkv.simulator.machine;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The parts that everything in one simulation shares.
///
/// Threading: confined to the simulation's thread.
public final class World {
  private final Scheduler scheduler = new Scheduler();
  private final Trace trace = new Trace(scheduler);
  private final Situations situations = new Situations();
  private final SimulationRandom random;
  private final Network network;

  /// The name of the process whose event runs, or ran last.
  String currentProcess = "";

  public World(long seed) {
    random = new SimulationRandom(seed);
    network = new Network(this, random.fork());
  }

  public Scheduler scheduler() {
    return scheduler;
  }

  public Network network() {
    return network;
  }

  public Trace trace() {
    return trace;
  }

  public Situations situations() {
    return situations;
  }

  public SimulationRandom random() {
    return random;
  }

  /// The true time, on which all judges agree. Each process has a clock of its own.
  public long nowNanos() {
    return scheduler.nowNanos();
  }

  /// Counts a rare situation, which must be [expected][Situations#expect].
  public void reached(Enum<?> situation) {
    situations.reached(situation);
    trace.add(currentProcess, "reached " + situation);
  }

  /// Adds a [note][Trace#note] of the process that runs.
  public void note(String text) {
    trace.note(currentProcess, text);
  }

  /// Fails the simulation unless the condition holds. It ends after the current event.
  @FormatMethod
  public void check(boolean holds, @FormatString String violation, @Nullable Object... values) {
    if (!holds) {
      scheduler.fail(new AssertionError(String.format(Locale.ROOT, violation, values)));
    }
  }
}
