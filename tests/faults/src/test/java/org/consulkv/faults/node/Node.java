package org.consulkv.faults.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.consulkv.testkit.machine.Await;
import org.jspecify.annotations.Nullable;

/// An agent process with its data directory and log. It can be killed and started again with the
/// same data.
///
/// Threading: thread-safe. One thread starts and stops the process; any thread may wait for it.
public final class Node implements Endpoint, AutoCloseable {
  private static final int LOG_LINES_SHOWN = 40;

  private final Client client =
      new Client(() -> "http://" + httpAddress(), () -> settings().token());
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private @Nullable Process process;
  private boolean ready;
  private boolean closed;
  private volatile NodeSettings settings;
  private volatile @Nullable FaultyClock clock;

  public Node(NodeSettings settings) {
    this.settings = settings;
  }

  public NodeSettings settings() {
    return settings;
  }

  /// Changes the settings for the next start; the process must not be running.
  public void change(NodeSettings other) {
    settings = other;
  }

  /// Makes [#clock] control the processes that start from now on.
  public Node withFaultyClock() {
    clock = new FaultyClock();
    return this;
  }

  public FaultyClock clock() {
    return Objects.requireNonNull(clock, "the node has the clock of the machine");
  }

  /// `host:port` of its HTTP API.
  public String httpAddress() {
    return settings.host().address() + ":" + settings.ports().http();
  }

  @Override
  public Client client() {
    return client;
  }

  @Override
  public boolean hasAdditions() {
    return !settings.distribution().isConsul();
  }

  /// A command of `consul` that uses this node, to be started by the caller.
  public ProcessBuilder command(String... arguments) {
    List<String> command = new ArrayList<>(settings.host().prefix());
    command.add(Distribution.current().program().toString());
    command.addAll(List.of(arguments));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_HTTP_ADDR", httpAddress());
    builder.environment().put("CONSUL_HTTP_TOKEN", settings.token());
    return builder;
  }

  /// Starts the process and waits until it serves requests.
  public Node start() {
    launch();
    awaitServing();
    return this;
  }

  /// Starts the process without waiting.
  public void launch() {
    launchWith();
  }

