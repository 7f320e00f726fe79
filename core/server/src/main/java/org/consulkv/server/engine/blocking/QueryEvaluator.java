package org.consulkv.server.engine.blocking;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.limits.queuing.FairQueue;
import org.consulkv.limits.queuing.FairQueue.QueueLimits;
import org.consulkv.limits.queuing.WorkerThreads;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.error.Overload;
import org.consulkv.state.HeapSize;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Tables;
import org.jspecify.annotations.Nullable;

/// Bounds the evaluation of queries by the rows that they visit. A query is first tried on its
/// event loop. If it is too long for that, it is evaluated again on another thread, a few at a
/// time. If its result would not fit into memory, it is refused.
///
/// Threading: thread-safe.
public final class QueryEvaluator {
  /// About a millisecond of work.
  private static final long SHORT_ROWS = 16_384;

  private static final long BRIEF_ROWS = 256;

  private static final long MAX_ROWS = HeapShare.OUTPUT.bytes() / RowMeter.ROW_BYTES;

  /// The memory of a request that waits for its evaluation, without its query and
  /// [FairQueue#WAITER_BYTES].
  private static final int REQUEST_BYTES = 1024;

  private static final ScopedValue<RowMeter> ON_EVENT_LOOP = ScopedValue.newInstance();

  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private final Executor workers;
  private final FairQueue fairQueue;

  /// A result that accounts for its memory while it is sent.
  public interface Measured {
    /// Receives the estimated memory, without that of the rows, before the result is shared.
    ///
    /// @param stateMark the [OutputBudget#stateMark] before the evaluation
    void measured(long bytes, long stateMark);

    /// Receives the memory of the rows, if they are not those of a server's state. The server
    /// counts its rows when it replaces them.
    default void refersTo(OutputBudget.Shared rows) {}

    /// Estimates the length of the response that each waiter gets; 0 if it is not known.
    default long responseBytes() {
      return 0;
    }

    /// Does the work that visits the whole result, so that no event loop has to do it later.
    default void prepare() {}
  }

  /// @param workers at least [WorkerThreads#FOR_REQUESTS] threads
  /// @param waiting counts the requests that wait for their first evaluation
  public QueryEvaluator(Executor workers, Account waiting, Timers timers) {
    this.workers = workers;
    fairQueue =
        FairQueue.forWork(
            WorkerThreads.FOR_REQUESTS, new QueueLimits(waiting, MAX_WAIT, timers, new Refusal()));
  }

  /// A full queue has had status 503 since release 1.0.0, which therefore stays.
  private static final class Refusal implements FairQueue.Refusal {
    @Override
    public RuntimeException of(boolean heavy) {
      return Overload.of("long queries").of(heavy);
    }

    @Override
    public RuntimeException whenFull(boolean heavy) {
      return of(false);
    }
  }

  /// A result, and the number of rows that were visited for it.
  ///
  /// @param responseBytes as [Measured#responseBytes]
  record Evaluation<R>(Indexed<R> result, long rows, long responseBytes) {
    /// Whether its waiters use the [LargeResultShare].
    boolean hasLargeResponse() {
      return responseBytes >= LargeResultShare.LARGE_BYTES;
    }

    long sendNanos(Waiter<R> waiter) {
      return LargeResultShare.sendNanos(responseBytes, waiter.acceptsGzip());
    }
  }

  public static <R> Indexed<R> evaluate(
      BlockingQuery<R> query, Snapshot snapshot, WatchSet watches, QueryLength length) {
    return measure(query, snapshot, watches, length).result();
  }

  static <R> Evaluation<R> measure(
      BlockingQuery<R> query, Snapshot snapshot, WatchSet watches, QueryLength length) {
    var meter = meterFor(length);
    long stateMark = OutputBudget.PROCESS.stateMark();
    try {
      Snapshot metered = snapshot.metered(meter);
      Indexed<R> result =
          length != QueryLength.LONG
              ? ScopedValue.where(ON_EVENT_LOOP, meter).call(() -> query.evaluate(metered, watches))
              : query.evaluate(metered, watches);
      long rows = meter.stop();
      long responseBytes = 0;
      if (result.value() instanceof Measured value) {
        responseBytes = value.responseBytes();
        value.measured(rows * RowMeter.ROW_BYTES, stateMark);
        if (length == QueryLength.LONG) {
          value.prepare();
        }
      }
      return new Evaluation<>(result, rows, responseBytes);
    } catch (RowMeter.Exceeded e) {
      throw length != QueryLength.LONG ? e : tooLarge(e);
    }
  }

