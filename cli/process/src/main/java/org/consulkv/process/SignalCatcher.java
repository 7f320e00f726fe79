package org.consulkv.process;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.process.CLibrary;

/// Catches signals, including those for which Java offers no handler: it keeps SIGQUIT for thread
/// dumps and SIGUSR2 for profilers, and knows no real-time signals.
///
/// A handler can interrupt any thread at any instruction, so it must not be Java code. The C
/// function `sigignore` serves as one: it takes the number of the signal, and only sets that
/// signal's action to "ignore". [#poll] installs the handler again, and the same system call
/// returns the former action, which shows whether the signal has arrived. So no signal is lost, but
/// two of a kind between polls count as one, as they do while a signal is pending.
///
/// Threading: confined to one thread at a time. Signals belong to the process, so only one object
/// may be open.
final class SignalCatcher implements AutoCloseable {
  private static final long SIG_IGN = 1;

  /// More than `struct sigaction` needs.
  private static final int ACTION_BYTES = 256;

  private final MemorySegment signal = CLibrary.find("signal");
  private final MemorySegment sigaction = CLibrary.find("sigaction");
  private final long handler = CLibrary.find("sigignore").address();
  private final Arena arena = Arena.ofAuto();
  private final Map<Signal, MemorySegment> formerActions = new LinkedHashMap<>();

  /// Starts to catch a signal. Programs that start afterwards have its default action.
  void add(Signal kind) {
    if (formerActions.putIfAbsent(kind, actionOf(kind)) == null) {
      long _ = installHandler(kind);
    }
  }

  /// Returns the signals that have arrived since the last call.
  List<Signal> poll() {
    List<Signal> arrived = new ArrayList<>();
    for (Signal kind : formerActions.keySet()) {
      if (installHandler(kind) == SIG_IGN) {
        arrived.add(kind);
      }
    }
    return arrived;
  }

  /// Returns the former handler.
  private long installHandler(Signal kind) {
    return CLibrary.callWithWords(signal, kind.number(), handler, 0);
  }

  private MemorySegment actionOf(Signal kind) {
    MemorySegment action = arena.allocate(ACTION_BYTES, Long.BYTES);
    long _ = CLibrary.callWithWords(sigaction, kind.number(), 0, action.address());
    return action;
  }

  /// Restores the former actions.
  @Override
  public void close() {
    formerActions.forEach((kind, action) -> {
      long _ = CLibrary.callWithWords(sigaction, kind.number(), action.address(), 0);
    });
    formerActions.clear();
  }
}
