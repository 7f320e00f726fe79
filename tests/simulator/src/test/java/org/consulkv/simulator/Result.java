package org.consulkv.simulator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.simulator.machine.Situations;
import org.consulkv.simulator.machine.Trace;

/// The outcome of one simulation.
///
/// @param options those that repeat it, besides the seed
/// @param time the virtual time at its end
/// @param failure a violation, or an exception of any process
record Result(
    long seed,
    String options,
    Swarm swarm,
    Duration time,
    Trace trace,
    Situations situations,
    Optional<Throwable> failure) {
  private static final int LAST_LINES = 40;

  /// @throws AssertionError with the [#report]
  void requirePassed() {
    if (failure.isPresent()) {
      throw new AssertionError(report(), failure.get());
    }
  }

  /// Saves the trace, and describes the failure with the command that repeats it.
  String report() {
    List<String> lines = trace.lines();
    return """
    seed %s fails: %s
    Repeat it with: tests/run simulator --seed %s%s
    It has %s.
    The trace is in %s, and ends with:
    %s\
    """
        .formatted(
            seed,
            failure.orElseThrow(),
            seed,
            options,
            swarm,
            saveTrace(),
            String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())));
  }

  /// Writes the whole trace below `target`, and returns its file.
  Path saveTrace() {
    Path directory = Path.of("target", "traces").toAbsolutePath();
    try {
      String name = seed + options.replace(" --workload ", "-") + ".txt";
      return Files.write(Files.createDirectories(directory).resolve(name), trace.lines());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to write a trace to " + directory, e);
    }
  }
}
