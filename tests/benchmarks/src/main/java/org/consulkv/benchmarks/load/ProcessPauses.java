package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;

/// Stops and continues processes with SIGSTOP and SIGCONT, each at its own random times.
///
/// @param longestPause each pause is uniformly distributed up to this
/// @param longestRun the same for the time between two pauses
record ProcessPauses(Duration longestPause, Duration longestRun) {
  private record Signal(long atNanos, String name, long pid) {}

  /// Blocks for the duration. All processes run afterwards.
  void apply(List<ServerProcess> processes, Duration duration, RandomGenerator random)
      throws IOException {
    List<Signal> signals = new ArrayList<>();
    long endNanos = duration.toNanos();
    for (ServerProcess process : processes) {
      long nanos = random.nextLong(longestRun.toNanos());
      while (nanos < endNanos) {
        signals.add(new Signal(nanos, "STOP", process.pid()));
        nanos = Math.min(endNanos, nanos + random.nextLong(longestPause.toNanos()));
        signals.add(new Signal(nanos, "CONT", process.pid()));
        nanos += random.nextLong(longestRun.toNanos());
      }
    }
    signals.sort(Comparator.comparingLong(Signal::atNanos));
    send(signals);
  }

  /// Java cannot send these signals. One shell sends all, because a process for each is too slow.
  private static void send(List<Signal> signals) throws IOException {
    Process shell = new ProcessBuilder("sh").redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (Writer commands = shell.outputWriter(UTF_8)) {
      long startNanos = System.nanoTime();
      for (Signal signal : signals) {
        while (System.nanoTime() - startNanos < signal.atNanos()) {
          LockSupport.parkNanos(signal.atNanos() - (System.nanoTime() - startNanos));
        }
        commands.write("kill -" + signal.name() + " " + signal.pid() + "\n");
        commands.flush();
      }
    }
    if (shell.onExit().join().exitValue() != 0) {
      throw new IOException("cannot send a signal to an agent");
    }
  }
}
