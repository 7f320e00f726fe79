package org.consulkv.cache.view;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Records how a read on the views has ended.
final class RecordedRead<R> implements ViewReads.Receiver<R> {
  volatile @Nullable ViewAnswer<Indexed<R>> answer;
  volatile @Nullable RuntimeException failure;
  volatile boolean isForwarded;
  volatile ParkedQuery wait = ParkedQuery.ANSWERED;
  private final Executor executor;
  private final Consumer<RecordedRead<R>> onEnd;

  RecordedRead(Executor executor, Consumer<RecordedRead<R>> onEnd) {
    this.executor = executor;
    this.onEnd = onEnd;
  }

  boolean hasEnded() {
    return answer != null || failure != null || isForwarded;
  }

  private void end(Runnable record) {
    if (hasEnded()) {
      failure = new IllegalStateException("the read has ended twice");
    }
    record.run();
    onEnd.accept(this);
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public CallerId caller() {
    return CallerId.SYSTEM;
  }

  @Override
  public void answer(ViewAnswer<Indexed<R>> result) {
    end(() -> answer = result);
  }

  @Override
  public void fail(RuntimeException reason) {
    end(() -> failure = reason);
  }

  @Override
  public void forward(Duration waited) {
    end(() -> isForwarded = true);
  }

  @Override
  public void waiting(ParkedQuery started) {
    wait = started;
  }
}
