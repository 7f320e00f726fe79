package org.consulkv.protocol.api;

import java.util.HashMap;
import java.util.Map;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// Requests about sessions.
public final class SessionCalls {
  private SessionCalls() {}

  public static Request create(Transport agent, JsonObject session) {
    return agent.put("/v1/session/create").jsonBody(session);
  }

  public static Request renew(Transport agent, String id) {
    return agent.put("/v1/session/renew/" + PercentEncoding.segment(id)).repeatable();
  }

  public static Request destroy(Transport agent, String id) {
    return agent.put("/v1/session/destroy/" + PercentEncoding.segment(id));
  }

  /// Reads, by ID, whether the end of each session deletes its keys.
  public static Map<String, Boolean> deleteKeys(Transport agent) {
    Map<String, Boolean> deletes = new HashMap<>();
    for (JsonObject session : agent.get("/v1/session/list").sendOk().objects()) {
      deletes.put(session.text("ID"), session.text("Behavior").equals("delete"));
    }
    return deletes;
  }
}
