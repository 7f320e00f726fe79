package org.consulkv.protocol.presence;

import java.util.function.Consumer;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// Selects whether requests about an instance address the agent's local state or the cluster.
///
/// An agent without agentless registration ignores the parameter, and would change its local
/// instance with the same ID. So [#AGENTLESS] asks the agent before each change. It also checks the
/// response, because a load balancer may send the two requests to different agents.
public enum RegistrationMode {
  /// The agent decides by its setting.
  DEFAULT,
  LOCAL,
  AGENTLESS;

  /// Returns the state that has handled a request.
  static RegistrationMode of(Response response) {
    return response.header("X-Consul-Agentless").equals("true") ? AGENTLESS : LOCAL;
  }

  boolean isHonoredBy(Response response) {
    return this != AGENTLESS || of(response) == AGENTLESS;
  }

  void requireHonoredBy(Response response, String outcome) {
    if (!isHonoredBy(response)) {
      throw unsupported(outcome);
    }
  }

  Request addTo(Request request) {
    return request.paramIf(this != DEFAULT, "agentless", Boolean.toString(this == AGENTLESS));
  }

  /// Registers an instance, and returns where it is.
  ///
  /// @param warnings gets each warning of the agent
  public RegistrationMode register(
      Request registration, JsonObject service, Consumer<String> warnings) {
    Transport client = registration.transport();
    RegistrationMode actual = sendOk(registration.jsonBody(service), warnings);
    if (this == AGENTLESS && actual != AGENTLESS) {
      String id = idOf(service);
      try {
        LOCAL.addTo(RegistrationCalls.deregister(client, id)).sendOk().close();
      } catch (ClientError e) {
        throw unsupported(
            "It has registered " + id + " locally; removing that failed: " + e.text());
      }
      throw unsupported("Its local registration was undone");
    }
    return actual;
  }

  /// Sends a change of an existing instance.
  public void change(Request request) {
    if (sendOk(request, _ -> {}) != AGENTLESS && this == AGENTLESS) {
      throw unsupported("It has changed its local instance instead");
    }
  }

  /// Returns the JSON object that a read returns.
  public JsonObject read(Request request) {
    try (Response response = addTo(request).sendOk()) {
      requireHonoredBy(response, "Nothing was read");
      return response.object();
    }
  }

  public static String idOf(JsonObject service) {
    String id = JsonObject.textOf(service.find("ID"));
    return id.isEmpty() ? JsonObject.textOf(service.find("Name")) : id;
  }

  private RegistrationMode sendOk(Request request, Consumer<String> warnings) {
    if (this == AGENTLESS) {
      requireSupport(request.transport());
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
  private RegistrationMode ofUnknownId(Transport client) {
    try (Response response =
        addTo(RegistrationCalls.service(client, "_agentless")).sendExpecting(200, 404)) {
      return of(response);
    }
  }

  /// Whether the error says that the agent lacks [#AGENTLESS]. No response has this status and
  /// kind.
  public static boolean isUnsupported(ClientError error) {
    return error.status() == 400 && error.kind() == FailureKind.OTHER;
  }

  private static ClientError unsupported(String outcome) {
    return new ClientError(
        "the agent does not support -agentless, which needs consul-kv. "
            + outcome
            + ". Use another agent, or omit -agentless",
        400);
  }
}
