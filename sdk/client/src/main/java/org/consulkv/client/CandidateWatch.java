package org.consulkv.client;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Pushes the instances that get calls to a listener, which has its own thread so that it cannot
/// delay the other users of the [SharedWatch].
///
/// Threading: the constructor reports the first list, and the task all others.
final class CandidateWatch implements Watch {
  private final SharedWatch.Lease lease;
  private final Duration gracePeriod;
  private final Consumer<? super List<ServiceInstance>> listener;
  private final Background.Task task;
  private List<ServiceInstance> delivered;

  /// Takes over the lease, also if it throws.
  CandidateWatch(
      SharedWatch.Lease lease,
      Background background,
      Duration gracePeriod,
      Consumer<? super List<ServiceInstance>> listener) {
    this.lease = lease;
    this.gracePeriod = gracePeriod;
    this.listener = listener;
    try {
      delivered = lease.candidates(gracePeriod);
      listener.accept(delivered);
    } catch (Throwable e) {
      lease.close();
      throw e;
    }
    task = background.newTask(Thread.ofVirtual(), "candidates", this::step, lease::close);
    lease.addListener(task::wake);
    task.start();
  }

  private void step(Background.Task self) {
    // Read first: the grace period may end before the next line, but not unnoticed after it.
    Duration graceLeft = lease.history().graceLeft(gracePeriod, System.nanoTime());
    List<ServiceInstance> candidates = lease.candidates(gracePeriod);
    if (!candidates.equals(delivered)) {
      delivered = candidates;
      self.deliver(() -> listener.accept(candidates));
    } else {
      self.pause(graceLeft.isZero() ? Duration.ofNanos(SharedWatch.FOREVER_NANOS) : graceLeft);
    }
  }

  @Override
  public boolean isStale() {
    return lease.isStale(gracePeriod);
  }

  @Override
  public void close() {
    task.close();
  }
}
