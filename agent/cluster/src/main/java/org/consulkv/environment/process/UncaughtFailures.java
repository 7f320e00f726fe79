package org.consulkv.environment.process;

import org.consulkv.base.thread.ThreadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the uncaught failures of all threads. An [Error], such as a broken invariant, also stops
/// the agent. A thread that cannot start does not: nothing is damaged, and the shortage may end.
///
/// @param stop stops the agent
public record UncaughtFailures(Runnable stop) implements Thread.UncaughtExceptionHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    LOG.atError()
        .addKeyValue("thread", thread.getName())
        .setCause(failure)
        .log("unexpected failure");
    if (failure instanceof Error && !ThreadLimit.isCauseOf(failure)) {
      stop.run();
    }
  }
}
