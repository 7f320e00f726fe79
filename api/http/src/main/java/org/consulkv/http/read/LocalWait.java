package org.consulkv.http.read;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.engine.gateway.TokenWatch;
import org.jspecify.annotations.Nullable;

/// A blocking query of the agent's own data. Its wait ends once: with a change, when the time is
/// up, when the caller's permissions change, or when the client leaves.
///
/// Threading: its connection's event loop.
public abstract class LocalWait implements PendingResponse {
  protected final ApiRequest request;
  private @Nullable TokenWatch token;
  private @Nullable Future<?> timer;
  private boolean ended;

  protected LocalWait(ApiRequest request) {
    this.request = request;
  }

  /// Whether the data differs from what the client knows.
  protected abstract boolean hasChanged();

  protected abstract void respond();

  protected abstract void unsubscribe();

  /// Responds at once, or waits. Subscribe before this, so that no change is missed.
  protected final void await(long waitNanos) {
    answerIfChanged();
    if (!ended) {
      request.exchange().setPending(this);
      timer = request.exchange().loop().schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
      token = TokenWatch.start(request.passes().admitted(), this::answerNow);
    }
  }

  /// Called on any thread when the data may have changed.
  protected final void wake() {
    request.exchange().loop().execute(this::answerIfChanged);
  }

  private void answerIfChanged() {
    if (!ended && hasChanged()) {
      answerNow();
    }
  }

  @Override
  public final void answerNow() {
    if (!ended) {
      end();
      respond();
    }
  }

  @Override
  public final void onClientDisconnected() {
    end();
  }

  private void end() {
    ended = true;
    unsubscribe();
    if (token != null) {
      token.cancel();
    }
    if (timer != null) {
      timer.cancel(false);
    }
  }
}
