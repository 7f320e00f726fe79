package org.consulkv.cli.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.cli.client.RetryDelay;

/// A program that a command runs and supervises, with all processes that it starts.
///
/// They stay in this command's process group, so that they keep the terminal and its job control.
/// Those that have lost their parent are recognized by an environment variable that is unique to
/// this run. That requires Linux; elsewhere only descendants are found.
///
/// Threading: one thread at a time may call [#terminate]; the other methods are thread-safe.
public final class ChildProcess implements AutoCloseable {
  /// The time between SIGTERM and SIGKILL.
  public static final Duration GRACE = Duration.ofSeconds(5);

  private static final Duration POLL = Duration.ofMillis(20);
  private static final int SIGNALLED = 128;

  /// Stops the processes if this command is killed. It reads the program's id, and then waits for a
  /// second line; the input ends without one only if the command has died. `$1` is the marker, and
  /// `$2` the grace period in seconds.
  private static final String WATCHDOG =
      """
      trap '' HUP INT QUIT TERM
      read -r program || exit
      read -r closed && exit
      marked() { grep -ls "$1" /proc/[0-9]*/environ | cut -d/ -f3; }
      kill -TERM $program $(marked "$1")
      sleep "$2"
      [ -d /proc/self ] || kill -KILL $program
      while kill -KILL $(marked "$1"); do :; done
      """;

  private final Process process;
  private final Process watchdog;
  private final String marker;
  private final CompletableFuture<Process> ended;

  /// Includes former descendants, which may have dropped the marker and lost their parent since.
  private final Set<ProcessHandle> known = new HashSet<>();

  private ChildProcess(Process process, Process watchdog, String marker) {
    this.process = process;
    this.watchdog = watchdog;
    this.marker = marker;
    ended = process.onExit();
    known.add(process.toHandle());
  }

  /// @param environment the program's environment variables, to which the marker is added
  public static ChildProcess start(
      List<String> command, Map<String, String> environment, boolean passInput) throws IOException {
    Redirect input = passInput ? Redirect.INHERIT : Redirect.from(Path.of("/dev/null").toFile());
    return start(ChildProcesses.builder(command, environment).redirectInput(input));
  }

  /// @param builder has the command, its environment and its input
  public static ChildProcess start(ProcessBuilder builder) throws IOException {
    // The name is unique rather than the value, so that nested commands do not replace it.
    String name =
        "CONSUL_RUN_" + ProcessHandle.current().pid() + Long.toHexString(System.nanoTime());
    String marker = name + "=1";

    builder.environment().put(name, "1");
    Process watchdog =
        ChildProcesses.builder(
                List.of(
                    "/bin/sh", "-c", WATCHDOG, "consul-watchdog", marker, "" + GRACE.toSeconds()))
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start();
    try {
      ChildProcess child =
          new ChildProcess(ChildProcesses.startAttached(builder), watchdog, marker);
      child.writeToWatchdog(Long.toString(child.pid()));
      return child;
    } catch (IOException e) {
      watchdog.destroyForcibly();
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

  /// Terminates the program and then its remaining processes, and kills what is left after the
  /// grace period. Returns when no process is left that could be killed.
  public void terminate(Duration grace) throws InterruptedException {
    long killNanos = System.nanoTime() + grace.toNanos();
    running(); // before they lose their parent
    process.toHandle().destroy();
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
      RetryDelay.REAL.pause(POLL);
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
        .filter(other -> hasMarker(other) || other.parent().filter(known::contains).isPresent())
        .forEach(known::add);
    process.descendants().forEach(known::add);
    return known.stream().filter(one -> one.info().commandLine().isPresent()).toList();
  }

  private boolean hasMarker(ProcessHandle other) {
    try {
      byte[] environment = Files.readAllBytes(Path.of("/proc/" + other.pid() + "/environ"));
      return new String(environment, ISO_8859_1).contains(marker);
    } catch (IOException _) {
      return false; // it has ended or belongs to another user, or this is not Linux
    }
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
    if (!process.isAlive()) {
      writeToWatchdog("closed");
    }
    watchdog.destroy(); // closes its input; it ignores the signal
  }

  private void writeToWatchdog(String line) {
    try {
      OutputStream input = watchdog.getOutputStream();
      input.write((line + "\n").getBytes(ISO_8859_1));
      input.flush();
    } catch (IOException _) {
      // The watchdog was killed. This command still stops the program itself.
    }
  }
}
