package org.consulkv.server.engine.gateway;

import static org.consulkv.server.engine.gateway.History.Event.ANSWERS_NOW;
import static org.consulkv.server.engine.gateway.History.Event.PARKED;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.overload.AdmissionQueue;
import org.consulkv.limits.overload.AdmissionQueue.Ending;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Engine;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.Indexed;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The last stage of a [Read]: evaluates it on this thread if it is short, on another one if it is
/// long, or after a change if it is a blocking query.
///
/// Threading: as its [Envelope].
final class ReadRequest<T, R> extends Request {
  private final Read<T> read;
  private final ResultEncoder<T, R> encoder;
  private final Reader<R> reader;

  /// Set when the read has turned out to be too long for an event loop.
  private boolean isLong;

  ReadRequest(
      Gateway gateway,
      Envelope envelope,
      Read<T> read,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Reader<R> reader) {
    super(gateway, envelope, options);
    this.read = read;
    this.encoder = encoder;
    this.reader = reader;
  }

  @Override
  Operation operation() {
    return read;
  }

  @Override
  QueryOptions barrierOptions() {
    return continuesHere() ? options : QueryOptions.DEFAULT;
  }

  private boolean continuesHere() {
    return read.continuesIn(gateway.engine().reads().uncheckedSnapshot());
  }

  @Override
  void execute(Context context, History history) {
    long startNanos = counters().nowNanos();
    Engine engine = gateway.engine();
    Reservation reservation = engine.reads().uncheckedSnapshot().reservation();
    // The reservation for which the read has to wait if it needs its rows.
    long reservedIndex =
        reservation != null && needsResultOf(reservation, history) ? reservation.index() : 0;
    BlockingQuery<R> query = engine.query(context.caller(), read, encoder, reservedIndex);
    Freshness freshness = Objects.requireNonNull(history.barrier());
    boolean blocks = options.blocks() && !history.has(ANSWERS_NOW) && continuesHere();
    QueryLength inLine =
        gateway.admission().floodsReads(context.caller().id())
            ? QueryLength.BRIEF
            : QueryLength.SHORT;
    Indexed<R> result =
        blocks || isLong ? null : QueryEvaluator.ifShort(() -> evaluate(query, inLine));
    if (result != null) {
      end(Ending.SERVED);
      reader.answer(result, freshness);
    } else if (!blocks && !takeLongPermit(context)) {
      pass(history, context.caller().id()).repeatAfterTurn(gateway.admission().longReads());
    } else {
      if (blocks) {
        end(Ending.SERVED);
      }
      var wait = new Wait<>(this, context.caller(), freshness, blocks, reservedIndex != 0);
      BlockingQueries queries = engine.blocking();
      long bytes = options.queryBytes();
      wait.start(
          blocks
              ? queries.ask(query, bytes, options.index(), wait)
              : queries.evaluator().later(bytes, () -> evaluate(query, QueryLength.LONG), wait),
          this);
    }
    counters().addBusySince(startNanos);
  }

  /// Exchanges the permit for one of long reads, so that these do not take those of short ones.
  /// Priority does not apply to long reads.
  ///
  /// @return false if the request has to wait for it
  private boolean takeLongPermit(Context context) {
    Ticket ticket = envelope.ticket();
    AdmissionQueue longReads = gateway.admission().longReads();
    if (isLong || !envelope.needsAdmission() || ticket.hasHadEffect()) {
      return true;
    }
    isLong = true;
    ticket.leave(envelope.executor());
    return ticket.tryEnter(longReads, context.caller().id());
  }

  private Indexed<R> evaluate(BlockingQuery<R> query, QueryLength length) {
    Snapshot snapshot = gateway.engine().reads().snapshot();
    Object version = query.version(snapshot);
    return version == null
        ? QueryEvaluator.evaluate(query, snapshot, WatchSet.NONE, length)
        : reader.cached(
            query, version, () -> QueryEvaluator.evaluate(query, snapshot, WatchSet.NONE, length));
  }

  @Override
  public void redirected(Redirect redirect) {
    reader.redirected(redirect);
  }

  @Override
  public void fail(Throwable failure) {
    reader.fail(Pass.unwrap(failure));
  }

  /// Waits for a result, which it passes on only if the caller's permissions are still the same.
  /// There may be very many, so it keeps its request only if these can change, or if it may have to
  /// wait for a reservation.
  ///
  /// Threading: thread-safe; guarded by its own lock, which is not held while the reader is called.
  private static final class Wait<R> implements Waiter<R>, ParkedQuery, Runnable {
    private final Reader<R> reader;
    private final Executor executor;
    private final CallerId id;
    private final RequestTrace trace;
    private final Freshness freshness;
    private final @Nullable ReadRequest<?, R> request;
    private final @Nullable Caller caller;
    private final Duration maxLeaderless;
    private final Predicate<Duration> endsStaleWait;
    private volatile ParkedQuery query = ParkedQuery.ANSWERED;
    private @Nullable Future<?> timer;
    private Timers.@Nullable Scheduled otherTimer;
    private @Nullable TokenWatch permissions;
    private boolean ended;
    private final CallerLoad.Counters counters;

