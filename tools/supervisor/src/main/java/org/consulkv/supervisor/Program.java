package org.consulkv.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.SignalRelay;

/// The program of `consul services run`, which may be started several times.
///
/// Threading: confined to the command's thread.
public final class Program implements AutoCloseable {
  private final List<String> command;
  private final Map<String, String> environment;
  private final SignalRelay signals;
  private ChildProcess child;

  /// Starts it.
  public Program(List<String> command, Map<String, String> environment, SignalRelay signals)
      throws IOException {
    this.command = command;
    this.environment = environment;
    this.signals = signals;
    child = ChildProcess.start(command, environment, true);
    signals.forwardTo(child);
  }

  /// The process of the last start.
  public ChildProcess child() {
    return child;
  }

  /// Stops it and its remaining processes, although the command continues.
  void stop(Duration killAfter) throws InterruptedException {
    signals.terminateForRestart(child, killAfter);
  }

  /// Starts it again after [#stop].
  void start() throws IOException {
    ChildProcess former = child;
    child = ChildProcess.start(command, environment, true);
    former.close();
    signals.forwardTo(child);
  }

  @Override
  public void close() {
    child.close();
  }
}
