package org.consulkv.consensus.supervisor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.ReplicatedLog.LeadershipListener;

/// Notifies listeners of changes of leadership, in order and one at a time.
///
/// Threading: thread-safe; `listeners` and `leads` are confined to tasks of `thread`.
public final class LeadershipNotifier {
  private final Executor thread;
  private final List<LeadershipListener> listeners = new ArrayList<>();
  private final List<Runnable> readyListeners = new CopyOnWriteArrayList<>();
  private boolean leads;

  /// @param thread runs its tasks one after the other
  public LeadershipNotifier(Executor thread) {
    this.thread = thread;
  }

  public void add(LeadershipListener listener) {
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

  public void onLeaderReady(Runnable listener) {
    readyListeners.add(listener);
  }

  /// Reports on this thread that a leader is ready, because `thread` may be busy with starting the
  /// tasks of that leader.
  void announce() {
    readyListeners.forEach(listener -> AsyncErrors.reporting(listener).run());
  }

  private void run(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException closed) {
      // The log is closed; listeners were notified that it no longer leads.
    }
  }
}
