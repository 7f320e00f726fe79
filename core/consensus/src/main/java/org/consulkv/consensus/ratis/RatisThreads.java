package org.consulkv.consensus.ratis;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.base.thread.ThreadLimit;
import org.consulkv.ports.AsyncErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The threads of Ratis. Each change of role starts some, and Ratis never tries again if that
/// fails: a candidate without its election thread would stay one for ever. So Ratis is restarted,
/// as soon as threads can start again.
///
/// Threading: thread-safe.
public final class RatisThreads extends ThreadGroup {
  private static final Logger LOG = LoggerFactory.getLogger(RatisThreads.class);

  /// The threads that Ratis needs to close a server and to start another one.
  private static final int RESTART_THREADS = 12;

  private static final Executor LATER =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private final AtomicBoolean restartDue = new AtomicBoolean();
  private volatile Runnable restart = () -> {};

  RatisThreads() {
    super("ratis");
  }

  /// Sets the action that restarts Ratis. It must not block.
  public void restartWith(Runnable action) {
    restart = action;
  }

  @Override
  public void uncaughtException(Thread thread, Throwable failure) {
    if (ThreadLimit.isCauseOf(failure) && !restartDue.getAndSet(true)) {
      restartLater();
    }
    super.uncaughtException(thread, failure);
  }

  private void restartLater() {
    LATER.execute(AsyncErrors.reporting(this::restartIfPossible));
  }

  private void restartIfPossible() {
    if (ThreadLimit.probe(RESTART_THREADS)) {
      LOG.warn("restarting Raft, because one of its threads could not start");
      restartDue.set(false);
      restart.run();
    } else {
      restartLater();
    }
  }
}
