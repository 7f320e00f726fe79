package org.consulkv.cache.view;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.cache.view.ViewAnswer.Source;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.Position;
import org.consulkv.server.engine.view.View;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Runs reads on the views of an agent, also as blocking queries. These wait in the same engine as
/// on a server, so equal ones share their evaluation and their encoded result.
///
/// A read that waits, for a change or for a thread, does not keep its view in memory. Only the
/// current version of a view is counted, and each waiter may have seen another one.
///
/// Threading: thread-safe.
public final class ViewReads {
  private static final int MAX_WAITING = 100_000;

  private static final Snapshot NO_TABLES = Snapshot.withoutTables(1);

  private final Views views;
  private final BlockingQueries blocking;
  private final AtomicLong evaluations = new AtomicLong(1);

  /// Receives the outcome of a read. Exactly one of `answer`, `fail` and `forward` is called,
  /// unless the wait is cancelled.
  ///
  /// Threading: its executor.
  public interface Receiver<R> {
    Executor executor();

    CallerId caller();

    /// As [Waiter#trace].
    default RequestTrace trace() {
      return RequestTrace.NONE;
    }

    /// As [Waiter#acceptsGzip].
    default boolean acceptsGzip() {
      return false;
    }

    /// Reports the timeline of the view, before a result from it.
    default void usesTimeline(long id) {}

    void answer(ViewAnswer<Indexed<R>> result);

    void fail(RuntimeException failure);

    /// Reports that a server must answer.
    ///
    /// @param waited the part of a blocking query's wait that has passed
    void forward(Duration waited);

    /// Reports that the read waits.
    void waiting(ParkedQuery wait);

    /// As [org.consulkv.server.engine.gateway.Reader#cached].
    default Indexed<R> cached(Object query, Object version, Supplier<Indexed<R>> evaluation) {
      return evaluation.get();
    }
  }

  /// @param workers evaluate long reads
  /// @param memory counts long reads that wait
  public ViewReads(Views views, Executor workers, Account memory) {
    this.views = views;
    // The engine reuses a result while the index of the snapshot is the same. Views change
    // independently of each other, so each snapshot gets a new index.
    blocking =
        new BlockingQueries(
            () -> Snapshot.withoutTables(evaluations.incrementAndGet()),
            views.context().clock(),
            views.context().timers(),
            workers,
            MAX_WAITING,
            memory);
  }

  /// Starts a read on the receiver's executor.
  ///
  /// @param read must have a subject
  /// @param datacenter empty for this one
  /// @param options only the indexes, the wait and the size count
  public <E, T, R> void read(
      ViewRead<E, T> read,
      String datacenter,
      String token,
      Demand demand,
      QueryOptions options,
      ResultEncoder<T, R> encoder,
      Receiver<R> receiver) {
    new Request<>(read, datacenter, token, demand, options, encoder, receiver).start();
  }

  public Views views() {
    return views;
  }

  /// The number of blocking queries that wait.
  public int waiting() {
    return blocking.parked();
  }

  private static <E, T, R> R encode(
      ViewRead<E, T> read, ResultEncoder<T, R> encoder, View<E> view, Snapshot meter, Views views) {
    meter.visit(2L * view.rows().size());
    boolean filtered = read.isFiltered(view) && encoder.reportsRemoval();
    R response = encoder.encode(read.select(view, meter, views.selections), filtered);
    R marked = read.isBelowThreshold(view) ? encoder.belowThreshold(response) : response;
    if (marked instanceof QueryEvaluator.Measured result) {
      result.refersTo(ViewCopy.memoryOf(view));
    }
    return marked;
  }

  /// A blocking query, which fails when its readers must start again.
  ///
  /// @param from has the timeline and the permissions with which the wait has begun
  /// @param rewinds those of the subscription at that time
  /// @param needsLeader whether it ends with any loss of the subscription, and not only with a
  ///   refusal
  /// @param seen the head of the view that its readers have, if a greater index alone must not wake
  ///   them; see [Subject#sharesIndex]
  private record Query<E, T, R>(
      Views views,
      Subscription<E> subscription,
      ViewRead<E, T> read,
      ResultEncoder<T, R> encoder,
      Position from,
      long rewinds,
      boolean needsLeader,
      View.@Nullable Head seen)
      implements BlockingQuery<R> {
    @Override
    public Indexed<R> evaluate(Snapshot meter, WatchSet watches) {
      SubscriptionState<E> state = subscription.state();
      watches.add(state.replaced());
      View<E> view = state.view();
      if (view == null || (!state.isLive() && (needsLeader || subscription.isRefused()))) {
        throw new Interruption(true);
      }
      if (!view.position().continues(from) || subscription.rewinds() != rewinds) {
        throw new Interruption(false);
      }
      long index =
          seen != null
                  && seen.digest() == view.head().digest()
                  && seen.belowThreshold() == view.head().belowThreshold()
              ? seen.position().index()
              : read.blockingIndex(view);
      return new Indexed<>(index, encode(read, encoder, view, meter, views));
    }
  }

