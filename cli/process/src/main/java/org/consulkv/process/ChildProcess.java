package org.consulkv.process;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.protocol.http.SystemClock;

/// A program that a command runs and supervises, with all processes that it starts.
///
/// They stay in this command's process group, so that they keep the terminal and its job control.
/// Those that have lost their parent are recognized by their [ProcessMark]. That requires Linux;
/// elsewhere only descendants are found. If this command is killed, a [Watchdog] stops them.
///
/// Threading: one thread at a time may terminate it or find leftovers; the other methods are
/// thread-safe.
public final class ChildProcess implements AutoCloseable {
  /// The time between SIGTERM and SIGKILL.
  public static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(20);

  /// Added to a signal's number in the exit status of a process that it ended.
  static final int SIGNALLED = 128;

  private final Process process;
  private final Watchdog watchdog;
  private final ProcessMark mark;
  private final CompletableFuture<Process> ended;

  /// Includes former descendants, which may have dropped the mark and lost their parent since.
  private final Set<ProcessHandle> known = new HashSet<>();

  private volatile boolean terminating;

  private ChildProcess(Process process, Watchdog watchdog, ProcessMark mark) {
    this.process = process;
    this.watchdog = watchdog;
    this.mark = mark;
    ended = process.onExit();
    known.add(process.toHandle());
  }

  /// @param environment the program's environment variables, to which the mark is added
  public static ChildProcess start(
      List<String> command, Map<String, String> environment, boolean passInput) throws IOException {
    return start(command, environment, passInput, GRACE, () -> {});
  }

  /// @param grace if this command is killed, in whole seconds
  /// @param lastStep runs when everything is prepared, directly before the program starts
  static ChildProcess start(
      List<String> command,
      Map<String, String> environment,
      boolean passInput,
      Duration grace,
      Runnable lastStep)
      throws IOException {
    Redirect input = passInput ? Redirect.INHERIT : Redirect.from(Path.of("/dev/null").toFile());
    return start(
        ChildProcesses.builder(command, environment).redirectInput(input), grace, lastStep);
  }

  /// @param builder has the command, its environment and its input
  public static ChildProcess start(ProcessBuilder builder) throws IOException {
    return start(builder, GRACE, () -> {});
  }

  /// Starts are serialized, so that no process inherits the mark of another program.
  private static synchronized ChildProcess start(
      ProcessBuilder builder, Duration grace, Runnable lastStep) throws IOException {
    ProcessMark mark = ProcessMark.next();
    var watchdog = new Watchdog(mark, grace);
    try {
      lastStep.run();
      Process process = mark.start(builder);
      watchdog.watch(process);
      return new ChildProcess(process, watchdog, mark);
    } catch (IOException e) {
      watchdog.dismiss();
      throw e;
    }
  }

  /// The program's input, if that is a pipe.
  public OutputStream input() {
    return process.getOutputStream();
  }

  public long pid() {
    return process.pid();
  }

  public CompletableFuture<Process> ended() {
    return ended;
  }

  /// Whether the program has ended, or is being terminated.
  public boolean isEnding() {
    return terminating || ended.isDone();
  }

  /// Sends a signal to the program alone, unless it has ended.
  public void send(Signal signal) {
    signal.sendTo(process.toHandle());
  }

  /// [Terminates][#terminate(Signal, Duration)] the program with SIGTERM.
  public void terminate(Duration grace) throws InterruptedException {
    terminate(Signal.TERM, grace);
  }

  /// Sends the signal to the program, and when that has ended, SIGTERM to its remaining processes.
  /// Kills what is left after the grace period. Returns when no process is left that could be
  /// killed.
  void terminate(Signal signal, Duration grace) throws InterruptedException {
    terminating = true;
    long killNanos = System.nanoTime() + grace.toNanos();
    running(); // before they lose their parent
    send(signal);
    process.waitFor(grace);
    running().forEach(ProcessHandle::destroy);
    Set<ProcessHandle> killed = new HashSet<>();
    // One search can miss a process that is just starting, so the last two must both find nothing.
    int emptySearches = 0;
    while (emptySearches < 2) {
      boolean found = false;
      for (ProcessHandle left : running()) {
        if (System.nanoTime() - killNanos < 0) {
          found = true;
        } else if (killed.add(left)) {
          left.destroyForcibly();
          found = true;
        }
      }
      emptySearches = found ? 0 : emptySearches + 1;
      SystemClock.INSTANCE.pause(POLL);
    }
    process.waitFor();
  }

  /// Sends SIGKILL to the program alone, as a crash would end it, and waits for its end.
  public void kill() {
    process.toHandle().destroyForcibly();
    ended.join();
  }

  /// Returns the program's processes, except zombies, which have no command line.
  private List<ProcessHandle> running() {
    ProcessHandle.allProcesses()
        .filter(other -> mark.isOn(other) || other.parent().filter(known::contains).isPresent())
        .forEach(known::add);
    process.descendants().forEach(known::add);
    return known.stream().filter(one -> one.info().commandLine().isPresent()).toList();
  }

  /// Looks for processes that the program has left behind, as one that daemonizes does.
  public boolean findLeftovers() {
    return !process.isAlive() && !running().isEmpty();
  }

  /// Returns whether the program has ended within this time.
  public boolean awaitEnd(Duration limit) throws InterruptedException {
    return process.waitFor(limit);
  }

  /// The status of the program that has ended; after a signal, 128 plus its number.
  public int exitStatus() {
    return process.exitValue();
  }

  /// Whether a signal ended the program, which then could not wait for its processes.
  public boolean wasSignalled() {
    return process.exitValue() > SIGNALLED;
  }

  /// Returns how the program failed, or an empty string if it succeeded.
  public String failure() {
    int status = process.exitValue();
    if (status == 0) {
      return "";
    }
    return switch (status - SIGNALLED) {
      case 2 -> "signal: interrupt";
      case 9 -> "signal: killed";
      case 15 -> "signal: terminated";
      default -> "exit status " + status;
    };
  }

  /// Ends the watchdog if the program has ended; otherwise the watchdog stops the program.
  @Override
  public void close() {
    if (process.isAlive()) {
      watchdog.trigger();
    } else {
      watchdog.dismiss();
    }
  }
}
