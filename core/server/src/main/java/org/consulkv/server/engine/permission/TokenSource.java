package org.consulkv.server.engine.permission;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.engine.error.ApiException;

/// Resolves tokens locally on servers, and through a server on client agents.
public interface TokenSource {
  /// Returns the permissions of a token as far as they are known here. Does not block.
  ///
  /// @param secret empty for none
  /// @throws ApiException if there is no such token
  ResolvedToken resolve(String secret);

  /// As [#resolve], for a caller whose permissions can be resolved again.
  default Caller authenticate(String secret, AuditTrail audit, CallerId address) {
    return Caller.of(() -> resolve(secret), audit, address);
  }

  /// As [#authenticate(String, AuditTrail, CallerId)], for a look at the permissions that starts no
  /// work.
  default Caller authenticate(String secret) {
    return authenticate(secret, AuditTrail.NONE, CallerId.SYSTEM);
  }

  /// Completes when [#resolve] knows the token, which is usually at once. Never fails.
  default CompletableFuture<Void> load(String secret) {
    return CompletableFuture.completedFuture(null);
  }

  /// Completes when newer data may be available here, also after a failure; empty if there is no
  /// other source.
  Optional<CompletableFuture<Void>> refresh(String secret);

  /// Completes with whether a server has reported within the time to live that the token exists.
  /// Asks a server if necessary, and never fails.
  CompletableFuture<Boolean> confirm(String secret);

  /// Whether [#resolve] succeeds.
  default boolean isValid(String secret) {
    try {
      ResolvedToken _ = resolve(secret);
      return true;
    } catch (ApiException _) {
      return false;
    }
  }
}
