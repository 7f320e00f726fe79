package org.consulkv.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.consulkv.base.text.Quoting;
import org.jspecify.annotations.Nullable;

/// Passes the signals of a command on to its program, as a container's init process does.
///
/// SIGTERM, SIGINT, SIGQUIT and the `-stop-signal` are stop requests. The first one interrupts the
/// command, which calls [#terminate] when the program may stop. Further ones are dropped until
/// then, and passed on afterwards. All other signals go to the program at once, or are dropped if
/// it has not started.
///
/// SIGHUP keeps its action until the program has started. So a command that waits for a lock ends
/// with its terminal, and under `nohup` the program inherits that the signal is ignored.
///
/// Threading: thread-safe; this object's lock guards its fields. A thread of its own polls.
public final class SignalRelay implements AutoCloseable {
  private static final Duration POLL = Duration.ofMillis(50);

  /// The option `-stop-signal`, evaluated.
  ///
  /// @param requests the signals that ask the command to stop
  /// @param translation returns the signal that the program gets for such a request
  public record StopSignals(List<Signal> requests, UnaryOperator<Signal> translation) {
    /// @param option null if it is not given
    /// @param byDefault the translation if the option is not given
    public static StopSignals of(@Nullable String option, UnaryOperator<Signal> byDefault) {
      if (option == null) {
        return new StopSignals(List.of(Signal.TERM, Signal.INT, Signal.QUIT), byDefault);
      }
      Signal chosen =
          Signal.parse(option)
              .orElseThrow(() ->
                  new CommandError(
                      "-stop-signal must be the name or number of a signal, such as QUIT, not "
                          + Quoting.go(option)));
      return new StopSignals(List.of(Signal.TERM, Signal.INT, Signal.QUIT, chosen), _ -> chosen);
    }
  }

  private final StopSignals stopSignals;
  private final InterruptHandler interrupt;

  /// Never true in a Java process that merely calls the command, and keeps its signals.
  private boolean isStarting = System.getProperty("consul.launcher") != null;

  /// Null unless the signals are taken.
  private @Nullable SignalCatcher catcher;

  private @Nullable ChildProcess program;
  private Signal request = Signal.TERM;
  private boolean terminating;

  private SignalRelay(StopSignals stopSignals, InterruptHandler interrupt) {
    this.stopSignals = stopSignals;
    this.interrupt = interrupt;
  }

  /// Takes the signals of this process until it is closed.
  public static SignalRelay start(StopSignals stopSignals, InterruptHandler interrupt) {
    SignalRelay relay = startInBackground(stopSignals, interrupt);
    relay.awaitStart();
    return relay;
  }

  /// As [#start], but the signals keep their actions for the tens of milliseconds that the first
  /// native call takes. Call [#awaitStart] before doing anything that a signal must undo.
  public static SignalRelay startInBackground(StopSignals stopSignals, InterruptHandler interrupt) {
    var relay = new SignalRelay(stopSignals, interrupt);
    if (relay.isStarting) {
      Thread.ofPlatform().name("signals").daemon().start(relay::run);
    }
    return relay;
  }

  private void run() {
    awaitStart();
    while (poll()) {
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  /// Installs the handlers, unless the other thread has done so.
  public synchronized void awaitStart() {
    if (!isStarting) {
      return;
    }
    catcher = new SignalCatcher();
    for (Signal signal : Signal.relayed()) {
      if (!signal.equals(Signal.HUP)) {
        catcher.add(signal);
      }
    }
    isStarting = false;
  }

  /// [Starts][ChildProcess#start(List, Map, boolean)] a program, and passes further signals on to
  /// it.
  ///
  /// A signal that has arrived is ignored until the next poll, and the program would inherit that.
  /// So this polls at the last moment.
  public ChildProcess startProgram(
      List<String> command, Map<String, String> environment, boolean passInput) throws IOException {
    return startProgram(command, environment, passInput, ChildProcess.GRACE);
  }

  /// @param grace the time between SIGTERM and SIGKILL if this command is killed
  public ChildProcess startProgram(
      List<String> command, Map<String, String> environment, boolean passInput, Duration grace)
      throws IOException {
    ChildProcess started = ChildProcess.start(command, environment, passInput, grace, this::poll);
    forwardTo(started);
    return started;
  }

  private synchronized void forwardTo(ChildProcess started) {
    program = started;
    if (catcher != null) {
      catcher.add(Signal.HUP);
    }
  }

  /// Handles the signals that have arrived up to now, and returns whether a stop was requested.
  public boolean checkForStop() {
    boolean _ = poll();
    return interrupt.interrupted().isDone();
  }

  /// Returns false if this object is closed.
  private synchronized boolean poll() {
    if (catcher == null) {
      return false;
    }
    for (Signal signal : catcher.poll()) {
      if (!stopSignals.requests().contains(signal)) {
        forward(signal);
      } else if (!interrupt.interrupted().isDone()) {
        request = signal;
        interrupt.trigger();
      } else if (terminating) {
        forward(stopSignals.translation().apply(signal));
      }
    }
    return true;
  }

  private void forward(Signal signal) {
    if (program != null) {
      program.send(signal);
    }
  }

  /// The status of a process that the stop request has ended.
  public synchronized int statusOfRequest() {
    return ChildProcess.SIGNALLED + request.number();
  }

  /// [Terminates][ChildProcess#terminate] the program with the signal for the stop request. Without
  /// a request, that is the signal for SIGTERM.
  public void terminate(ChildProcess child, Duration grace) throws InterruptedException {
    Signal signal;
    synchronized (this) {
      terminating = true;
      signal = stopSignals.translation().apply(request);
    }
    child.terminate(signal, grace);
  }

  /// Terminates the program with the signal for SIGTERM. A stop request is still the first one.
  public void terminateForRestart(ChildProcess child, Duration grace) throws InterruptedException {
    child.terminate(stopSignals.translation().apply(Signal.TERM), grace);
  }

  @Override
  public synchronized void close() {
    isStarting = false;
    if (catcher != null) {
      catcher.close();
      catcher = null;
    }
  }
}
