package org.consulkv.supervisor;

import java.util.function.Consumer;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// Selects whether requests about an instance address the agent's local state or the cluster.
///
/// An agent without agentless registration ignores the parameter, and would change its local
/// instance with the same ID. So [#AGENTLESS] asks the agent before each change. It also checks the
/// response, because a load balancer may send the two requests to different agents.
public enum Placement {
  /// The agent decides by its setting.
  DEFAULT,
  LOCAL,
  AGENTLESS;

  /// Returns the state that has handled a request.
  static Placement of(Response response) {
    return response.header("X-Consul-Agentless").equals("true") ? AGENTLESS : LOCAL;
  }

  Request addTo(Request request) {
    request.paramIf(this != DEFAULT, "agentless", Boolean.toString(this == AGENTLESS));
    return request;
  }

  /// Registers an instance, and returns where it is.
  public Placement register(Transport client, Request registration, JsonObject service) {
    return register(client, registration, service, _ -> {});
  }

  /// @param warnings gets each warning of the agent
  public Placement register(
      Transport client, Request registration, JsonObject service, Consumer<String> warnings) {
    Placement actual = sendOk(client, registration.jsonBody(service), warnings);
    if (this == AGENTLESS && actual != AGENTLESS) {
      String id = idOf(service);
      try {
        LOCAL.addTo(deregistration(client, id)).sendOk().close();
      } catch (ClientError e) {
        throw unsupported(
            "It has registered " + id + " locally; removing that failed: " + e.text());
      }
      throw unsupported("Its local registration was undone");
    }
    return actual;
  }

  /// Sends a change of an existing instance.
  public void change(Transport client, Request request) {
    if (sendOk(client, request, _ -> {}) != AGENTLESS && this == AGENTLESS) {
      throw unsupported("It has changed its local instance instead");
    }
  }

  /// Returns the JSON object that a read returns.
  public JsonObject read(Request request) {
    try (Response response = addTo(request).sendOk()) {
      if (this == AGENTLESS && of(response) != AGENTLESS) {
        throw unsupported("Nothing was read");
      }
      return response.object();
    }
  }

  public static Request deregistration(Transport client, String id) {
    return client.put("/v1/agent/service/deregister/" + PercentEncoding.segment(id));
  }

  public static String idOf(JsonObject service) {
    String id = JsonObject.textOf(service.find("ID"));
    return id.isEmpty() ? JsonObject.textOf(service.find("Name")) : id;
  }

  private Placement sendOk(Transport client, Request request, Consumer<String> warnings) {
    if (this == AGENTLESS) {
      requireSupport(client);
    }
    try (Response response = addTo(request).sendOk()) {
      response.headers("X-Consul-Warning").forEach(warnings);
      return of(response);
    }
  }

  void requireSupport(Transport client) {
    if (ofUnknownId(client) != AGENTLESS) {
      throw unsupported("Nothing was changed");
    }
  }

  /// Whether the agent has the setting.
  public static boolean isAgentlessByDefault(Transport client) {
    return DEFAULT.ofUnknownId(client) == AGENTLESS;
  }

  /// Looks up an ID that no instance has, which needs no permission.
  private Placement ofUnknownId(Transport client) {
    try (Response response = addTo(client.get("/v1/agent/service/" + NodeNames.VIRTUAL)).send()) {
      response.expect(200, 404);
      return of(response);
    }
  }

  private static ClientError unsupported(String outcome) {
    return new ClientError(
        "the agent does not support -agentless, which needs consul-kv. "
            + outcome
            + ". Use another agent, or omit -agentless",
        400);
  }
}