    /// A blocking query counts as waiting, and a long read as busy since `startNanos`.
    private final boolean blocks;

    private final long startNanos;
    private boolean isCounted;

    /// Null for a blocking query, which waits without a permit.
    private final @Nullable Ticket ticket;

    /// @param isReserved whether the result may have to wait for a reservation
    Wait(
        ReadRequest<?, R> request,
        Caller caller,
        Freshness freshness,
        boolean blocks,
        boolean isReserved) {
      counters = request.counters();
      this.blocks = blocks;
      ticket = blocks ? null : request.envelope.ticket();
      startNanos = counters.nowNanos();
      maxLeaderless = request.options.toleratedSilence();
      endsStaleWait = request.envelope.sender().endsStaleWait();
      reader = request.reader;
      id = caller.id();
      trace = request.envelope.trace();
      executor = request.envelope.executor();
      this.freshness = freshness;
      boolean isAclDisabled =
          caller.accessor().isEmpty() && caller.authorizer().equals(Authorizer.UNRESTRICTED);
      this.request = isAclDisabled && !isReserved ? null : request;
      this.caller = isAclDisabled ? null : caller;
    }

    void start(ParkedQuery started, ReadRequest<?, R> of) {
      query = started;
      synchronized (this) {
        if (ended) {
          return;
        }
        if (blocks) {
          isCounted = true;
          counters.addWaiting(1);
        }
        long nanos = of.options.waitNanos();
        if (blocks && executor instanceof ScheduledExecutorService loop) {
          timer = loop.schedule(this, nanos, TimeUnit.NANOSECONDS); // saves a change of threads
        } else if (blocks) {
          otherTimer =
              of.gateway
                  .engine()
                  .timers()
                  .after(Duration.ofNanos(nanos), () -> executor.execute(this));
        }
      }
      reader.waiting(this);
      if (blocks && caller != null) {
        keep(TokenWatch.start(of.envelope, caller, this::repeat));
      }
    }

    private synchronized void keep(TokenWatch watch) {
      permissions = watch;
      if (ended) {
        watch.cancel();
      }
    }

    /// Returns true for the one caller that ends the wait.
    private boolean end() {
      boolean first = endOnce();
      if (first && ticket != null) {
        ticket.end(Ending.SERVED, executor);
      }
      return first;
    }

    private synchronized boolean endOnce() {
      if (timer != null) {
        timer.cancel(false);
      }
      if (otherTimer != null) {
        otherTimer.cancel();
      }
      if (permissions != null) {
        permissions.cancel();
      }
      boolean first = !ended;
      ended = true;
      if (first && !blocks) {
        counters.addBusySince(startNanos);
      } else if (first && isCounted) {
        counters.addWaiting(-1);
      }
      return first;
    }

    /// Answers at once with what the caller may read now, or with the reason why it may not.
    private void repeat() {
      if (end()) {
        query.cancel();
        Objects.requireNonNull(request).pass(history().with(ANSWERS_NOW), id).repeat();
      }
    }

    /// The history of a pass after this wait. The token may be refreshed once more, because the
    /// wait may have been long.
    private History history() {
      History parked = History.NONE.with(PARKED).withBarrier(freshness);
      return blocks ? parked : parked.with(ANSWERS_NOW);
    }

    @Override
    public void answer(Indexed<R> result) {
      if (caller != null && caller.unchanged().isEmpty()) {
        repeat();
      } else if (end()) {
        reader.answer(result, freshness);
      }
    }

    @Override
    public void fail(RuntimeException failure) {
      if (!end()) {
        return;
      }
      if (request != null && ReservationWait.causeOf(failure) != null) {
        request.pass(history(), id).failLater(failure);
        return;
      }
      if (CallerLoad.isRefusal(failure)) {
        counters.countRefusal();
      }
      reader.fail(failure);
    }

    @Override
    public boolean endsWithoutLeader(Duration silence) {
      return silence.compareTo(maxLeaderless) > 0
          || endsStaleWait.test(Duration.ofNanos(counters.nowNanos() - startNanos));
    }

    @Override
    public CallerId caller() {
      return id;
    }

    @Override
    public boolean acceptsGzip() {
      return reader.acceptsGzip();
    }

    @Override
    public RequestTrace trace() {
      return trace;
    }

    @Override
    public Executor executor() {
      return executor;
    }

    /// The time of a blocking query is up.
    @Override
    public void run() {
      expire();
    }

    @Override
    public void expire() {
      query.expire();
    }

    @Override
    public void cancel() {
      if (request != null) {
        request.cancelled = true;
      }
      if (end()) {
        query.cancel();
      }
    }
  }
}
