package org.consulkv.server.engine.blocking;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.RequestTrace;
import org.consulkv.state.Indexed;

/// A waiter that keeps its answers.
final class RecordingWaiter<R> implements Waiter<R> {
  final List<Indexed<R>> answers = new ArrayList<>();
  final List<RuntimeException> failures = new ArrayList<>();
  final RequestTrace trace = RequestTrace.ofCall();
  private final Executor executor;

  private final CallerId caller;

  RecordingWaiter(Executor executor) {
    this(executor, CallerId.SYSTEM);
  }

  RecordingWaiter(Executor executor, CallerId caller) {
    this.executor = executor;
    this.caller = caller;
  }

  @Override
  public CallerId caller() {
    return caller;
  }

  @Override
  public RequestTrace trace() {
    return trace;
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public void answer(Indexed<R> result) {
    answers.add(result);
  }

  @Override
  public void fail(RuntimeException failure) {
    failures.add(failure);
  }
}