  /// Starts the process with additional flags, without waiting.
  public void launchWith(String... flags) {
    List<String> command = new ArrayList<>(settings.host().prefix());
    command.add(settings.distribution().program().toString());
    command.addAll(settings.arguments());
    command.addAll(List.of(flags));
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(settings.log().toFile()));
    builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
    builder.environment().put("CONSUL_JAVA_OPTS", javaOptions());
    builder.environment().putAll(settings.distribution().environment());
    Optional.ofNullable(clock).ifPresent(faulty -> faulty.addTo(builder.environment()));
    lock.lock();
    try {
      if (process != null && process.isAlive()) {
        throw new IllegalStateException(settings.name() + " is already running");
      }
      process = builder.start();
      OrphanProcesses.killAtExit(process);
    } catch (IOException e) {
      throw new UncheckedIOException("starting " + command, e);
    } finally {
      lock.unlock();
    }
  }

  /// Waits until the node reports a leader and answers a read with default consistency.
  ///
  /// @throws AssertionError if the process ends or does not serve in time
  public void awaitServing() {
    Await.until(
        TimeLimits.HANG,
        () -> {
          if (!running().isAlive()) {
            throw new AssertionError(
                settings.name() + " ended with status " + running().exitValue() + tail());
          }
          return serves();
        },
        () -> settings.name() + " serves" + tail());
    setReady(true);
  }

  /// Waits until the catalog has the node's `serfHealth` check, which sessions use by default.
  public void awaitRegistered() {
    Await.until(
        TimeLimits.HANG,
        () ->
            client.get("/v1/health/node/" + settings.name()) instanceof Answer.Reply reply
                && reply.body().contains("serfHealth"),
        () -> settings.name() + " is in the catalog" + tail());
  }

  /// Waits until the launched process serves requests or ends.
  ///
  /// @return false if it has ended
  public boolean servesOrEnds() {
    Process launched = running();
    Await.until(
        TimeLimits.HANG,
        () -> !launched.isAlive() || serves(),
        () -> settings.name() + " serves or ends" + tail());
    setReady(launched.isAlive());
    return launched.isAlive();
  }

  /// Most processes end before the optimizing compiler pays off, so only the long form uses it.
  private String javaOptions() {
    boolean longForm = "long".equals(System.getProperty("faults"));
    boolean optimize = Boolean.parseBoolean(System.getProperty("faults.optimize", "" + longForm));
    return (optimize ? "" : "-XX:TieredStopAtLevel=1 -XX:-AOTReplayTraining ")
        + "-Dio.netty.leakDetection.level=simple "
        + settings.javaOptions();
  }

  private boolean serves() {
    return client.get("/v1/status/leader") instanceof Answer.Reply leader
        && leader.status() == 200
        && leader.body().length() > 4
        && client.get("/v1/kv/none") instanceof Answer.Reply read
        && (read.status() == 200 || read.status() == 404);
  }

  /// Kills the process with SIGKILL.
  public void kill() {
    setReady(false);
    Process victim = running();
    victim.destroyForcibly(); // SIGKILL
    exitStatus(victim);
  }

  /// Suspends the process with SIGSTOP: its connections stay open but nothing is answered.
  public void pause() {
    signal("STOP");
  }

  /// Resumes the process after [#pause].
  public void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      String pid = Long.toString(pid());
      exitStatus(new ProcessBuilder("kill", "-" + name, pid).inheritIO().start());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Stops the process with SIGTERM.
  ///
  /// @return its exit status
  public int terminate() {
    setReady(false);
    Process ending = running();
    ending.destroy(); // SIGTERM
    return exitStatus(ending);
  }

  /// Stops the process with the signal that the systemd unit sends for a restart.
  ///
  /// @return its exit status
  public int stopForRestart() {
    signal("16");
    return awaitExit();
  }

  /// Waits until the process ends without a signal.
  ///
  /// @return its exit status
  public int awaitExit() {
    int status = exitStatus(running());
    setReady(false);
    return status;
  }

  @Override
  public boolean awaitUp() {
    lock.lock();
    try {
      long left = TimeLimits.HANG.toNanos() * 2;
      while (!ready && !closed && left > 0) {
        left = changed.awaitNanos(left);
      }
      return ready;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      lock.unlock();
    }
  }

  public boolean isRunning() {
    return running().isAlive();
  }

  public long pid() {
    return running().pid();
  }

  /// The whole log of all starts.
  public String log() {
    try {
      return Files.exists(settings.log()) ? Files.readString(settings.log()) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The last lines of the log, for failure messages.
  public String tail() {
    List<String> lines = log().lines().toList();
    return "; the end of its log:\n"
        + String.join(
            "\n", lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size()));
  }

  /// The files whose path relative to the data directory matches, sorted by name.
  public List<Path> files(String regex) {
    return DirectoryTree.files(settings.dataDir()).stream()
        .filter(file -> settings.dataDir().relativize(file).toString().matches(regex))
        .sorted()
        .toList();
  }

  /// Kills the process if it is running.
  @Override
  public void close() {
    Optional<Process> last;
    lock.lock();
    try {
      closed = true;
      ready = false;
      changed.signalAll();
      last = Optional.ofNullable(process);
    } finally {
      lock.unlock();
    }
    last.ifPresent(running -> {
      running.destroyForcibly();
      exitStatus(running);
    });
    client.close();
  }

  private Process running() {
    lock.lock();
    try {
      if (process == null) {
        throw new IllegalStateException(settings.name() + " was not started");
      }
      return process;
    } finally {
      lock.unlock();
    }
  }

  private int exitStatus(Process ending) {
    try {
      if (!ending.waitFor(TimeLimits.HANG.toNanos(), TimeUnit.NANOSECONDS)) {
        throw new AssertionError(settings.name() + " does not end" + tail());
      }
      return ending.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted", e);
    }
  }

  private void setReady(boolean value) {
    lock.lock();
    try {
      ready = value;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
