package org.consulkv.state.radix;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Waits for the first change at any of several watch points, then runs an action. It fires at most
/// once.
///
/// Threading: thread-safe; the thread that removes the action owns it.
public final class Watch {
  private static final VarHandle ACTION;

  static {
    try {
      ACTION = MethodHandles.lookup().findVarHandle(Watch.class, "action", Runnable.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /// The action to run; null after it was started or cancelled.
  private volatile @Nullable Runnable action;

  /// Registrations outside the trees that must be removed when the watch ends. Guarded by `this`.
  private @Nullable List<MissingKeyWatches.Watchers> toRelease;

  private Watch(Runnable action) {
    this.action = action;
  }

  /// Registers a new watch at all points. If one of them has changed already, the action runs
  /// before this method returns.
  public static Watch arm(List<WatchPoint> points, Runnable action) {
    Watch watch = new Watch(action);
    for (int i = 0; i < points.size(); i++) {
      if (!points.get(i).register(watch)) {
        watch.fire();
      }
      if (watch.isDone()) {
        break;
      }
    }
    return watch;
  }

  /// Ends the watch without running the action, unless it has already been started.
  ///
  /// @return whether this call ended the watch
  public boolean cancel() {
    return removeAction() != null;
  }

  /// Whether the action was started or cancelled.
  public boolean isDone() {
    return action == null;
  }

  void fire() {
    Runnable taken = removeAction();
    if (taken != null) {
      taken.run();
    }
  }

  private @Nullable Runnable removeAction() {
    Runnable taken = (Runnable) ACTION.getAndSet(this, null);
    if (taken != null) {
      release();
    }
    return taken;
  }

  /// Remembers a registration that must be removed when this watch ends.
  synchronized void releaseWhenDone(MissingKeyWatches.Watchers watchers) {
    if (isDone()) {
      watchers.unregister();
      return;
    }
    if (toRelease == null) {
      toRelease = new ArrayList<>(1);
    }
    toRelease.add(watchers);
  }

  private synchronized void release() {
    if (toRelease != null) {
      toRelease.forEach(MissingKeyWatches.Watchers::unregister);
      toRelease = null;
    }
  }
}
