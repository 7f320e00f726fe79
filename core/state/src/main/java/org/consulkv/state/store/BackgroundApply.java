package org.consulkv.state.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Transaction;
import org.consulkv.state.history.HistoryUsage;
import org.consulkv.state.restore.UploadDecoder;
import org.consulkv.state.restore.UploadSpool;
import org.jspecify.annotations.Nullable;

/// Applies one large command beside the apply thread, and after it the commands that this thread
/// has applied provisionally in the meantime. It runs the same code in the order of the log, so its
/// state is the one that the apply thread would have reached by waiting (ADR 0686).
///
/// Threading: guarded by the lock of the [Store], except for the state and the [HistoryUsage],
/// which are confined to the thread that calls [#run].
final class BackgroundApply implements Outcome.Pending {
  /// The memory of a command and of its provisional rows, without their keys and values.
  private static final int COMMAND_BYTES = 512;

  /// The apply thread waits while at most this many last commands are repeated.
  private static final int FINAL_COMMANDS = 256;

  private final LoggedCommand large;
  private final KeyScope scope;
  private final HistoryUsage usage;

  /// Stays empty, because the commands of a restore are never accepted.
  private final UploadDecoder noUpload = new UploadDecoder(UploadSpool.NONE);

  private final Lock lock;
  private final long limitBytes;
  private final Condition progress;

  private Snapshot state;
  private List<Runnable> backlog = new ArrayList<>();
  private volatile long bytes;
  private boolean ended;
  private @Nullable Throwable failure;
  private @Nullable Outcome outcome;
  private Consumer<Outcome> observers = _ -> {};

  /// @param limitBytes for all commands that are applied provisionally
  BackgroundApply(
      LoggedCommand large,
      KeyScope scope,
      Snapshot before,
      HistoryUsage usage,
      Lock lock,
      long limitBytes) {
    this.large = large;
    this.scope = scope;
    this.usage = usage;
    this.lock = lock;
    this.limitBytes = limitBytes;
    progress = lock.newCondition();
    state = before;
  }

  @Override
  public void whenDone(Consumer<Outcome> action) {
    Outcome known;
    lock.lock();
    try {
      known = outcome;
      observers = observers.andThen(action);
    } finally {
      lock.unlock();
    }
    if (known != null) {
      action.accept(known);
    }
  }

  /// The memory of the accepted commands. Any thread may call it.
  long bytes() {
    return bytes;
  }

  /// Accepts a command for provisional application; returns false if it has to wait for the end.
  boolean accept(LoggedCommand next) {
    Invariant.check(!ended, "accepting a command after the exact state was published");
    long total = bytes + COMMAND_BYTES + 2L * next.encoded().length();
    if (total > limitBytes || failure != null || scope.affects(next.command())) {
      return false;
    }
    bytes = total;
    backlog.add(() -> apply(next));
    return true;
  }

  /// Returns the exact state after the commands that have been accepted so far. Getting it waits
  /// for the end, and does not need the lock.
  Supplier<Snapshot> exactState() {
    var reached = new AtomicReference<Snapshot>();
    backlog.add(() -> reached.set(state));
    return () -> {
      awaitEnd();
      return Objects.requireNonNull(reached.get());
    };
  }

  /// Waits, without the lock, until the exact state is published.
  ///
  /// @throws IllegalStateException if applying has failed
  void awaitEnd() {
    lock.lock();
    try {
      while (!ended) {
        if (failure != null) {
          throw new IllegalStateException("failed to apply a large command", failure);
        }
        progress.awaitUninterruptibly();
      }
    } finally {
      lock.unlock();
    }
  }

  /// A failure stops the node at the next command, which waits for the end.
  ///
  /// @param publish is called under the lock with the exact state, and returns the work that
  ///   settles it
  void run(Function<Snapshot, Runnable> publish) {
    Outcome result;
    try {
      result = apply(large);
      catchUp(publish).run();
    } catch (RuntimeException | Error broken) {
      fail(broken);
      throw broken;
    }
    complete(result).accept(result);
  }

  private void fail(Throwable cause) {
    lock.lock();
    try {
      failure = cause;
      progress.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /// Returns the observers that have been waiting.
  private Consumer<Outcome> complete(Outcome result) {
    lock.lock();
    try {
      outcome = result;
      return observers;
    } finally {
      lock.unlock();
    }
  }

  private Runnable catchUp(Function<Snapshot, Runnable> publish) {
    while (true) {
      List<Runnable> steps;
      lock.lock();
      try {
        steps = backlog;
        backlog = new ArrayList<>();
        if (steps.size() <= FINAL_COMMANDS) {
          steps.forEach(Runnable::run);
          Runnable settle = publish.apply(state);
          ended = true;
          progress.signalAll();
          return settle;
        }
      } finally {
        lock.unlock();
      }
      steps.forEach(Runnable::run);
    }
  }

  private Outcome apply(LoggedCommand command) {
    Transaction txn = Transaction.unpublished(state);
    Outcome result = command.apply(txn, usage, noUpload);
    state = txn.frozen();
    return result;
  }
}
