package org.consulkv.http.security.audit;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.acl.Authenticator;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.jspecify.annotations.Nullable;

/// Records the calls of agents that change something, with the guarantees of HTTP requests.
///
/// Threading: thread-safe.
public record AuditedCalls(AuditLog log, Authenticator access) implements CallAudit.Recorder {

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> record(
      CallAudit.Call request, Function<AuditTrail, CompletableFuture<T>> action) {
    Instant arrived = log.now();
    return access
        .accessorOf(request.token())
        .thenCompose(accessor -> {
          var event =
              new AuditEvent(
                  log.nextId(), AuditEvent.CALL, arrived, accessor, AuditEvent.requestOf(request));
          var trail = new Trail();
          trail.concerns(request.resources());
          return log.append(event.start(trail.resources), false)
              .thenAccept(AuditedExchange::requireStored)
              .thenCompose(_ -> action.apply(trail))
              .whenComplete((_, failure) -> {
                var _ =
                    log.append(
                        event.complete(log.now(), 0, trail.outcome(failure), trail.resources),
                        true);
              });
        });
  }

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> recordRead(
      CallAudit.Call request, Function<AuditTrail, CompletableFuture<T>> action) {
    if (log.includesReads()) {
      return record(request, action);
    }
    Instant arrived = log.now();
    var trail = new Trail();
    // A token that is revoked during a blocking query can no longer be looked up.
    return access
        .accessorOf(request.token())
        .thenCompose(accessor ->
            action
                .apply(trail)
                .whenComplete((_, failure) -> {
                  if (trail.isDenied(failure)) {
                    var event =
                        new AuditEvent(
                            log.nextId(),
                            AuditEvent.CALL,
                            arrived,
                            accessor,
                            AuditEvent.requestOf(request));
                    List<String> resources =
                        trail.resources.isEmpty() ? request.resources().get() : trail.resources;
                    var _ =
                        log.append(
                            event.complete(log.now(), 0, trail.outcome(failure), resources), true);
                  }
                }));
  }

  /// Threading: thread-safe.
  private static final class Trail extends RecordedTrail {

    /// An unknown token, and a denial by the leader, do not pass the trail.
    boolean isDenied(@Nullable Throwable failure) {
      Throwable cause = failure == null ? null : AsyncErrors.cause(failure);
      Throwable reason = cause instanceof RpcException ? cause.getCause() : cause;
      return denied || (reason != null && PermissionDeniedException.isDenial(reason));
    }

    String outcome(@Nullable Throwable failure) {
      if (isDenied(failure)) {
        return "denied";
      }
      if (failure == null) {
        return "success";
      }
      return AsyncErrors.cause(failure) instanceof CancellationException ? "cancelled" : "error";
    }
  }
}
