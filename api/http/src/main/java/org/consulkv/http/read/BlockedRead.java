package org.consulkv.http.read;

import java.util.Objects;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.Api;
import org.consulkv.http.route.ApiErrors;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.http.route.Route;
import org.consulkv.server.engine.blocking.ParkedQuery;
import org.consulkv.server.engine.error.LogErrors;
import org.consulkv.server.engine.gateway.Reader;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.state.Indexed;
import org.jspecify.annotations.Nullable;

/// Sends the result of a blocking query. There may be very many, so it does not keep the request
/// while it waits.
///
/// Threading: its connection's event loop.
final class BlockedRead<T> implements Reader<ReadResult<T>>, PendingResponse {
  private final ReadHandler reading;
  private final Api api;
  private final Route route;
  private final Exchange exchange;
  private final ReadOptions options;
  private final ResponseSettings settings;
  private final boolean hasToken;
  private final boolean wantsTimeline;

  /// Null once the query waits.
  private @Nullable ApiRequest request;

  private ParkedQuery wait = ParkedQuery.ANSWERED;

  BlockedRead(ReadHandler reading, ApiRequest request, ReadOptions options) {
    this.reading = reading;
    this.request = request;
    api = request.api();
    route = request.route();
    exchange = request.exchange();
    this.options = options;
    settings = request.head().settings();
    hasToken = request.passes().hasToken();
    wantsTimeline = ReadHandler.wantsTimeline(request);
  }

  @Override
  public void answer(Indexed<ReadResult<T>> result, Freshness freshness) {
    ReadResult<T> found = result.value();
    Response reply =
        reading.head(
            api.reply(found.status(), settings),
            route,
            options.answered(freshness),
            result,
            hasToken);
    if (wantsTimeline) {
      reading.addTimeline(reply);
    }
    exchange.send(found.addSharedTo(reply, exchange.allocator()));
  }

  @Override
  public void redirected(Redirect redirect) {
    Objects.requireNonNull(request).passes().redirected(redirect);
  }

  @Override
  public void fail(RuntimeException failure) {
    if (request != null) {
      request.fail(failure);
    } else if (exchange.isForwarded() && LogErrors.isNoLeader(failure)) {
      exchange.returnToSender(failure);
    } else {
      exchange.send(api.failure(route, "GET", settings, failure, ApiErrors.Progress.READ_ONLY));
    }
  }

  @Override
  public void waiting(ParkedQuery started) {
    boolean isOutdated = request != null && reading.hasMissedPermissions(request, options.index());
    request = null;
    wait = started;
    exchange.setPending(this);
    if (isOutdated) {
      started.expire();
    }
  }

  @Override
  public boolean acceptsGzip() {
    return exchange.acceptsGzip();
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
