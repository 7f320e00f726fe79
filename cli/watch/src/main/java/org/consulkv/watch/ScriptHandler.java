package org.consulkv.watch;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.base.thread.ThreadPool;
import org.consulkv.process.ChildProcess;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.watch.Watcher.WatchHandler;
import org.jspecify.annotations.Nullable;

/// Runs a program for each change: the value is on its standard input as JSON, and the index in
/// CONSUL_INDEX.
///
/// What a program leaves in the background outlives it, may write to its output, and does not delay
/// the next change.
///
/// Threading: confined to one thread, except [#stop]. This object's lock guards `running` and
/// `stopped`.
public final class ScriptHandler implements WatchHandler {
  /// The number of bytes of a program's output that are kept.
  private static final int OUTPUT_BYTES = 4096;

  /// Finds `cat` whatever the agent's PATH is.
  private static final String RELAY = "PATH=$PATH:/bin:/usr/bin; exec cat";

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final List<String> command;
  private final Map<String, String> environment;

  private final Watcher.ErrorOutput errors;
  private final @Nullable Consumer<String> output;
  private final Duration limit;
  private boolean failed;
  private @Nullable ChildProcess running;
  private boolean stopped;

  /// Creates the handler for an agent's configuration, which is *detached*: if the program fails,
  /// an error is logged and the watch continues.
  ///
  /// @param environment the program's environment variables, to which CONSUL_INDEX is added
  /// @param output receives the start of the program's output after it has ended; null only for
  ///   [#attached]
  /// @param limit a program that runs for longer is killed, and has failed; zero for none
  public ScriptHandler(
      List<String> command,
      Map<String, String> environment,
      Watcher.ErrorOutput errors,
      @Nullable Consumer<String> output,
      Duration limit) {
    this.command = List.copyOf(command);
    this.environment = HashTables.copyOf(environment);

    this.errors = errors;
    this.output = output;
    this.limit = limit;
  }

  /// Returns the handler for the command line: the program writes to this process's output, and its
  /// failure ends the watch.
  ///
  /// @param environment the program's environment variables, to which CONSUL_INDEX is added
  public static ScriptHandler attached(
      List<String> command, Map<String, String> environment, Watcher.ErrorOutput errors) {
    return new ScriptHandler(command, environment, errors, null, Duration.ZERO);
  }

  /// Returns the command that passes a command line to the shell.
  ///
  /// @param words a command line and its continuation. A further word that the shell would split,
  ///   drop or unquote is quoted; others, such as `|` or `$HOME`, are interpreted as in Consul
  /// @param environment its SHELL selects the shell; the default is `/bin/sh`
  public static List<String> shellCommand(List<String> words, Map<String, String> environment) {
    String shell = environment.getOrDefault("SHELL", "");
    var line = new StringBuilder(words.getFirst());
    for (String argument : words.subList(1, words.size())) {
      boolean oneWord = argument.matches("[^\\s'\"]+");
      line.append(' ').append(oneWord ? argument : "'" + argument.replace("'", "'\\''") + "'");
    }
    return List.of(shell.isEmpty() ? "/bin/sh" : shell, "-c", line.toString());
  }

  @Override
  public boolean hasFailed() {
    return failed;
  }

  @Override
  public boolean handle(String cursor, WatchResult result) {
    String problem = run(cursor, result);
    failed = !problem.isEmpty();
    if (failed) {
      errors.print("Error executing handler: " + SecretUrls.redact(problem));
    }
    return !failed || output != null;
  }

  /// Terminates an [attached][#attached] program that is running, with its processes, and starts no
  /// further one. Returns when they have ended.
  public synchronized void stop() {
    stopped = true;
    try {
      if (running != null) {
        running.terminate(ChildProcess.GRACE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String run(String cursor, WatchResult input) {
    try {
      ProcessBuilder builder = ChildProcesses.builder(command, environment);
      builder.environment().put("CONSUL_INDEX", cursor);
      int status = runWhenAdmitted(builder, input);
      return status == 0 ? "" : "exit status " + status;
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "interrupted";
    }
  }

  /// Waits while there are too many processes, because a watch does not repeat a result.
  private int runWhenAdmitted(ProcessBuilder builder, WatchResult input)
      throws IOException, InterruptedException {
    for (boolean first = true; ; first = false) {
      try {
        return output == null ? runAttached(builder, input) : runDetached(builder, input, output);
      } catch (ChildProcesses.LimitException e) {
        if (limit.isPositive()) {
          throw e;
        }
        if (first) {
          errors.print("Waiting to execute handler: " + e.getMessage());
        }
        SystemClock.INSTANCE.pause(RETRY);
      }
    }
  }

  private int runAttached(ProcessBuilder builder, WatchResult input) throws IOException {
    ChildProcess child;
    synchronized (this) {
      if (stopped) {
        return 0;
      }
      child = ChildProcess.start(builder);
      running = child;
    }
    try (child) {
      feed(child.input(), input);
      Process _ = child.ended().join();
      synchronized (this) {
        running = null;
        return stopped ? 0 : child.exitStatus();
      }
    }
  }

  /// The output passes through `cat`, which lives as long as any process can write to it. Java
  /// closes the pipe of a program as soon as that ends, so SIGPIPE would kill its background jobs.
  private int runDetached(ProcessBuilder builder, WatchResult input, Consumer<String> output)
      throws IOException, InterruptedException {
    List<Process> pipeline =
        ChildProcesses.startPipeline(
            builder.redirectErrorStream(true),
            ChildProcesses.builder(List.of("/bin/sh", "-c", RELAY)));
    collect(pipeline.getLast(), output);
    Process program = pipeline.getFirst();
    CompletableFuture<?> ended = program.onExit();
    if (limit.isPositive()) {
      var _ =
          ended
              .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(_ -> {
                program.descendants().forEach(ProcessHandle::destroyForcibly);
                program.toHandle().destroyForcibly();
                return null;
              });
    }
    feed(program.getOutputStream(), input);
    int status = program.waitFor();
    if (ended.isCompletedExceptionally()) {
      throw new IOException("killed after " + limit.toSeconds() + " s");
    }
    return status;
  }

  private static void collect(Process process, Consumer<String> output) {
    var start =
        new ByteArrayOutputStream() {
          @Override
          public synchronized void write(byte[] bytes, int offset, int length) {
            super.write(bytes, offset, Math.min(length, OUTPUT_BYTES - count));
          }
        };
    Thread.startVirtualThread(() -> {
      try {
        boolean _ = ChildProcesses.readOutput(process, start);
        output.accept(start.toString(StandardCharsets.UTF_8));
      } catch (IOException | InterruptedException e) {
        output.accept("(failed to read its output: " + e.getMessage() + ")");
      }
    });
  }

  /// A program may end without reading its input, or never read it. Writing would then block the
  /// carrier of a virtual thread, so a platform thread does it, and ends when the pipe has taken
  /// the input.
  private static void feed(OutputStream program, WatchResult input) {
    ThreadPool thread = ThreadPool.of("watch-input", 1);
    try {
      CompletableFuture.runAsync(() -> write(program, input), thread).join();
    } finally {
      thread.shutdown();
    }
  }

  private static void write(OutputStream program, WatchResult input) {
    try (program) {
      input.open().transferTo(program);
    } catch (IOException e) {
      // The program has closed its input.
    }
  }
}
