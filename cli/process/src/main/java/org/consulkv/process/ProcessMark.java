package org.consulkv.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.consulkv.base.process.CLibrary;
import org.consulkv.base.process.ChildProcesses;

/// A number that all processes of one run of a program inherit, and that Linux shows in `/proc`. It
/// identifies them after they have left their parent, process group and session. Unlike a control
/// group, it needs no privilege.
///
/// The number is in two places, because a process can lose either:
///
/// - The soft limit on file locks, which Linux does not enforce. It survives a new environment,
///   also that of programs such as nginx, which overwrite theirs with a title for `ps`.
/// - The name of an environment variable. It survives a reset of limits, as by `su` or by a nested
///   command with a mark of its own.
record ProcessMark(long number) {
  private static final int RLIMIT_LOCKS = 10;
  private static final long LOWEST = 1_000_000_000_000_000_000L;
  private static final long PER_PROCESS = 100_000_000_000L;

  /// Returns a new mark. All have 19 digits, so none is part of another.
  static ProcessMark next() {
    return new ProcessMark(
        LOWEST
            + ProcessHandle.current().pid() * PER_PROCESS
            + Math.floorMod(System.nanoTime(), PER_PROCESS));
  }

  /// Starts a program with this mark. A program can only inherit its limits, so this process has
  /// the mark meanwhile, and must start nothing else. A lower hard limit leaves only the variable.
  Process start(ProcessBuilder builder) throws IOException {
    builder.environment().put("CONSUL_RUN_" + number, "1");
    if (!Signal.LINUX) {
      return ChildProcesses.startAttached(builder);
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment own = limits(arena);
      if (CLibrary.call("getrlimit", RLIMIT_LOCKS, own) != 0) {
        return ChildProcesses.startAttached(builder);
      }
      MemorySegment marked = limits(arena).copyFrom(own);
      // Unlike the segment's own accessors, a buffer needs no generated code.
      marked.asByteBuffer().order(ByteOrder.nativeOrder()).putLong(0, number);
      CLibrary.call("setrlimit", RLIMIT_LOCKS, marked);
      try {
        return ChildProcesses.startAttached(builder);
      } finally {
        CLibrary.call("setrlimit", RLIMIT_LOCKS, own);
      }
    }
  }

  /// Allocates a `struct rlimit`: the soft limit, then the hard one.
  private static MemorySegment limits(Arena arena) {
    return arena.allocate(2L * Long.BYTES, Long.BYTES);
  }

  boolean isOn(ProcessHandle process) {
    return isIn(process, "limits") || isIn(process, "environ");
  }

  private boolean isIn(ProcessHandle process, String file) {
    try {
      byte[] content = Files.readAllBytes(Path.of("/proc/" + process.pid() + "/" + file));
      return new String(content, ISO_8859_1).contains(Long.toString(number));
    } catch (IOException _) {
      return false; // it has ended or belongs to another user, or this is not Linux
    }
  }
}
