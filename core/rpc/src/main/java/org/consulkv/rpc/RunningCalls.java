package org.consulkv.rpc;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.TimeUnit;
import org.consulkv.ports.AsyncErrors;

/// Counts the running calls of one connection. Calls that have kept others waiting for
/// [#MAX_MILLIS] stop counting: they wait for the turn of their token then, and must not hold up
/// the other tokens of their agent.
///
/// Threading: confined to the event loop of the connection.
final class RunningCalls {
  static final long MAX_MILLIS = 100;

  private int count;
  private int generation;
  private boolean resetScheduled;

  int count() {
    return count;
  }

  /// Counts a call, and returns the argument for [#end].
  int begin() {
    count++;
    return generation;
  }

  void end(int begunIn) {
    if (begunIn == generation) {
      count--;
    }
  }

  /// Reports that other calls wait; `resume` runs when the running ones have stopped counting.
  void holdUpOthers(EventExecutor loop, Runnable resume) {
    if (resetScheduled) {
      return;
    }
    resetScheduled = true;
    Runnable reset =
        () -> {
          resetScheduled = false;
          generation++;
          count = 0;
          resume.run();
        };
    var _ = loop.schedule(AsyncErrors.reporting(reset), MAX_MILLIS, TimeUnit.MILLISECONDS);
  }
}
