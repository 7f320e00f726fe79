package org.consulkv.http.route;

import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.WriteAttempt;
import org.jspecify.annotations.Nullable;

/// Connects the requests of the API with the agent's [RetryLoop].
public interface Forwarder {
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
