package org.consulkv.checks.probe.command;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consulkv.base.file.FileThreads;
import org.consulkv.base.process.CLibrary;
import org.consulkv.base.process.ChildProcesses;

/// A program and all processes that it starts, which can be killed together. If the system has
/// `setsid`, the program becomes the leader of a process group; otherwise its descendants are
/// killed one by one.
///
/// Threading: thread-safe.
public final class ProcessGroup {
  private static final int SIGKILL = 9;
  private static final Optional<Path> SETSID =
      Stream.of("/usr/bin/setsid", "/bin/setsid")
          .map(Path::of)
          .filter(Files::isExecutable)
          .findFirst();

  /// The programs whose files are being looked for.
  private static final Set<String> SEARCHED = new HashSet<>();

  private final Process leader;

  private ProcessGroup(Process leader) {
    this.leader = leader;
  }

  /// Starts the program without input, and with both outputs combined. It inherits this process's
  /// environment and working directory.
  ///
  /// @throws IOException if the program does not exist or cannot be started
  static ProcessGroup start(List<String> args) throws IOException {
    return start(
        args,
        builder -> builder.redirectErrorStream(true).redirectInput(Path.of("/dev/null").toFile()));
  }

  /// Starts the program with the input, outputs and environment that `prepare` sets.
  public static ProcessGroup start(List<String> args, Consumer<ProcessBuilder> prepare)
      throws IOException {
    findProgram(args.getFirst());
    List<String> command = new ArrayList<>();
    SETSID.ifPresent(setsid -> command.add(setsid.toString()));
    command.addAll(args);
    ProcessBuilder builder = ChildProcesses.builder(command);
    prepare.accept(builder);
    return new ProcessGroup(ChildProcesses.start(builder));
  }

  /// The program itself, for its output and exit code.
  public Process leader() {
    return leader;
  }

  /// Kills all processes. Does nothing if they have ended.
  public void kill() {
    if (SETSID.isEmpty()) {
      leader.descendants().forEach(ProcessHandle::destroyForcibly);
    } else {
      // Needed even if the leader has ended: remaining processes keep the group and its number.
      CLibrary.call("kill", (int) -leader.pid(), SIGKILL); // Java does not support process groups
    }
    leader.destroyForcibly(); // it may not have created its group yet
  }

  /// Looks for each program once at a time. If its file system hangs, it then occupies one thread,
  /// however often its check is repeated.
  private static void findProgram(String program) throws IOException {
    synchronized (SEARCHED) {
      try {
        while (!SEARCHED.add(program)) {
          SEARCHED.wait();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw (IOException) new InterruptedIOException("interrupted").initCause(e);
      }
    }
    try {
      FileThreads.run(() -> requireProgram(program));
    } finally {
      synchronized (SEARCHED) {
        SEARCHED.remove(program);
        SEARCHED.notifyAll();
      }
    }
  }

  private static void requireProgram(String program) throws IOException {
    if (program.contains("/")) {
      if (!Files.exists(Path.of(program))) {
        throw new IOException("fork/exec " + program + ": no such file or directory");
      } else if (!Files.isExecutable(Path.of(program))) {
        throw new IOException("fork/exec " + program + ": permission denied");
      }
      return;
    }
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
    for (String directory : path.split(":", -1)) {
      if (Files.isExecutable(Path.of(directory.isEmpty() ? "." : directory, program))) {
        return;
      }
    }
    throw new IOException("exec: \"" + program + "\": executable file not found in $PATH");
  }
}
