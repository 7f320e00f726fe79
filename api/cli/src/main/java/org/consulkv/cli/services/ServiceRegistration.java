package org.consulkv.cli.services;

import java.time.Duration;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.json.JsonObject;

/// One instance with a TTL check on an agent, which may lose it at any time.
///
/// Threading: guarded by its own lock, which is held during requests, so that a heartbeat cannot
/// register the instance again after [#deregister].
public final class ServiceRegistration {
  /// More than the two seconds for which an agent waits for its servers.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Client client;
  private final JsonObject service;
  private final String id;
  private boolean registered;
  private boolean ended;

  /// @param service has an `ID`, and a TTL check with the [#checkId]
  public ServiceRegistration(Client client, JsonObject service) {
    this.client = client;
    this.service = service;
    id = JsonObject.textOf(service.find("ID"));
  }

  public static String checkId(String serviceId) {
    return "service:" + serviceId;
  }

  /// Sends the definition, with which a new instance is critical.
  ///
  /// @return the response, whose status the caller must check
  synchronized Response register() {
    Response response =
        client
            .withTimeout(TIMEOUT)
            .put("/v1/agent/service/register")
            .param("replace-existing-checks", "true")
            .jsonBody(service)
            .send();
    registered = response.status() == 200;
    return response;
  }

  /// Makes the instance passing, and registers it first if the agent does not have it.
  public synchronized void heartbeat() {
    if (ended) {
      throw new ClientError("the instance is deregistered");
    }
    if (registered) {
      Response response = pass(client.withTimeout(TIMEOUT)).send();
      if (!isUnknown(response)) {
        requireOk(response);
        return;
      }
    }
    requireOk(register());
  }

  public Request pass(Client through) {
    return through.put("/v1/agent/check/pass/" + PercentEncoding.segment(checkId(id)));
  }

  /// Removes the instance for good. It may be repeated.
  public synchronized void deregister() {
    ended = true;
    String path = "/v1/agent/service/deregister/" + PercentEncoding.segment(id);
    Response response = client.withTimeout(TIMEOUT).put(path).send();
    if (!isUnknown(response)) {
      requireOk(response);
    }
  }

  /// Old releases of HashiCorp Consul answer with status 500.
  private static boolean isUnknown(Response response) {
    if (response.status() != 404 && response.status() != 500) {
      return false;
    }
    ClientError error = response.unexpected();
    if (response.status() == 500 && !error.text().matches("(?s).*(Unknown|associated TTL).*")) {
      throw error;
    }
    return true;
  }

  private static void requireOk(Response response) {
    response.expect(200);
    response.close();
  }
}
