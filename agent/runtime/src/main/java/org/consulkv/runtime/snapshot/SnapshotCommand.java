package org.consulkv.runtime.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.text.GoDuration;
import org.consulkv.checks.probe.command.ProcessGroup;
import org.consulkv.checks.result.OutputBuffer;
import org.consulkv.config.cluster.RaftConfig.SnapshotCommandConfig;
import org.consulkv.limits.queuing.WorkerThreads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the program of `snapshot_agent.command` for a snapshot. Errors have the end of its standard
/// error. They have neither its arguments, which may be credentials, nor its standard output, which
/// may be the snapshot.
///
/// Threading: one thread at a time calls [#run], which blocks; any thread may call [#close]. The
/// fields are guarded by this object's lock.
final class SnapshotCommand implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotCommand.class);
  private static final int ERROR_BYTES = 500;

  /// A process that has left the group can keep the pipe open.
  private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(5);

  private final SnapshotCommandConfig config;
  private @Nullable ProcessGroup running;
  private boolean closed;

  SnapshotCommand(SnapshotCommandConfig config) {
    this.config = config;
  }

  /// Runs the program, if one is configured, and then kills all processes that are left of it.
  ///
  /// @throws IOException unless it ends in time with status 0
  void run(Path file) throws IOException {
    if (config.args().isEmpty()) {
      return;
    }
    ProcessGroup group = start(file);
    Process process = group.leader();
    var errors = new OutputBuffer(ERROR_BYTES);
    try {
      CompletableFuture<Void> read =
          CompletableFuture.runAsync(
              () -> read(process, errors), WorkerThreads.of("snapshot-command", 1));
      boolean ended = process.waitFor(config.timeout());
      if (ended && process.exitValue() == 0) {
        return;
      } else if (!ended) {
        kill();
      }
      read.completeOnTimeout(null, OUTPUT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
      String result =
          ended
              ? "exited with status " + process.exitValue()
              : "timed out after " + GoDuration.format(config.timeout());
      String reason = oneLine(errors);
      throw new IOException("the command " + result + (reason.isEmpty() ? "" : ": " + reason));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the command", e);
    } finally {
      kill();
    }
  }

  private ProcessGroup start(Path file) throws IOException {
    String path = file.toAbsolutePath().toString();
    String name = file.getFileName().toString();
    List<String> args =
        config.args().stream()
            .map(arg -> arg.replace("{name}", name).replace("{file}", path))
            .toList();
    ProcessGroup group;
    try {
      group =
          ProcessGroup.start(
              args,
              builder ->
                  builder
                      .redirectInput(file.toFile())
                      .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                      .environment()
                      .putAll(Map.of("CONSUL_SNAPSHOT_FILE", path, "CONSUL_SNAPSHOT_NAME", name)));
    } catch (IOException e) {
      throw new IOException("failed to start the command: " + e.getMessage(), e);
    }
    synchronized (this) {
      running = group;
      if (closed) {
        kill();
      }
    }
    return group;
  }

  private void read(Process process, OutputBuffer errors) {
    byte[] part = new byte[4096];
    try (InputStream in = process.getErrorStream()) {
      for (int length = in.read(part); length >= 0; length = in.read(part)) {
        synchronized (this) {
          errors.write(part, 0, length);
        }
      }
    } catch (IOException e) {
      // Killing the program closes the stream.
      LOG.atDebug().setCause(e).log("stopped reading the output of the snapshot command");
    }
  }

  private synchronized String oneLine(OutputBuffer errors) {
    return errors.text().replaceAll("\\p{Cc}+", " ").strip();
  }

  private synchronized void kill() {
    if (running != null) {
      // Programs such as timeout(1) start a process group of their own.
      List<ProcessHandle> descendants =
          running.leader().isAlive() ? running.leader().descendants().toList() : List.of();
      running.kill();
      descendants.forEach(ProcessHandle::destroyForcibly);
      running = null;
    }
  }

  /// Kills the running program, and any later one.
  @Override
  public synchronized void close() {
    closed = true;
    kill();
  }
}