  /// Estimates the memory that a query has built for its result, such as a record for each row. The
  /// number of visited rows says little about that. It visits the result, so use it only for long
  /// ones.
  public static long builtBytes(Object result) {
    // At this size, it is the only long response. Beyond it, the budget would close even that one.
    return HeapSize.withoutRows(result, Tables.SCHEMA, 2 * HeapShare.OUTPUT.bytes());
  }

  private static RowMeter meterFor(QueryLength length) {
    return new RowMeter(
        switch (length) {
          case BRIEF -> BRIEF_ROWS;
          case SHORT -> SHORT_ROWS;
          case LONG -> MAX_ROWS;
        });
  }

  /// Returns the result of a [QueryLength#SHORT] evaluation; null if it has to be repeated on
  /// another thread.
  public static <T> @Nullable T ifShort(Supplier<T> evaluation) {
    try {
      return evaluation.get();
    } catch (RowMeter.Exceeded isLong) {
      return null;
    }
  }

  /// Reports that the current evaluation is slow for another reason than its number of rows.
  ///
  /// @throws RowMeter.Exceeded if it has to be repeated on another thread
  public static void reportSlow() {
    ON_EVENT_LOOP.orElse(RowMeter.NONE).add(SHORT_ROWS + 1);
  }

  /// Runs a read that is no [BlockingQuery].
  public static <T> T bounded(Snapshot snapshot, QueryLength length, Function<Snapshot, T> read) {
    var meter = meterFor(length);
    try {
      return read.apply(snapshot.metered(meter));
    } catch (RowMeter.Exceeded e) {
      throw length != QueryLength.LONG ? e : tooLarge(e);
    } finally {
      var _ = meter.stop();
    }
  }

  private static ApiException tooLarge(RowMeter.Exceeded cause) {
    return new ApiException(
        ErrorKind.OVERLOADED,
        "the query reads more than "
            + MAX_ROWS
            + " rows; ask for less, or give the server a larger heap (-Xmx)",
        cause);
  }

  /// Evaluates a long query that does not block, unless it is cancelled before its turn.
  public <R> ParkedQuery later(long queryBytes, Supplier<Indexed<R>> evaluation, Waiter<R> waiter) {
    return defer(
        queryBytes,
        waiter,
        receiver -> {
          receiver.answer(evaluation.get());
          return ParkedQuery.ANSWERED;
        });
  }

  /// Asks a query on another thread in the turn of the waiter's caller, or fails the waiter.
  <R> ParkedQuery defer(long queryBytes, Waiter<R> waiter, Function<Waiter<R>, ParkedQuery> ask) {
    var deferred = new DeferredQuery<R>(waiter);
    AsyncErrors.whenDone(
        supply(
            waiter.caller(),
            queryBytes,
            () -> {
              deferred.start(ask);
              return true;
            }),
        (_, failure) -> {
          if (failure != null) {
            deferred.fail(LogErrors.translate(failure));
          }
        });
    return deferred;
  }

  /// Runs the first evaluation for a request in its caller's turn. The result fails with an
  /// [ApiException] if it gets none.
  ///
  /// @param queryBytes the memory of the query
  public <T> CompletableFuture<T> supply(CallerId caller, long queryBytes, Supplier<T> evaluation) {
    return fairQueue.run(
        caller,
        1,
        REQUEST_BYTES + queryBytes,
        () -> CompletableFuture.supplyAsync(evaluation, task -> onWorker(caller, task)));
  }

  /// Runs an evaluation for waiters that were admitted already.
  void execute(CallerId caller, Runnable evaluation) {
    fairQueue.executor(caller, task -> onWorker(caller, task)).execute(evaluation);
  }

  private void onWorker(CallerId caller, Runnable evaluation) {
    workers.execute(() -> {
      OutputBudget.PROCESS.awaitRoom(() -> fairQueue.wouldDelayBystander(caller));
      evaluation.run();
    });
  }
}
