package org.consulkv.http.audit;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.node.acl.Authenticator;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.CallAudit;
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

  /// Threading: thread-safe.
  private static final class Trail implements AuditTrail {
    private volatile List<String> resources = List.of();
    private volatile boolean denied;

    @Override
    public void concerns(Supplier<List<String>> names) {
      List<String> found = names.get();
      if (!found.isEmpty()) {
        resources = List.copyOf(found);
      }
    }

    @Override
    public void denied() {
      denied = true;
    }

    /// An unknown token, and a denial by the leader, do not pass the trail.
    String outcome(@Nullable Throwable failure) {
      if (denied
          || (failure != null && PermissionDeniedException.isDenial(AsyncErrors.cause(failure)))) {
        return "denied";
      }
      return failure == null ? "success" : "error";
    }
  }
}
