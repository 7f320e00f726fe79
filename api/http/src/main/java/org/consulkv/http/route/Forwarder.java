package org.consulkv.http.route;

import org.consulkv.server.engine.gateway.Forward;

/// Supplies the gateway with the way to send a request to another agent.
@FunctionalInterface
public interface Forwarder {
  Forward of(ApiRequest request);
}
