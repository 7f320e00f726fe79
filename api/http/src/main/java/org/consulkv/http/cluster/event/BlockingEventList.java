package org.consulkv.http.cluster.event;

import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.membership.event.UserEvents;
import org.consulkv.server.engine.gateway.TokenWatch;
import org.jspecify.annotations.Nullable;

/// A blocking query of `/v1/event/list`, which waits for the next event.
///
/// Threading: its connection's event loop; only [#run] is called by the thread that delivers an
/// event.
final class BlockingEventList implements PendingResponse, Runnable {
  private final ApiRequest request;
  private final UserEvents events;
  private final String name;
  private final long index;
  private @Nullable TokenWatch token;
  private @Nullable Future<?> timer;
  private boolean ended;

  /// @param index the index that the client knows
  BlockingEventList(ApiRequest request, UserEvents events, String name, long index) {
    this.request = request;

    this.events = events;
    this.name = name;
    this.index = index;
  }

  void start(long waitNanos) {
    events.addListener(this);
    request.exchange().setPending(this);
    timer = request.exchange().loop().schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
    token = TokenWatch.start(request.passes().admitted(), this::answerNow);
    answerIfChanged(); // an event may have arrived in the meantime
  }

  @Override
  public void run() {
    request.exchange().loop().execute(this::answerIfChanged);
  }

  private void answerIfChanged() {
    if (!ended && UserEvents.index(events.list(name)) != index) {
      answerNow();
    }
  }

  @Override
  public void answerNow() {
    if (end()) {
      request
          .passes()
          .authorizeAgain(() -> EventRoutes.send(request, events.list(name)), request::fail);
    }
  }

  @Override
  public void onClientDisconnected() {
    end();
  }

  private boolean end() {
    if (ended) {
      return false;
    }
    ended = true;
    if (token != null) {
      token.cancel();
    }
    events.removeListener(this);
    if (timer != null) {
      timer.cancel(false);
    }
    return true;
  }
}
