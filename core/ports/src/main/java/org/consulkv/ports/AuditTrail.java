package org.consulkv.ports;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The audit event of one request. The front end opens it with the details of its protocol, and the
/// gateway adds what the request does.
///
/// Threading: thread-safe.
public interface AuditTrail {
  /// For requests that are not audited.
  AuditTrail NONE =
      new AuditTrail() {
        @Override
        public void concerns(Supplier<List<String>> resources) {}

        @Override
        public void denied() {}
      };

  /// The result of [#start] if nothing has to be recorded first.
  CompletableFuture<Void> STARTED = CompletableFuture.completedFuture(null);

  /// Records the start of the request, at the first call.
  ///
  /// @return completes when the request may run
  default CompletableFuture<Void> start() {
    return STARTED;
  }

  /// Names the objects of the request as `kind:name`. A later call replaces the names, unless it
  /// has none.
  void concerns(Supplier<List<String>> resources);

  /// Records that the request, or a part of it, was denied.
  void denied();

  /// Forgets a denial, because the request is repeated with a refreshed token.
  default void retried() {}
}
