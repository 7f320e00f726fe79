package org.consulkv.http.route;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.RetryableWrites;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Connects the requests of the API with the agent's [RetryLoop].
public interface Forwarder {
  /// Whether this agent knows a server of a datacenter.
  boolean knows(String datacenter);

  /// Returns the error for a request that is refused before the gateway, and counts it; otherwise
  /// null. In a storm that is most requests, so they skip all later steps.
  @Nullable RuntimeException refuseOnArrival(ApiRequest request);

  /// Calls [GatewayPasses#serve]: at once, unless many reads are waiting for the first leader of a
  /// server that is starting.
  ///
  /// @param refuse receives the error instead, if the request cannot wait any longer
  void serveInTurn(ApiRequest request, Consumer<RuntimeException> refuse);

  /// As [RetryableWrites#begin].
  CompletableFuture<@Nullable WriteAttempt> beginWrite();

  /// Returns what decides on a request from now on.
  ///
  /// @param attempt that of its first pass through the gateway
  Retries retriesOf(ApiRequest request, @Nullable WriteAttempt attempt);

  /// Receives the passes through the gateway that end without an answer.
  interface Retries {
    void redirected(Redirect redirect);

    void failed(Throwable failure);

    /// Changes a parameter for the agent that the request is forwarded to.
    void overrideParameter(String name, String value);
  }
}
