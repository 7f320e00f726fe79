package org.consulkv.benchmarks.fleet;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.cache.view.ViewReads;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;

/// An application that repeats a default blocking query, which its agent answers from a view. It
/// repeats the query at once, and one second after the agent would have had to forward it.
///
/// Threading: one query at a time; [#index] and [#stop] may be called by any thread.
final class Watch<T> implements ViewReads.Receiver<T> {
  private static final Duration WAIT = Duration.ofMinutes(5);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
  private static final Demand DEFAULT =
      new Demand(Demand.Level.LINEARIZABLE, QueryOptions.ANY_AGE, true, Duration.ofSeconds(30));

  private final ViewReads reads;
  private final ViewRead<?, T> read;
  private final Timers timers;
  private final LongAdder failures;
  private final Executor executor;
  private volatile long index;
  private volatile boolean stopped;

  /// @param timers have one thread
  Watch(ViewReads reads, ViewRead<?, T> read, Timers timers, LongAdder failures) {
    this.reads = reads;
    this.read = read;
    this.timers = timers;
    executor = task -> timers.after(Duration.ZERO, task);
    this.failures = failures;
    timers.after(Duration.ZERO, this::query);
  }

  /// The index of the last response.
  long index() {
    return index;
  }

  void stop() {
    stopped = true;
  }

  private void query() {
    if (!stopped) {
      reads.read(
          read,
          "",
          "",
          DEFAULT,
          QueryOptions.DEFAULT.blocking(index, WAIT),
          ResultEncoder.none(),
          this);
    }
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
  public void answer(ViewAnswer<Indexed<T>> result) {
    index = result.value().index();
    timers.after(Duration.ZERO, this::query);
  }

  @Override
  public void fail(RuntimeException failure) {
    forward(Duration.ZERO);
  }

  @Override
  public void forward(Duration waited) {
    if (!stopped) {
      failures.increment();
      timers.after(RETRY_PAUSE, this::query);
    }
  }

  @Override
  public void waiting(ParkedQuery wait) {
    // The query ends with its agent.
  }
}
