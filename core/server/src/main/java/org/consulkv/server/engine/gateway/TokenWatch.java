package org.consulkv.server.engine.gateway;

import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.radix.Watch;
import org.jspecify.annotations.Nullable;

/// Ends the wait of a request when its token is deleted or gets other permissions. It never fires
/// on agents that do not store the token.
///
/// Threading: thread-safe.
public final class TokenWatch {

  private final Envelope envelope;
  private final Caller original;
  private final Runnable onChange;
  private volatile @Nullable Watch watch;
  private volatile boolean cancelled;

  private TokenWatch(Envelope envelope, Caller original, Runnable onChange) {

    this.envelope = envelope;
    this.original = original;
    this.onChange = onChange;
  }

  /// @param onChange runs at most once, on the executor of the envelope
  public static TokenWatch start(Admitted request, Runnable onChange) {
    return start(request.envelope(), request.caller(), onChange);
  }

  static TokenWatch start(Envelope envelope, Caller caller, Runnable onChange) {
    var watch = new TokenWatch(envelope, caller, onChange);
    watch.follow(caller);
    return watch;
  }

  private void follow(Caller caller) {
    watch = caller.onChange(() -> envelope.execute(this::check));
    if (cancelled) {
      cancel();
    }
  }

  private void check() {
    if (!cancelled) {
      original.unchanged().ifPresentOrElse(this::follow, onChange);
    }
  }

  public void cancel() {
    cancelled = true;
    Watch current = watch;
    if (current != null) {
      current.cancel();
    }
  }
}