  private static final class Interruption extends ApiException {
    /// False if the view has another timeline or other permissions.
    private final boolean isLost;

    Interruption(boolean isLost) {
      super(ErrorKind.NO_LEADER, "the view was interrupted");
      this.isLost = isLost;
    }
  }

  /// Threading: the receiver's executor.
  private final class Request<E, T, R> implements ParkedQuery {
    private final ViewRead<E, T> read;
    private final String datacenter;
    private final String token;
    private final Demand demand;
    private final QueryOptions options;
    private final ResultEncoder<T, R> encoder;
    private final Receiver<R> receiver;
    private final long startNanos = views.context().clock().nanos();
    private boolean blocks;
    private boolean ended;

    /// That of the last fetch.
    private @Nullable Subscription<E> source;

    private ParkedQuery query = ParkedQuery.ANSWERED;

    /// Undoes what the present wait has registered.
    private Runnable endWait = () -> {};

    Request(
        ViewRead<E, T> read,
        String datacenter,
        String token,
        Demand demand,
        QueryOptions options,
        ResultEncoder<T, R> encoder,
        Receiver<R> receiver) {
      this.read = read;
      this.datacenter = datacenter;
      this.token = token;
      this.demand = demand;
      this.options = options;
      this.encoder = encoder;
      this.receiver = receiver;
      blocks = options.blocks();
    }

    void start() {
      receiver.waiting(this);
      fetch(true);
    }

