package org.consulkv.http.read;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.consulkv.cache.view.Demand;
import org.consulkv.cache.view.NoViewException;
import org.consulkv.cache.view.ViewAnswer;
import org.consulkv.cache.view.ViewReads;
import org.consulkv.cache.view.Views;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.ViewedRequests;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.server.engine.view.RowSubject;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;

/// Sends the result of a read that this agent answers from a view, or forwards its request.
///
/// Threading: its connection's event loop.
final class ViewedRead<T> implements ViewReads.Receiver<ReadResult<T>>, PendingResponse {
  /// Longer than a server pauses between two answers about a large service.
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final ReadHandler reading;
  private final ApiRequest request;
  private final ReadOptions options;
  private final QueryOptions query;
  private ParkedQuery wait = ParkedQuery.ANSWERED;
  private long timeline;

  ViewedRead(ReadHandler reading, ApiRequest request, ReadOptions options, QueryOptions query) {
    this.reading = reading;
    this.request = request;
    this.options = options;
    this.query = query;
  }

  /// A default blocking query gains from a view only if its changes travel.
  static boolean applies(ReadOptions options, Subject<?> subject) {
    return options.isCached()
        || options.consistency() == Consistency.STALE
        || (options.blocks() && subject instanceof RowSubject<?>);
  }

  /// As in Consul, `Cache-Control` does not limit a cached answer that is kept up to date.
  private static Demand demand(ApiRequest request, ReadOptions options, boolean canFollow) {
    Demand.Level level =
        options.isCached()
            ? Demand.Level.CACHED
            : options.consistency() == Consistency.STALE
                ? Demand.Level.STALE
                : Demand.Level.LINEARIZABLE;
    Duration maxStale = options.maxStale().orElse(QueryOptions.ANY_AGE);
    String header =
        options.isCached() && canFollow ? "" : request.header(HttpHeaderNames.CACHE_CONTROL);
    boolean follows = options.blocks() || options.isCached();
    if (header.isEmpty()) {
      return new Demand(level, maxStale, follows, TIMEOUT);
    }
    CacheControl control = CacheControl.of(header);
    return new Demand(
        level,
        maxStale,
        Collections.min(List.of(maxStale, control.fresh())),
        Collections.min(List.of(maxStale, control.oldest())),
        follows,
        TIMEOUT,
        false);
  }

  /// Answers with the cached result of an action, which cannot block.
  static <R> void run(
      Views views,
      ApiRequest request,
      ReadOptions options,
      ResultSubject.Whole<R> action,
      BiConsumer<R, ReadOptions> then) {
    // Such a view serves only equal requests, so it knows best whether this one is a hit.
    ReadOptions reported = options.isCached() ? options.with(ReadOptions.CacheStatus.HIT) : options;
    request.follow(
        views
            .get(
                action,
                ViewedRequests.datacenter(request.head()),
                request.effectiveToken(),
                demand(request, options, false))
            .<Runnable>handle((answer, failure) -> {
              if (failure == null) {
                return () ->
                    then.accept(action.toResult(answer.value()), reported.answered(answer));
              }
              return AsyncErrors.cause(failure) instanceof NoViewException
                  ? () -> ViewedRequests.forward(request)
                  : () -> request.fail(AsyncErrors.cause(failure));
            }),
        Runnable::run);
  }

  void start(ViewReads views, ViewRead<?, T> read, ResultEncoder<T, ReadResult<T>> encoder) {
    Demand demand = demand(request, options, true);
    views.read(
        read,
        ViewedRequests.datacenter(request.head()),
        request.effectiveToken(),
        demand,
        query,
        encoder,
        this);
  }

  @Override
  public Executor executor() {
    return request.exchange().loop();
  }

  @Override
  public boolean acceptsGzip() {
    return request.exchange().acceptsGzip();
  }

  @Override
  public RequestTrace trace() {
    return request.exchange().trace();
  }

  @Override
  public CallerId caller() {
    return request.passes().callerId();
  }

  @Override
  public void usesTimeline(long id) {
    timeline = id;
  }

  @Override
  public void answer(ViewAnswer<Indexed<ReadResult<T>>> answer) {
    ReadResult<T> found = answer.value().value();
    Response reply =
        reading.head(
            request.reply(found.status()),
            request.route(),
            options.answered(answer),
            answer.value(),
            request.passes().hasToken());
    if (ReadHandler.wantsTimeline(request)) {
      ReadHandler.addTimeline(reply, timeline);
    }
    ByteBufAllocator allocator = request.exchange().allocator();
    request.send(
        options.blocks() ? found.addSharedTo(reply, allocator) : found.addTo(reply, allocator));
  }

  @Override
  public Indexed<ReadResult<T>> cached(
      Object key, Object version, Supplier<Indexed<ReadResult<T>>> evaluation) {
    return reading.cachedResult(request, key, version, evaluation);
  }

  @Override
  public void fail(RuntimeException failure) {
    request.fail(failure);
  }

  @Override
  public void forward(Duration waited) {
    if (options.blocks() && waited.compareTo(Duration.ofNanos(query.waitNanos() / 16)) > 0) {
      long leftMillis = Duration.ofNanos(query.waitNanos()).minus(waited).toMillis();
      // The server adds up to a sixteenth again.
      request
          .passes()
          .retries()
          .overrideParameter("wait", Math.max(1, leftMillis * 16 / 17) + "ms");
    }
    ViewedRequests.forward(request);
  }

  @Override
  public void waiting(ParkedQuery started) {
    wait = started;
    request.exchange().setPending(this);
  }

  @Override
  public boolean isForChange() {
    return options.blocks();
  }

  @Override
  public boolean waitsByDesign() {
    return false;
  }

  @Override
  public void answerNow() {
    wait.expire();
  }

  @Override
  public void onClientDisconnected() {
    wait.cancel();
  }
}
