package org.consulkv.environment.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.FileInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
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
    try (var status = new FileInputStream("/proc/self/status")) {
      return new String(status.readAllBytes(), ISO_8859_1)
          .lines()
          .filter(line -> line.startsWith("SigIgn:"))
          .map(line -> Long.parseUnsignedLong(line.substring("SigIgn:".length()).strip(), 16))
          .findFirst()
          .orElse(0L);
    } catch (IOException _) {
      return 0; // not Linux
    }
  }
}
