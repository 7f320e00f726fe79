package org.consulkv.checks;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs programs on this machine and waits for them, each on its own thread, because reading a pipe
/// blocks. A thread costs little compared to a process.
///
/// Threading: thread-safe.
final class CommandRunner implements AutoCloseable {
  /// The result of a program.
  ///
  /// @param output its last output
  record CommandResult(int exitCode, String output) {}

  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().name("check-command-", 0).daemon().factory());

  /// @param evaluate converts the result of the program
  Prober.Running run(
      List<String> args,
      int outputLimit,
      Function<CommandResult, CheckResult> evaluate,
      Consumer<CheckResult> done) {
    Execution execution = new Execution(outputLimit);
    threads.execute(() -> execution.run(args, evaluate, done));
    return execution;
  }

  @Override
  public void close() {
    threads.shutdown();
  }

  /// Threading: the fields are guarded by this object's lock; everything else belongs to the
  /// thread.
  private static final class Execution implements Prober.Running {
    private final OutputBuffer output;
    private boolean cancelled;
    private @Nullable ProcessGroup group;

    Execution(int outputLimit) {
      output = new OutputBuffer(outputLimit);
    }

    void run(
        List<String> args,
        Function<CommandResult, CheckResult> evaluate,
        Consumer<CheckResult> done) {
      CheckResult result;
      try {
        ProcessGroup started = start(args);
        if (started == null) {
          return;
        }
        result = evaluate.apply(await(started.leader()));
        clearGroup();
      } catch (IOException e) {
        result = CheckResult.critical("failed to invoke: " + e.getMessage());
      } catch (InterruptedException _) {
        cancel();
        return;
      }
      done.accept(result);
    }

    /// Not under the lock: the start may hang, for example on a network file system, and the timer
    /// thread must still be able to cancel.
    private @Nullable ProcessGroup start(List<String> args) throws IOException {
      if (isCancelled()) {
        return null;
      }
      ProcessGroup started = ProcessGroup.start(args);
      synchronized (this) {
        if (!cancelled) {
          group = started;
          return started;
        }
      }
      started.kill();
      return null;
    }

    private synchronized boolean isCancelled() {
      return cancelled;
    }

    /// After the program has ended, the group's number may be reused.
    private void clearGroup() {
      synchronized (this) {
        group = null;
      }
    }

    private CommandResult await(Process process) throws IOException, InterruptedException {
      byte[] part = new byte[4096];
      try (InputStream in = process.getInputStream()) {
        for (int read = in.read(part); read >= 0; read = in.read(part)) {
          synchronized (this) {
            output.write(part, 0, read);
          }
        }
      }
      return new CommandResult(process.waitFor(), outputSoFar());
    }

    private synchronized String outputSoFar() {
      return output.textWithCount();
    }

    /// Adds the program's output so far, which often shows what it was waiting for.
    @Override
    public CheckResult timedOut(CheckResult withoutOutput) {
      String outputSoFar = outputSoFar();
      return outputSoFar.isEmpty()
          ? withoutOutput
          : new CheckResult(withoutOutput.status(), withoutOutput.output() + "\n\n" + outputSoFar);
    }

    @Override
    public void cancel() {
      synchronized (this) {
        cancelled = true;
        if (group != null) {
          group.kill();
        }
      }
    }
  }
}
