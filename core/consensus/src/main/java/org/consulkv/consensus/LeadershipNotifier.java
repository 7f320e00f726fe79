package org.consulkv.consensus;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.ReplicatedLog.LeadershipListener;

/// Notifies listeners of changes of leadership, in order and one at a time.
///
/// Threading: thread-safe; the fields are confined to tasks of `thread`.
final class LeadershipNotifier {
  private final Executor thread;
  private final List<LeadershipListener> listeners = new ArrayList<>();
  private boolean leads;

  /// @param thread runs its tasks one after the other
  LeadershipNotifier(Executor thread) {
    this.thread = thread;
  }

  void add(LeadershipListener listener) {
    run(() -> {
      listeners.add(listener);
      if (leads) {
        AsyncErrors.reporting(() -> listener.leads(true)).run();
      }
    });
  }

  void update(boolean now) {
    run(() -> {
      if (leads != now) {
        leads = now;
        listeners.forEach(listener -> AsyncErrors.reporting(() -> listener.leads(now)).run());
      }
    });
  }

  private void run(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException closed) {
      // The log is closed; listeners were notified that it no longer leads.
    }
  }
}
