package org.consulkv.http.read;

import io.netty.buffer.ByteBufAllocator;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.node.view.Demand;
import org.consulkv.node.view.ViewAnswer;
import org.consulkv.node.view.ViewReads;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.log.Consistency;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.ResultEncoder;
import org.consulkv.server.engine.view.ViewRead;
import org.consulkv.state.Indexed;

/// Sends the result of a read that a client agent answers from a view, or forwards its request.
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

  ViewedRead(ReadHandler reading, ApiRequest request, ReadOptions options, QueryOptions query) {
    this.reading = reading;
    this.request = request;
    this.options = options;
    this.query = query;
  }

  static boolean applies(ReadOptions options, ViewRead<?, ?> read) {
    return options.consistency() != Consistency.CONSISTENT
        && (options.blocks() || options.isCached() || options.consistency() == Consistency.STALE)
        && read.subject().isPresent();
  }

  void start(ViewReads views, ViewRead<?, T> read, ResultEncoder<T, ReadResult<T>> encoder) {
    Demand.Level level =
        options.isCached()
            ? Demand.Level.CACHED
            : options.consistency() == Consistency.STALE
                ? Demand.Level.STALE
                : Demand.Level.LINEARIZABLE;
    var demand =
        new Demand(level, query.maxStale(), options.blocks() || options.isCached(), TIMEOUT);
    views.read(read, request.effectiveToken(), demand, query, encoder, this);
  }

  @Override
  public Executor executor() {
    return request.exchange().loop();
  }

  @Override
  public CallerId caller() {
    return request.callerId();
  }

  @Override
  public void answer(ViewAnswer<Indexed<ReadResult<T>>> answer) {
    ReadResult<T> found = answer.value().value();
    ReadOptions reported =
        options.isCached() && !answer.wasKnown()
            ? options.with(ReadOptions.CacheStatus.MISS)
            : options;
    Freshness freshness =
        switch (answer.source()) {
          case LEADER -> Freshness.CURRENT;
          case SERVER -> Freshness.STALE;
          case LAST_KNOWN -> Freshness.LEADERLESS;
        };
    Response reply =
        reading.head(
            request.reply(found.status()),
            request.route(),
            reported.answered(freshness),
            answer.value(),
            request.hasToken(),
            answer::contact);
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
      request.overrideParameter("wait", Math.max(1, leftMillis * 16 / 17) + "ms");
    }
    request.api().forwarder().of(request).toServer();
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
  public void answerNow() {
    wait.expire();
  }

  @Override
  public void onClientDisconnected() {
    wait.cancel();
  }
}
