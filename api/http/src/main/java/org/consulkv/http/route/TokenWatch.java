package org.consulkv.http.route;

import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.radix.Watch;
import org.jspecify.annotations.Nullable;

/// Ends the wait of a request when its token is deleted or gets other permissions. It never fires
/// on agents that do not store the token.
///
/// Threading: the connection's event loop.
public final class TokenWatch {
  private final ApiRequest request;
  private final Runnable onChange;
  private @Nullable Caller watched;
  private @Nullable Watch watch;
  private boolean cancelled;

  /// @param onChange runs at most once, and must authorize the request again
  public TokenWatch(ApiRequest request, Runnable onChange) {
    this.request = request;
    this.onChange = onChange;
  }

  public void start() {
    if (request.api().access().isEnabled()) {
      // A route that needs no permission has not resolved the token.
      if (request.isAuthenticated()) {
        watch(request.caller());
      } else {
        check();
      }
    }
  }

  private void watch(Caller caller) {
    watched = caller;
    watch = caller.onChange(() -> request.exchange().loop().execute(this::check));
  }

  private void check() {
    if (cancelled) {
      return;
    }
    Caller current;
    try {
      current = request.api().access().authenticate(request.effectiveToken(), AuditTrail.NONE);
    } catch (ApiException e) {
      onChange.run(); // its authorization reports the error
      return;
    }
    if (watched == null || watched.hasSamePermissionsAs(current)) {
      watch(current);
    } else {
      onChange.run();
    }
  }

  public void cancel() {
    cancelled = true;
    if (watch != null) {
      watch.cancel();
    }
  }
}
