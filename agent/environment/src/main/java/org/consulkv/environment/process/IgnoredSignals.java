package org.consulkv.environment.process;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.base.process.CLibrary;

/// Restores signals that this process inherited as ignored. A shell without job control starts
/// background processes with SIGINT ignored, and the virtual machine then refuses to handle it. An
/// agent must handle it nevertheless.
///
/// Native code is called only if there is such a signal, because loading it takes tens of
/// milliseconds.
final class IgnoredSignals {
  private IgnoredSignals() {}

  /// Restores the default action of ignored signals.
  ///
  /// @param numbers the operating system's signal numbers
  static void restore(List<Integer> numbers) {
    numbers.stream()
        .filter(IgnoredSignals::isIgnored)
        .forEach(number -> CLibrary.call("signal", number, MemorySegment.NULL));
  }

  /// Whether this process ignores a signal.
  static boolean isIgnored(int number) {
    return isIgnored(mask(), number);
  }

  static boolean isIgnored(long mask, int number) {
    return (mask >>> (number - 1) & 1) == 1;
  }

  private static long mask() {
    try {
      return Files.readAllLines(Path.of("/proc/self/status")).stream()
          .filter(line -> line.startsWith("SigIgn:"))
          .map(line -> Long.parseUnsignedLong(line.substring("SigIgn:".length()).strip(), 16))
          .findFirst()
          .orElse(0L);
    } catch (IOException _) {
      return 0; // not Linux
    }
  }
}
