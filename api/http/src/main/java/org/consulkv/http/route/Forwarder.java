package org.consulkv.http.route;

import java.util.concurrent.CompletableFuture;
import org.consulkv.routing.router.RetryableWrite;
import org.consulkv.server.engine.gateway.Forward;

/// Supplies the gateway with the way to send a request to another agent.

public interface Forwarder {
  Forward of(ApiRequest request);

  /// Starts the retryable write of a request from this agent's own client.
  CompletableFuture<RetryableWrite> beginWrite(ApiRequest request);
}
