package org.consulkv.protocol.api;

import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;

/// Requests for the health of services and nodes.
public final class HealthCalls {
  private HealthCalls() {}

  /// Reads the instances of a service, with their nodes and checks.
  public static Request service(Transport agent, String name) {
    return agent.get("/v1/health/service/" + PercentEncoding.segment(name));
  }

  /// Reads the checks of a node.
  public static Request node(Transport agent, String name) {
    return agent.get("/v1/health/node/" + PercentEncoding.segment(name));
  }

  /// Reads the checks that have a status, which may be `any`.
  public static Request state(Transport agent, String status) {
    return agent.get("/v1/health/state/" + PercentEncoding.segment(status));
  }
}
