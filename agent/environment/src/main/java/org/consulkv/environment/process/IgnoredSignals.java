package org.consulkv.environment.process;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.environment.AgentException;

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
    List<Integer> ignored = numbers.stream().filter(number -> isIgnored(mask(), number)).toList();
    if (!ignored.isEmpty()) {
      restoreDefault(ignored);
    }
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

  @SuppressWarnings("restricted") // signal(2) of the C library; there is no other way
  private static void restoreDefault(List<Integer> numbers) {
    Linker linker = Linker.nativeLinker();
    MethodHandle signal =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("signal"),
            FunctionDescriptor.of(ValueLayout.ADDRESS, ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
    try {
      for (int number : numbers) {
        MemorySegment _ = (MemorySegment) signal.invokeExact(number, MemorySegment.NULL);
      }
    } catch (Throwable e) {
      throw new AgentException("cannot restore ignored signals: " + e, e);
    }
  }
}
