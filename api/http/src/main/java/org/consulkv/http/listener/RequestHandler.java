package org.consulkv.http.listener;

import java.util.concurrent.CompletableFuture;
import org.consulkv.limits.caller.CallerId;

/// Answers one request.

public interface RequestHandler {
  /// Largest body in bytes that is buffered. A longer body is counted and discarded, and the
  /// request is still handled, so that the error can contain its length.
  long bodyLimit();

  /// Called once, when more than [HttpLimits#SMALL_REQUEST_BYTES] of a body are about to be
  /// buffered. Reading pauses until the result completes. If it fails, the body is discarded.
  default CompletableFuture<Void> admitLarge() {
    return CompletableFuture.completedFuture(null);
  }

  /// Completes with whether the caller has any permission, and never fails. Only then may it have
  /// more streams of HTTP/2 than it could have connections.
  default CompletableFuture<Boolean> hasAnyPermission() {
    return CompletableFuture.completedFuture(false);
  }

  /// Returns the identity of the request's token if it is known here, and otherwise the address.
  default CallerId callerId(CallerId address) {
    return address;
  }

  /// Whether to call [#handle] before the body has arrived and provide the body as
  /// [Exchange#bodyStream].
  default boolean streamsBody() {
    return false;
  }

  /// Answers the request once, now or later, with [Exchange#send] or [Exchange#stream]. Called on
  /// the connection's event loop: must not block.
  void handle(Exchange exchange);
}
