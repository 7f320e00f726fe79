package org.consulkv.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.Signal;
import org.consulkv.process.SignalRelay;
import org.jspecify.annotations.Nullable;

/// The program of `consul services run`, which may be started several times.
///
/// Threading: confined to the command's thread, except for [#child].
public final class Program implements SupervisedProgram, AutoCloseable {
  private final List<String> command;
  private final Map<String, String> environment;
  private final SignalRelay signals;
  private final @Nullable ServicePort port;
  private volatile ChildProcess child;

  /// Starts it.
  ///
  /// @param port null if it counts as ready at once
  public Program(
      List<String> command,
      Map<String, String> environment,
      SignalRelay signals,
      @Nullable ServicePort port)
      throws IOException {
    this.command = command;
    this.environment = environment;
    this.signals = signals;
    this.port = port;
    child = signals.startProgram(command, environment, true);
  }

  /// The process of the last start.
  public ChildProcess child() {
    return child;
  }

  @Override
  public void stop(Duration killAfter) throws InterruptedException {
    signals.terminateForRestart(child, killAfter);
  }

  @Override
  public void start() throws IOException {
    ChildProcess former = child;
    child = signals.startProgram(command, environment, true);
    former.close();
  }

  @Override
  public void send(Signal signal) {
    child.send(signal);
  }

  @Override
  public CompletableFuture<?> ended() {
    return child.ended();
  }

  @Override
  public int exitStatus() {
    return child.exitStatus();
  }

  @Override
  public boolean listens() {
    return port == null || port.isOpen();
  }

  @Override
  public boolean isStopRequested() {
    return signals.checkForStop();
  }

  @Override
  public void close() {
    child.close();
  }
}
