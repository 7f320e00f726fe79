package org.consulkv.base.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.base.process.CLibrary.call;

import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.text.RawText;

/// A program that `posix_spawn` of Linux has started. [ProcessBuilder] closes all descriptors above
/// 2, and passes only text as arguments; this passes the given descriptors, and [any
/// bytes][RawText]. The program writes to the outputs of this process.
///
/// Threading: thread-safe; a thread of its own waits for the program.
final class NativeProcess extends Process {
  /// More than any of the opaque structures of `spawn.h` needs.
  private static final int STRUCTURE_BYTES = 1024;

  private static final int POSIX_SPAWN_SETSIGMASK = 8;
  private static final int ENOENT = 2;
  private static final int EACCES = 13;
  private static final int SIGNALLED = 128;

  /// Descriptors below this are closed even if they are not open yet, because another thread may
  /// open a connection just before the program starts.
  private static final int LOW_DESCRIPTORS = 64;

  private final ProcessHandle handle;
  private final OutputStream input;
  private final CompletableFuture<Integer> status = new CompletableFuture<>();

  private NativeProcess(int pid, OutputStream input) {
    this.handle = ProcessHandle.of(pid).orElseThrow();
    this.input = input;
  }

  /// @param builder provides the command, the environment and the input
  /// @param inherited the descriptors that stay open in the program
  static Process start(ProcessBuilder builder, List<Integer> inherited) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment arguments = array(arena, builder.command());
      MemorySegment variables = array(arena, variables(builder));
      MemorySegment attributes = structure(arena);
      call("posix_spawnattr_init", attributes);
      call("posix_spawnattr_setsigmask", attributes, structure(arena)); // Java blocks SIGQUIT
      call("posix_spawnattr_setflags", attributes, POSIX_SPAWN_SETSIGMASK);
      MemorySegment actions = structure(arena);
      call("posix_spawn_file_actions_init", actions);
      MemorySegment pipe = arena.allocateFrom(JAVA_INT, -1, -1);
      try {
        OutputStream input = redirect(builder.redirectInput(), actions, pipe, arena);
        IntStream.concat(IntStream.range(0, LOW_DESCRIPTORS), openDescriptors())
            .filter(number -> number > 2 && !inherited.contains(number))
            .forEach(number -> call("posix_spawn_file_actions_addclose", actions, number));
        MemorySegment pid = arena.allocate(JAVA_INT);
        MemorySegment program = arguments.get(ADDRESS, 0);
        int error = call("posix_spawnp", pid, program, actions, attributes, arguments, variables);
        if (error != 0) {
          input.close();
          throw failure(builder.command().getFirst(), error);
        }
        var process = new NativeProcess(pid.get(JAVA_INT, 0), input);
        Thread.ofPlatform().name("process reaper").daemon().start(process::reap);
        return process;
      } finally {
        Arrays.stream(pipe.toArray(JAVA_INT)).forEach(end -> call("close", end));
        call("posix_spawn_file_actions_destroy", actions);
      }
    }
  }

  /// Returns the stream to the program's input.
  private static OutputStream redirect(
      Redirect input, MemorySegment actions, MemorySegment pipe, Arena arena) throws IOException {
    if (input.equals(Redirect.PIPE)) {
      if (call("pipe", pipe) != 0) {
        throw new IOException("cannot create a pipe: too many open files");
      }
      call("posix_spawn_file_actions_adddup2", actions, pipe.getAtIndex(JAVA_INT, 0), 0);
      return new FileOutputStream("/proc/self/fd/" + pipe.getAtIndex(JAVA_INT, 1));
    }
    if (input.file() != null) {
      MemorySegment path = arena.allocateFrom(input.file().getPath());
      call("posix_spawn_file_actions_addopen", actions, 0, path, 0, 0);
    }
    return OutputStream.nullOutputStream();
  }

  private static IntStream openDescriptors() {
    return Stream.of(Objects.requireNonNull(new File("/proc/self/fd").list()))
        .mapToInt(Integer::parseInt);
  }

  /// The builder shows inherited variables only as Java has decoded them, so their bytes come from
  /// this process.
  private static List<String> variables(ProcessBuilder builder) throws IOException {
    Map<String, String> exact = new HashMap<>();
    for (String own : RawText.decodeAll(Files.readAllBytes(Path.of("/proc/self/environ")))) {
      exact.put(new String(RawText.encode(own), UTF_8), own);
    }
    return builder.environment().entrySet().stream()
        .map(variable -> variable.getKey() + "=" + variable.getValue())
        .map(variable -> exact.getOrDefault(variable, variable))
        .toList();
  }

  private static MemorySegment structure(Arena arena) {
    return arena.allocate(STRUCTURE_BYTES, ADDRESS.byteAlignment());
  }

  private static MemorySegment array(Arena arena, List<String> texts) {
    MemorySegment array = arena.allocate(ADDRESS, texts.size() + 1L);
    for (int i = 0; i < texts.size(); i++) {
      array.setAtIndex(
          ADDRESS, i, arena.allocateFrom(JAVA_BYTE, RawText.encode(texts.get(i) + "\0")));
    }
    return array;
  }

  private static IOException failure(String program, int error) {
    String reason =
        switch (error) {
          case ENOENT -> "No such file or directory";
          case EACCES -> "Permission denied";
          case 8 -> "exec format error";
          default -> "errno " + error;
        };
    return new IOException("Cannot run program \"" + program + "\": " + reason);
  }

  private void reap() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment result = arena.allocate(JAVA_INT);
      while (call("waitpid", (int) handle.pid(), result, 0) < 0 && handle.isAlive()) {
        // A signal has interrupted the call.
      }
      int signal = result.get(JAVA_INT, 0) & 0x7f;
      status.complete(signal == 0 ? (result.get(JAVA_INT, 0) >> 8) & 0xff : SIGNALLED + signal);
    }
  }

  @Override
  public OutputStream getOutputStream() {
    return input;
  }

  @Override
  public InputStream getInputStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public int waitFor() {
    return status.join();
  }

  @Override
  public int exitValue() {
    if (!status.isDone()) {
      throw new IllegalThreadStateException("the program is running");
    }
    return status.join();
  }

  @Override
  public CompletableFuture<Process> onExit() {
    return status.thenApply(_ -> this);
  }

  @Override
  public ProcessHandle toHandle() {
    return handle;
  }

  @Override
  public void destroy() {
    handle.destroy();
  }
}
