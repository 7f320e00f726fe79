package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Reservation;
import org.consulkv.state.radix.Watch;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The wait of a query for keys that a command in the background is changing (ADR 0686).
final class ReservationWait {
  private static final Duration MAX_WAIT = Duration.ofSeconds(10);

  private ReservationWait() {}

  /// Returns the reservation that has caused a failure; null if it has another cause.
  static @Nullable Reservation causeOf(@Nullable Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof Reservation.Conflict conflict) {
        return conflict.reservation();
      }
    }
    return null;
  }

  /// Completes at the end of the reservation, or fails with an [ApiException] after a timeout.
  static CompletableFuture<Boolean> start(Reservation reservation, Timers timers) {
    var ended = new CompletableFuture<Boolean>();
    var watches = new WatchSet();
    reservation.watchEnd(watches);
    Watch watch = watches.onChange(() -> ended.complete(true));
    Timers.Scheduled timeout =
        timers.after(MAX_WAIT, () -> ended.completeExceptionally(timedOut()));
    AsyncErrors.whenDone(
        ended,
        (_, _) -> {
          watch.cancel();
          timeout.cancel();
        });
    return ended;
  }

  private static ApiException timedOut() {
    return new ApiException(
        ErrorKind.OVERLOADED,
        "timed out waiting for a large rollback or sync of keys; try again later, or use a stale"
            + " read");
  }
}
