package org.consulkv.http.read;

import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.Api;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.TokenWatch;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.Waiter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.PreparedRead;
import org.consulkv.state.Indexed;
import org.consulkv.state.radix.RowMeter;
import org.jspecify.annotations.Nullable;

/// A blocking query of one client. There may be very many, so each uses little memory.
///
/// Threading: its connection's event loop.
final class BlockedRead<T> implements Waiter<ReadResult<T>>, PendingResponse, Runnable {
  private final ReadHandler reading;
  private final Api api;
  private final Route route;
  private final Exchange exchange;
  private final ReadOptions options;
  private final ResponseSettings settings;
  private final long queryBytes;
  private @Nullable ParkedQuery parked;
  private @Nullable Future<?> timer;
  private boolean ended;

  /// Fires when the caller's permissions change; null without access control.
  private @Nullable TokenWatch permissions;

  private final boolean hasToken;

  BlockedRead(ReadHandler reading, ApiRequest request, ReadOptions options) {
    this.reading = reading;
    api = request.api();
    route = request.route();
    exchange = request.exchange();
    this.options = options;
    settings = request.settings();
    queryBytes = ReadHandler.queryBytes(request);
    hasToken = request.hasToken();
  }

  void ask(PreparedRead<ReadResult<T>> read, long waitNanos) {
    ParkedQuery place = read.await(options.index(), queryBytes, this);
    if (!ended) {
      parked = place;
      exchange.setPending(this);
      timer = exchange.loop().schedule(this, waitNanos, TimeUnit.NANOSECONDS);
    }
  }

  /// Resolves the caller's token again whenever its permissions may have changed. If they have, the
  /// wait ends: the caller gets what it may read now, or an error.
  ///
  /// @param again returns the query with the new permissions
  void watchPermissions(ApiRequest request, Supplier<PreparedRead<ReadResult<T>>> again) {
    if (!ended) {
      permissions = new TokenWatch(request, () -> answerAgain(request, again));
      permissions.start();
    }
  }

  private void answerAgain(ApiRequest request, Supplier<PreparedRead<ReadResult<T>>> again) {
    try {
      request.authorize();
      cancelQuery();
      answerFromNow(request, again.get());
    } catch (ApiException refused) {
      cancelQuery();
      fail(refused);
    }
  }

  private void answerFromNow(ApiRequest request, PreparedRead<ReadResult<T>> read) {
    PreparedRead.Pinned<ReadResult<T>> state = read.pin();
    try {
      answer(reading.evaluate(request, read, state, QueryEvaluator.Place.EVENT_LOOP));
    } catch (RowMeter.Exceeded isLong) {
      reading.evaluateLater(
          request, read, () -> state, new LongRead<>(request, this::answer, this::fail));
    }
  }

  private void cancelQuery() {
    if (parked != null) {
      parked.cancel();
    }
  }

  @Override
  public Executor executor() {
    return exchange.loop();
  }

  @Override
  public void answer(Indexed<ReadResult<T>> result) {
    if (end()) {
      ReadResult<T> found = result.value();
      Response reply =
          reading.head(api.reply(found.status(), settings), route, options, result, hasToken);
      exchange.send(found.addSharedTo(reply, exchange.allocator()));
    }
  }

  @Override
  public void fail(RuntimeException failure) {
    if (end()) {
      exchange.send(api.failure(route, "GET", settings, failure));
    }
  }

  /// Called when the time of the blocking query is up: sends the current result.
  @Override
  public void run() {
    answerNow();
  }

  @Override
  public void answerNow() {
    if (parked != null) {
      parked.expire();
    }
  }

  @Override
  public void onClientDisconnected() {
    if (end() && parked != null) {
      parked.cancel();
    }
  }

  private boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    if (permissions != null) {
      permissions.cancel();
    }
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
    return true;
  }
}
