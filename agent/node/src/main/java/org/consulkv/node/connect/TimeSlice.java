package org.consulkv.node.connect;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Requests a long time slice for the calling platform thread. Since Linux 6.12, a thread that
/// wakes up can preempt one with a longer slice. Older kernels ignore the request.
///
/// @see "sched_setattr(2)"
final class TimeSlice {
  /// The longest that Linux permits.
  static final Duration LONG = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger("agent.connect");

  /// The C library has functions for these system calls only since glibc 2.41.
  private static final Map<String, SystemCalls> BY_ARCHITECTURE =
      Map.of("amd64", new SystemCalls(315, 314), "aarch64", new SystemCalls(275, 274));

  // The first version of struct sched_attr.
  private static final long SIZE = 48;
  private static final long POLICY_OFFSET = 4;
  private static final long FLAGS_OFFSET = 8;
  private static final long RUNTIME_OFFSET = 24;

  private static final int SCHED_OTHER = 0;
  private static final long SCHED_FLAG_RESET_ON_FORK = 1;
  private static final long THIS_THREAD = 0;

  private record SystemCalls(long getAttributes, long setAttributes) {}

  private TimeSlice() {}

  /// Does nothing on other systems, without native access, about which the JVM would warn, and
  /// under a filter for system calls.
  static void lengthen() {
    SystemCalls calls = BY_ARCHITECTURE.get(System.getProperty("os.arch"));
    if (calls == null
        || !"Linux".equals(System.getProperty("os.name"))
        || !TimeSlice.class.getModule().isNativeAccessEnabled()) {
      return;
    }
    try {
      if (mayBeFiltered() || !request(calls)) {
        LOG.debug("Certificates are renewed with the default time slice");
      }
    } catch (Throwable e) { // declared by method handles
      LOG.atWarn().setCause(e).log("Failed to set the time slice for renewing certificates");
    }
  }

  /// A seccomp filter, such as systemd's `SystemCallFilter`, may kill the process for this call.
  static boolean mayBeFiltered() throws IOException {
    Path status = Path.of("/proc/thread-self/status");
    return !Files.exists(status) || !Files.readAllLines(status, ISO_8859_1).contains("Seccomp:\t0");
  }

  /// Keeps the nice value, and any other policy that the operator has chosen.
  @SuppressWarnings("restricted") // Java cannot set scheduling attributes
  private static boolean request(SystemCalls calls) throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle syscall =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(SIZE, Long.BYTES);
      if ((long) syscall.invokeExact(calls.getAttributes(), THIS_THREAD, attributes, SIZE, 0L) != 0
          || attributes.get(JAVA_INT, POLICY_OFFSET) != SCHED_OTHER) {
        return false;
      }
      // This thread may start others, such as carriers of virtual threads.
      attributes.set(JAVA_LONG, FLAGS_OFFSET, SCHED_FLAG_RESET_ON_FORK);
      attributes.set(JAVA_LONG, RUNTIME_OFFSET, LONG.toNanos());
      return (long) syscall.invokeExact(calls.setAttributes(), THIS_THREAD, attributes, 0L, 0L)
          == 0;
    }
  }
}
