package org.consulkv.cli.services;

import java.time.Duration;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.client.Retry;
import org.consulkv.cli.json.JsonObject;

/// One instance with a TTL check, which the agent or the cluster may lose at any time.
///
/// Once the instance is known to be agentless, its heartbeats and its deregistration say so. They
/// then also work on an agent without the setting. A registration asks only for what the user did,
/// because that request raises the state version.
///
/// Threading: guarded by its own lock, which is held during requests, so that a heartbeat cannot
/// register the instance again after [#deregister].
public final class ServiceRegistration {
  /// More than the two seconds for which an agent waits for its servers.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// No agent removes an agentless instance before it has been critical for minutes.
  private static final Duration DEREGISTRATION_RETRIES = Duration.ofSeconds(8);

  private final Client client;
  private final JsonObject service;
  private final String id;
  private final Placement requested;

  /// Lets several agents be tried within the TTL if connections hang.
  private final Duration agentlessTimeout;

  private volatile Placement placement;
  private boolean registered;
  private boolean ended;

  /// @param service has an `ID`, and a check with the [#checkId] and this TTL
  public ServiceRegistration(Client client, JsonObject service, Duration ttl, Placement requested) {
    this.client = client;
    this.service = service;
    this.requested = requested;
    placement = requested;
    id = Placement.idOf(service);
    agentlessTimeout = Duration.ofMillis(Math.clamp(ttl.toMillis() / 5, 1000, TIMEOUT.toMillis()));
  }

  public static String checkId(String serviceId) {
    return "service:" + serviceId;
  }

  /// Sends the definition, with which a new instance is critical.
  synchronized void register() {
    registered = false;
    Client limited = client.withTimeout(TIMEOUT);
    Request request =
        limited.put("/v1/agent/service/register").param("replace-existing-checks", "true");
    Placement actual = requested.register(limited, request, service);
    placement = actual == Placement.AGENTLESS ? actual : requested;
    registered = true;
  }

  /// Makes the instance passing, and registers it first if the agent does not have it.
  public synchronized void heartbeat() {
    if (ended) {
      throw new ClientError("the instance is deregistered");
    }
    if (!registered || !isKnown(pass(limited()).send())) {
      register();
    }
  }

  public Request pass(Client through) {
    return placement.addTo(
        through.put("/v1/agent/check/pass/" + PercentEncoding.segment(checkId(id))));
  }

  /// Removes the instance for good. It may be repeated.
  ///
  /// @param failed called after each attempt that has failed
  public synchronized void deregister(Runnable failed) {
    ended = true;
    boolean _ =
        Retry.during(
            placement == Placement.AGENTLESS ? DEREGISTRATION_RETRIES : Duration.ZERO,
            () -> {
              try {
                if (requested == Placement.AGENTLESS && !registered) {
                  // The agent may ignore the parameter, and have a local instance with this ID.
                  requested.requireSupport(limited());
                }
                return isKnown(placement.addTo(Placement.deregistration(limited(), id)).send());
              } catch (ClientError e) {
                failed.run();
                throw e;
              }
            });
  }

  private Client limited() {
    return client.withTimeout(placement == Placement.AGENTLESS ? agentlessTimeout : TIMEOUT);
  }

  /// Returns false if the agent does not know the instance, and throws for other errors.
  private static boolean isKnown(Response response) {
    if (response.status() == 200) {
      response.close();
      return true;
    }
    ClientError error = response.unexpected();
    // Old releases of HashiCorp Consul answer with status 500.
    if (error.status() == 404
        || (error.status() == 500 && error.text().matches("(?s).*(Unknown|associated TTL).*"))) {
      return false;
    }
    throw error;
  }
}