    private void fetch(boolean isFirst) {
      try {
        Subscription<E> subscription =
            views.subscription(read.subject().orElseThrow(), datacenter, token);
        source = subscription;
        if (isFirst) {
          subscription.countRead(demand);
        }
        CompletableFuture<ViewAnswer<View<E>>> found = views.get(subscription, demand);
        if (!found.isDone()) {
          receiver.trace().enter(Phase.FORWARDING);
        }
        Executor executor = found.isDone() ? Runnable::run : receiver.executor();
        AsyncErrors.whenDone(found, (_, _) -> executor.execute(() -> use(subscription, found)));
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }

    private void use(Subscription<E> subscription, CompletableFuture<ViewAnswer<View<E>>> future) {
      try {
        if (ended) {
          return;
        }
        receiver.trace().enter(Phase.EXECUTION);
        ViewAnswer<View<E>> found = future.join();
        if (found.source() == Source.LAST_KNOWN && !read.acceptsLastKnown()) {
          throw NoViewException.outage("no server answers");
        }
        View<E> view = found.value();
        receiver.usesTimeline(view.position().timeline());
        if (view.index() < options.minIndex()) {
          throw NoViewException.refused("the reader has seen a later state");
        }
        if (blocks
            && !(view.index() < options.index() && options.index() < view.head().restoreIndex())) {
          park(subscription, found);
        } else {
          answerNow(found);
        }
      } catch (RuntimeException failure) {
        fail(failure);
      }
    }

    private void answerNow(ViewAnswer<View<E>> found) {
      View<E> view = found.value();
      // As on a server, a client that has seen this index before a restore gets that of the
      // restore.
      long index =
          view.index() > options.index()
              ? view.index()
              : Math.max(view.index(), view.head().restoreIndex());
      var delivery = new Delivery(found, null);
      // If the view is replaced and collected while the read waits for a thread, a server answers.
      var rows = new WeakReference<>(view);
      BlockingQuery<R> once =
          (meter, _) -> {
            View<E> kept = rows.get();
            if (kept == null) {
              throw new Interruption(true);
            }
            return new Indexed<>(index, encode(read, encoder, kept, meter, views));
          };
      List<Object> key = List.of(read, encoder, view.position(), index);
      Object version = view.version();
      Function<QueryLength, Indexed<R>> evaluation =
          length ->
              receiver.cached(
                  key,
                  version,
                  () -> QueryEvaluator.evaluate(once, NO_TABLES, WatchSet.NONE, length));
      Indexed<R> result;
      try {
        result = QueryEvaluator.ifShort(() -> evaluation.apply(QueryLength.SHORT));
      } finally {
        Reference.reachabilityFence(view);
      }
      if (result != null) {
        delivery.answer(result);
      } else {
        query =
            blocking
                .evaluator()
                .later(options.queryBytes(), () -> evaluation.apply(QueryLength.LONG), delivery);
      }
    }

    private void park(Subscription<E> subscription, ViewAnswer<View<E>> found) {
      View<E> view = found.value();
      boolean isNewer = read.blockingIndex(view) > options.index();
      if (isNewer && (found.source() == Source.LAST_KNOWN || !subscription.state().isLive())) {
        answerNow(found);
        return;
      }
      Position at = view.position();
      var from = new Position(at.timeline(), at.permissions(), 1, at.thresholdPercent());
      boolean hasSeen = view.subject().sharesIndex() && !isNewer && at.index() == options.index();
      var waiting =
          new Query<>(
              views,
              subscription,
              read,
              encoder,
              from,
              subscription.rewinds(),
              !views.outlastsServers(demand),
              hasSeen ? view.head() : null);
      boolean isPrompt = demand.level() != Demand.Level.CACHED;
      subscription.addWaiters(1, isPrompt);
      Timers.Scheduled timer =
          views
              .context()
              .timers()
              .after(
                  Duration.ofNanos(options.waitNanos()).minus(elapsed()),
                  () -> receiver.executor().execute(this::expire));
      endWait =
          () -> {
            endWait = () -> {};
            timer.cancel();
            subscription.addWaiters(-1, isPrompt);
          };
      var delivery = new Delivery(found, subscription);
      ParkedQuery parked = blocking.ask(waiting, options.queryBytes(), options.index(), delivery);
      if (!delivery.isDone) {
        query = parked;
      }
    }

    private Duration elapsed() {
      return Duration.ofNanos(views.context().clock().nanos() - startNanos);
    }

    /// Answers without a further wait.
    private void repeat() {
      endWait.run();
      blocks = false;
      fetch(false);
    }

    private boolean end() {
      endWait.run();
      boolean isFirst = !ended;
      ended = true;
      return isFirst;
    }

    private void fail(RuntimeException failure) {
      Throwable cause = AsyncErrors.cause(failure);
      if (cause instanceof Interruption interruption && !interruption.isLost) {
        repeat();
      } else if (!end()) {
        return;
      } else if (cause instanceof NoViewException || cause instanceof Interruption) {
        receiver.forward(blocks ? elapsed() : Duration.ofNanos(options.waitNanos()));
      } else {
        receiver.fail(cause instanceof RuntimeException known ? known : failure);
      }
    }

    @Override
    public void expire() {
      blocks = false;
      query.expire();
    }

    @Override
    public void cancel() {
      if (end()) {
        query.cancel();
      }
    }

    private final class Delivery implements Waiter<R> {
      private final ViewAnswer<View.Head> found;

      /// Null unless the result may be that of a later view.
      private final @Nullable Subscription<E> subscription;

      private boolean isDone;

      Delivery(ViewAnswer<View<E>> found, @Nullable Subscription<E> subscription) {
        this.found = found.with(found.value().head());
        this.subscription = subscription;
      }

      @Override
      public Executor executor() {
        return receiver.executor();
      }

      @Override
      public CallerId caller() {
        return receiver.caller();
      }

      @Override
      public boolean acceptsGzip() {
        return receiver.acceptsGzip();
      }

      @Override
      public RequestTrace trace() {
        return receiver.trace();
      }

      @Override
      public void answer(Indexed<R> result) {
        isDone = true;
        if (subscription != null
            && (!views.isLive(subscription.state()) || result.index() < seenIndex())) {
          repeat(); // finds out how old the view is, and whether the reader accepts that
        } else if (subscription != null && !blocks && subscription.state().isEmpty()) {
          repeat(); // the wait is over, and the index of what is missing grows without a signal
        } else if (goesBack(result.index())) {
          blocks = false;
          fail(NoViewException.refused("the reader has seen a later state"));
        } else if (end()) {
          receiver.answer(subscription == null ? found.with(result) : live(result));
        }
      }

      /// Whether a blocking query would get an older result than a server has sent for it before.
      private boolean goesBack(long index) {
        return options.blocks()
            && index < options.index()
            && Objects.requireNonNull(source).isBehind(options.index());
      }

      private long seenIndex() {
        return found.value().position().index();
      }

      private ViewAnswer<Indexed<R>> live(Indexed<R> result) {
        Source source = found.source() == Source.LEADER ? Source.LEADER : Source.SERVER;
        long index =
            result.index() > options.index()
                ? result.index()
                : Math.max(result.index(), found.value().restoreIndex());
        boolean wasKnown = found.wasKnown() && result.index() == seenIndex();
        return new ViewAnswer<>(
            new Indexed<>(index, result.value()), source, ViewAnswer.IN_CONTACT, wasKnown);
      }

      @Override
      public void fail(RuntimeException failure) {
        isDone = true;
        Request.this.fail(failure);
      }
    }
  }
}
