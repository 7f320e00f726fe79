package org.consulkv.protocol.api;

import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;

/// Requests about an agent's services and checks.
public final class RegistrationCalls {
  private RegistrationCalls() {}

  public static Request register(Transport agent) {
    return agent.put("/v1/agent/service/register");
  }

  public static Request deregister(Transport agent, String id) {
    return agent.put("/v1/agent/service/deregister/" + PercentEncoding.segment(id));
  }

  public static Request service(Transport agent, String id) {
    return agent.get("/v1/agent/service/" + PercentEncoding.segment(id));
  }

  public static Request maintenance(Transport agent, String id) {
    return agent.put("/v1/agent/service/maintenance/" + PercentEncoding.segment(id));
  }

  public static Request checks(Transport agent, String filter) {
    return agent.get("/v1/agent/checks").param("filter", filter);
  }
}
