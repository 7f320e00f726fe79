package org.consulkv.registry.maintenance;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.discovery.catalog.Maintenance;
import org.consulkv.server.discovery.catalog.Maintenance.Change;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// The changes that wait on the leader until their agents fetch and confirm them. A ticket is the
/// random name of one. It is no secret: all members of the pool see it.
///
/// Threading: guarded by its own lock, which is not held while futures complete.
final class Tickets {
  static final Duration TIMEOUT = Duration.ofSeconds(8);
  static final int MAX_OPEN = 256;

  private final BiPredicate<String, String> notifier;
  private final Timers timers;
  private final RandomSource randomSource;
  private final Map<String, Open> open = new HashMap<>();

  private record Open(Change change, CompletableFuture<Void> result, boolean redeemed) {}

  /// @param notifier sends a ticket (second argument) to a node; returns false if it is not alive
  Tickets(BiPredicate<String, String> notifier, Timers timers, RandomSource randomSource) {
    this.notifier = notifier;
    this.timers = timers;
    this.randomSource = randomSource;
  }

  /// Completes when the agent has confirmed the change.
  CompletableFuture<Void> issue(Change change) {
    String ticket = randomSource.uuid().toString();
    var result = new CompletableFuture<Void>();
    synchronized (this) {
      if (open.size() >= MAX_OPEN) {
        return CompletableFuture.failedFuture(
            new ApiException(
                ErrorKind.OVERLOADED,
                "Too many maintenance mode changes are pending; try again later"));
      }
      open.put(ticket, new Open(change, result, false));
    }
    Timers.Scheduled expiry =
        timers.after(
            TIMEOUT, () -> fail(ticket, "did not answer within " + TIMEOUT.toSeconds() + " s"));
    var _ = result.whenComplete((_, _) -> expiry.cancel());
    if (!notifier.test(change.node(), ticket)) {
      fail(ticket, "is not running or cannot be reached");
    }
    return result;
  }

  /// Returns the change to the first call for a ticket, and takes the result from the second. The
  /// caller must be authorized for the node that it names.
  List<Change> redeem(Maintenance.Redeem call) {
    Open found;
    synchronized (this) {
      found = open.get(call.ticket());
      if (found == null
          || !found.change().node().equals(call.node())
          || found.redeemed() != call.done()) {
        return List.of();
      }
      if (!call.done()) {
        open.put(call.ticket(), new Open(found.change(), found.result(), true));
        return List.of(found.change());
      }
      open.remove(call.ticket());
    }
    if (call.error().isEmpty()) {
      found.result().complete(null);
    } else {
      ErrorKind kind = call.notFound() ? ErrorKind.NOT_FOUND : ErrorKind.REFUSED;
      found.result().completeExceptionally(new ApiException(kind, call.error()));
    }
    return List.of();
  }

  private void fail(String ticket, String problem) {
    Open found;
    synchronized (this) {
      found = open.remove(ticket);
    }
    if (found != null) {
      String message =
          "The agent of node "
              + Quoting.go(found.change().node())
              + " "
              + problem
              + (found.redeemed()
                  ? "; it may have changed its maintenance mode"
                  : "; its maintenance mode is unchanged");
      found.result().completeExceptionally(new ApiException(ErrorKind.UNREACHABLE, message));
    }
  }
}
