package org.consulkv.http.audit;

import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.node.acl.AccessControl;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Records the calls of agents that change something, with the guarantees of HTTP requests.
///
/// Threading: thread-safe.
public record AuditedCalls(AuditLog log, AccessControl access) implements CallAudit.Recorder {

  @Override
  public <T extends @Nullable Object> CompletableFuture<T> record(
      CallAudit.Call call, Supplier<CompletableFuture<T>> action) {
    Instant arrived = log.now();
    return access
        .accessorOf(call.token())
        .thenCompose(accessor -> {
          var event =
              new AuditEvent(
                  log.nextId(), AuditEvent.CALL, arrived, accessor, AuditEvent.requestOf(call));
          List<String> resources = call.resources().get();
          return log.append(event.start(resources), false)
              .thenAccept(AuditedExchange::requireStored)
              .thenCompose(_ -> action.get())
              .whenComplete((_, failure) -> {
                var _ = log.append(event.complete(log.now(), 0, outcome(failure), resources), true);
              });
        });
  }

  private static String outcome(@Nullable Throwable failure) {
    if (failure == null) {
      return "success";
    }
    return AsyncErrors.cause(failure) instanceof ApiException error
            && error.kind() == ErrorKind.FORBIDDEN
        ? "denied"
        : "error";
  }
}
