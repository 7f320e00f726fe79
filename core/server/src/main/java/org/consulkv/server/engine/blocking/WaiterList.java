package org.consulkv.server.engine.blocking;

import java.util.concurrent.Executor;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The waiters of a group that use the same executor, as an intrusive doubly linked list.
///
/// Threading: guarded by the group's lock until it is detached; then confined to the delivery.
final class WaiterList<R> {
  final Executor executor;
  @Nullable WaiterList<R> next;
  @Nullable WaitingCall<R> head;
  boolean detached;

  WaiterList(Executor executor) {
    this.executor = executor;
  }

  void add(WaitingCall<R> member) {
    WaitingCall<R> first = head;
    member.chain = this;
    member.previous = null;
    member.next = first;
    if (first != null) {
      first.previous = member;
    }
    head = member;
  }

  long sum(ToLongFunction<WaitingCall<R>> value) {
    long sum = 0;
    for (WaitingCall<R> member = head; member != null; member = member.next) {
      sum += value.applyAsLong(member);
    }
    return sum;
  }

  void remove(WaitingCall<R> member) {
    WaitingCall<R> after = member.next;
    WaitingCall<R> before = member.previous;
    if (before == null) {
      head = after;
    } else {
      before.next = after;
    }
    if (after != null) {
      after.previous = before;
    }
    member.chain = null;
    member.previous = null;
    member.next = null;
  }
}
