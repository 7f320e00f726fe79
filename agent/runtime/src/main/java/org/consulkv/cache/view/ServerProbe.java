package org.consulkv.cache.view;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.routing.router.CallOptions;
import org.consulkv.routing.router.RpcErrors;
import org.consulkv.server.discovery.query.Datacenters;
import org.consulkv.server.engine.log.QueryOptions;

/// Finds out with a cheap call whether a server of this datacenter answers. It repeats the call
/// while none is in reach, so that the agent stops serving stale answers soon after an outage, even
/// if it has no other reason to call a server.
///
/// Threading: thread-safe.
final class ServerProbe implements AutoCloseable {
  /// Enough for the longest pause of the backoff.
  private static final int MANY_FAILURES = 4;

  private final ViewContext context;
  private final BooleanSupplier othersRetry;
  private final SharedCall call;
  private final PeriodicTask loop;

  /// @param othersRetry whether subscriptions call the servers anyway
  ServerProbe(ViewContext context, BooleanSupplier othersRetry) {
    this.othersRetry = othersRetry;
    this.context = context;
    call = new SharedCall(this::send, context.workers(), context.clock());
    loop = new PeriodicTask("server_probe", context.timers(), context::backoff, _ -> round());
    loop.startAfter(PeriodicTask.UNTIL_WOKEN);
    context
        .cluster()
        .router()
        .onUnreachable(() -> context.timers().after(context.backoff(1), loop::wake));
  }

  /// Completes with whether a server has answered a call that started after this one.
  CompletableFuture<Boolean> isAnswered() {
    return call.join().handle((_, failure) -> failure == null || !RpcErrors.isOutage(failure));
  }

  private CompletableFuture<Void> send() {
    return context
        .cluster()
        .execute(new Datacenters(), CallOptions.of("", QueryOptions.STALE).withoutHolding())
        .thenAccept(_ -> {});
  }

  private CompletableFuture<Duration> round() {
    if (context.cluster().router().serversInReach()) {
      return CompletableFuture.completedFuture(PeriodicTask.UNTIL_WOKEN);
    }
    Duration pause = context.backoff(MANY_FAILURES);
    return othersRetry.getAsBoolean()
        ? CompletableFuture.completedFuture(pause)
        : isAnswered().thenApply(_ -> pause);
  }

  @Override
  public void close() {
    loop.close();
  }
}
