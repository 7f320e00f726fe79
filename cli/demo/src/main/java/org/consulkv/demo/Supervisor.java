package org.consulkv.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.FileTrees;
import org.consulkv.demo.Topology.Node;
import org.consulkv.demo.Topology.Role;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;

/// Owns the processes of the demo, and the temporary directory with their data and logs.
///
/// Threading: thread-safe. [#start] and [#close] exclude each other, so no process starts after the
/// others were killed.
public final class Supervisor implements AutoCloseable {
  /// Only catches a hang: seven JVMs without start-up caches are slow on a busy machine.
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private static final int LOG_LINES = 10;

  private final ClientClock clock;
  private final Path launcher;
  private final Map<String, String> environment;
  private final Path directory;
  private final List<Node> nodes;

  @SuppressWarnings("CollidingKeys") // the nodes of the demo are fixed
  private final Map<Node, ChildProcess> processes = new ConcurrentHashMap<>();

  private volatile boolean closed;

  public Supervisor(
      Topology topology, Path launcher, Map<String, String> environment, ClientClock clock)
      throws IOException {
    this.clock = clock;
    this.launcher = launcher.toAbsolutePath();
    this.environment = new HashMap<>(environment);
    // The address, token and certificates of the user's own cluster must not reach the demo.
    this.environment.keySet().removeIf(name -> name.matches("CONSUL_(?!JAVA_OPTS|SAVED_).*"));
    this.environment.put("CONSUL_BUILD", "0");
    directory = Files.createTempDirectory("consul-demo-");
    nodes = topology.nodes(directory);
  }

  public Path directory() {
    return directory;
  }

  List<Node> nodes() {
    return nodes;
  }

  List<Node> nodes(Role role) {
    return nodes.stream().filter(node -> node.role() == role).toList();
  }

  boolean isRunning(Node node) {
    ChildProcess process = processes.get(node);
    return process != null && !process.ended().isDone();
  }

  synchronized void start(Node node) {
    requireOpen();
    List<String> command =
        new ArrayList<>(List.of("/bin/sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", "" + log(node)));
    command.add(launcher.toString());
    command.addAll(node.arguments());
    try {
      processes.put(node, ChildProcess.start(command, environment, false));
    } catch (IOException e) {
      throw new CommandError("Error starting " + node.name() + ": " + e.getMessage());
    }
  }

  /// Stops a process with SIGTERM, if it was started, and waits until it has exited.
  void stop(Node node) throws InterruptedException {
    try (ChildProcess process = processes.get(node)) {
      if (process != null) {
        process.terminate(ChildProcess.GRACE.multipliedBy(3));
      }
    }
  }

  /// Stops a process with SIGKILL, if it was started, and waits until it has exited.
  void kill(Node node) {
    try (ChildProcess process = processes.get(node)) {
      if (process != null) {
        process.kill();
      }
    }
  }

  /// Waits until a condition holds. One that fails with a [ClientError] does not hold yet.
  ///
  /// @param needed processes whose exit ends the wait
  /// @throws CommandError after such an exit, with the end of the log; or after the time limit
  void await(String what, List<Node> needed, BooleanSupplier condition)
      throws InterruptedException {
    long startNanos = clock.nanos();
    String reason = "";
    while (clock.nanos() - startNanos < LIMIT.toNanos()) {
      try {
        if (condition.getAsBoolean()) {
          return;
        }
      } catch (ClientError e) {
        reason = ": " + e.text();
      }
      requireOpen();
      for (Node node : needed) {
        if (!isRunning(node)) {
          throw new CommandError("Error: " + node.name() + " has exited:\n" + endOfLog(node));
        }
      }
      clock.pause(Traffic.PAUSE);
    }
    throw new CommandError(
        "Error: timed out after " + LIMIT.toMinutes() + " minutes waiting for " + what + reason);
  }

  private void requireOpen() {
    if (closed) {
      throw new CommandError("The demo was stopped.");
    }
  }

  private Path log(Node node) {
    return directory.resolve(node.name() + ".log");
  }

  private String endOfLog(Node node) {
    try {
      List<String> lines =
          new String(Files.readAllBytes(log(node)), StandardCharsets.UTF_8).lines().toList();
      return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    } catch (IOException e) {
      return "cannot read its log: " + FileErrors.describe(e);
    }
  }

  /// Kills all processes and deletes the directory. It may be repeated.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    nodes.forEach(this::kill);
    try {
      FileTrees.delete(directory);
    } catch (IOException e) {
      throw new CommandError("Error deleting " + directory + ": " + FileErrors.describe(e));
    }
  }
}
