package org.consulkv.checks.probe.command;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.OutputBuffer;
import org.jspecify.annotations.Nullable;

/// Runs programs on this machine and waits for them on virtual threads. A running program costs one
/// platform thread, on which the JDK waits for its exit status.
///
/// Threading: thread-safe.
final class CommandRunner {
  private CommandRunner() {}

  /// The result of a program.
  ///
  /// @param output its last output
  record CommandResult(int exitCode, String output) {}

  /// @param evaluate converts the result of the program
  static Prober.Running run(
      List<String> args,
      int outputLimit,
      Function<CommandResult, CheckResult> evaluate,
      Consumer<CheckResult> done) {
    Execution execution = new Execution(outputLimit);
    execution.thread = Thread.startVirtualThread(() -> execution.run(args, evaluate, done));
    return execution;
  }

  /// Threading: the fields are guarded by this object's lock; everything else belongs to the
  /// thread.
  private static final class Execution implements Prober.Running {
    private final OutputBuffer output;
    private volatile @Nullable Thread thread;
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
        result = evaluate.apply(await(started));
        clearGroup();
      } catch (IOException e) {
        if (isCancelled()) {
          return;
        }
        kill();
        result = CheckResult.critical("failed to invoke: " + e.getMessage());
      } catch (InterruptedException _) {
        return; // cancelled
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

    private CommandResult await(ProcessGroup started) throws IOException, InterruptedException {
      var collector =
          new OutputStream() {
            @Override
            public void write(int single) {
              write(new byte[] {(byte) single}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
              synchronized (Execution.this) {
                output.write(bytes, offset, length);
              }
            }
          };
      if (!ChildProcesses.readOutput(started.leader(), collector)) {
        kill(); // no timeout will end its descendants
      }
      return new CommandResult(started.leader().waitFor(), outputSoFar());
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
        kill();
      }
      Objects.requireNonNull(thread).interrupt(); // it may wait for its turn to start
    }

    private synchronized void kill() {
      if (group != null) {
        group.kill();
      }
    }
  }
}
