package org.consulkv.server.engine.blocking;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// A waiter as an element of its group's list.
///
/// Threading: the links are guarded by the group's lock until the list is detached, and then
/// confined to the delivering executor. The thread that sets `ended` ends the wait.
final class WaitingCall<R> implements ParkedQuery {
  @SuppressWarnings("rawtypes") // class literals have no type arguments
  private static final AtomicIntegerFieldUpdater<WaitingCall> ENDED =
      AtomicIntegerFieldUpdater.newUpdater(WaitingCall.class, "ended");

  private final Waiter<R> waiter;
  private final QueryGroup<R> group;
  final long askedIndex;

  /// The number of the last refresh that the group had begun when this waiter joined.
  int joinedAfter;

  @Nullable WaiterList<R> chain;
  @Nullable WaitingCall<R> previous;
  @Nullable WaitingCall<R> next;

  @SuppressWarnings("UnusedVariable") // used by ENDED
  private volatile int ended;

  WaitingCall(Waiter<R> waiter, long askedIndex, QueryGroup<R> group) {
    this.waiter = waiter;
    this.askedIndex = askedIndex;
    this.group = group;
  }

  Waiter<R> waiter() {
    return waiter;
  }

  /// Returns true for the one caller that ends this wait.
  boolean end() {
    return ENDED.compareAndSet(this, 0, 1);
  }

  @Override
  public void expire() {
    if (end()) {
      waiter.trace().enter(Phase.EXECUTION);
      group.leave(this);
      group.engine().ended(waiter.caller(), 1);
      Indexed<R> current;
      try {
        current = QueryEvaluator.ifShort(() -> group.current(QueryLength.SHORT));
        if (current == null) {
          var _ =
              group.engine().evaluator().later(0, () -> group.current(QueryLength.LONG), waiter);
          return;
        }
      } catch (RuntimeException failure) {
        waiter.fail(failure);
        return;
      }
      waiter.answer(current);
    }
  }

  /// Ends the wait with an error, which the waiter receives on its executor.
  void fail(RuntimeException failure) {
    if (end()) {
      waiter.trace().enter(Phase.EXECUTION);
      group.leave(this);
      group.engine().ended(waiter.caller(), 1);
      group.engine().run(waiter.executor(), () -> waiter.fail(failure));
    }
  }

  @Override
  public void cancel() {
    if (end()) {
      group.leave(this);
      group.engine().ended(waiter.caller(), 1);
    }
  }
}
