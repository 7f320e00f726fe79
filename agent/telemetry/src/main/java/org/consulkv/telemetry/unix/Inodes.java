package org.consulkv.telemetry.unix;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.consulkv.base.process.CLibrary;

/// The inodes of a file system. Both numbers are 0 if it has no limit.
public record Inodes(long total, long free) {
  private static final MethodHandle STATVFS =
      CLibrary.function("statvfs", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS));

  // Positions in the structure of statvfs(3) on 64-bit Linux, which has fewer than 32 words.
  private static final int WORDS = 32;
  private static final int F_FILES = 5;
  private static final int F_FFREE = 6;

  /// Asks the file system that contains the path. May block.
  public static Inodes of(Path path) throws IOException {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment result = memory.allocate(JAVA_LONG, WORDS);
      if (CLibrary.call(STATVFS, memory.allocateFrom(path.toString()), result) != 0) {
        throw new IOException("cannot count the inodes of " + path);
      }
      return new Inodes(
          result.getAtIndex(JAVA_LONG, F_FILES), result.getAtIndex(JAVA_LONG, F_FFREE));
    }
  }
}
