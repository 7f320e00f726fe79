package org.consulkv.protocol.presence;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// The requests of a process about its instance, which has a TTL check. The caller chooses the
/// agent for each.
///
/// Once the instance is known to be agentless, its heartbeats and its deregistration say so. They
/// then also work on an agent without the setting. A definition says so only if the user has asked
/// for it, because that raises the state version.
///
/// Each request names this process by the time of its start. The agent refuses it with status 409
/// if a later process has registered the ID. Agents of Consul ignore the header.
///
/// Threading: thread-safe; the caller orders the requests.
public final class Registrant {
  public static final String GRACE_PERIOD = "GracePeriod";

  private static final String HEADER = "X-Consul-Registrant";
  private static final String TAKEOVER = "; takeover";

  /// Ten years: the check that carries the status of the configuration says nothing about health.
  private static final String CARRIER_TTL = "87600h";

  private final String id;
  private final long startMicros;
  private final RegistrationMode requested;
  private volatile RegistrationMode mode;

  /// Whether a definition replaces any other process.
  private volatile boolean takesOver = true;

  private volatile boolean defined;

  /// The token of the last definition, with which the agent writes the results of the checks.
  private volatile String definitionToken = "";

  /// @param startMicros see [#micros]
  public Registrant(String id, long startMicros, RegistrationMode requested) {
    this.id = id;
    this.startMicros = startMicros;
    this.requested = requested;
    mode = requested;
  }

  /// The microseconds since 1970.
  public static long micros(ClientClock clock) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, clock.now());
  }

  /// Lets a single registration replace the process or host that has its ID.
  public static Request takingOver(Request registration) {
    return registration.header(HEADER, micros(registration.transport().clock()) + TAKEOVER);
  }

  public static String checkId(String serviceId) {
    return "service:" + serviceId;
  }

  /// That of the check whose notes carry the status of the configuration.
  public static String carrierId(String serviceId) {
    return checkId(serviceId) + ":config";
  }

  /// Leaves time for several agents within the TTL if connections hang.
  public static Duration agentlessTimeout(Duration ttl, Duration limit) {
    return Duration.ofMillis(Math.min(Math.max(ttl.toMillis() / 5, 1000), limit.toMillis()));
  }

  /// Is not agentless before the first definition if only the agent's setting makes it so.
  public RegistrationMode mode() {
    return mode;
  }

  /// Sends the definition.
  ///
  /// @param request a [RegistrationCalls#register]
  public void define(Request request, JsonObject service) {
    String token = request.transport().token();
    request.header(HEADER, startMicros + (takesOver ? TAKEOVER : ""));
    RegistrationMode actual = requested.register(request, service, _ -> {});
    mode = actual == RegistrationMode.AGENTLESS ? actual : requested;
    defined = true;
    definitionToken = token;
  }

  /// Ends the first attempt to register, which may take several requests. Only that one replaces
  /// any other process.
  public void endTakeover() {
    takesOver = false;
  }

  /// If so, the instance needs a new definition, because the former token may be deleted soon.
  public boolean hasNewToken(Transport agent) {
    return !definitionToken.equals(agent.token());
  }

  /// Creates the request that sets the status of the TTL check.
  public Request heartbeat(Transport agent, boolean passing) {
    return update(agent, passing ? "pass/" : "fail/", checkId(id));
  }

  private Request update(Transport agent, String verb, String check) {
    return addressed(agent.put("/v1/agent/check/" + verb + PercentEncoding.segment(check)));
  }

  /// Sends a [#heartbeat]. Returns false if the agent does not know the TTL check, and throws for
  /// other errors. It refuses an update if another type of check has taken the ID.
  public boolean isKnown(Request heartbeat) {
    try (Response response = heartbeat.sendOk()) {
      return mode.isHonoredBy(response); // an older agent may have a local copy
    } catch (ClientError e) {
      if (e.isNotFound() || e.kind() == FailureKind.REFUSED) {
        return false;
      }
      throw e;
    }
  }

  /// Returns the carrier, for the definition of the service.
  public JsonObject carrier(String notes) {
    return carrier("CheckID", notes);
  }

  private JsonObject carrier(String idField, String notes) {
    return new JsonObject()
        .put(idField, carrierId(id))
        .put("Name", "Configuration")
        .put("TTL", CARRIER_TTL)
        .put("Status", "passing")
        .put("Notes", notes);
  }

  /// Registers only the carrier, which leaves the presence and the other checks as they are.
  public void publish(Transport agent, String notes) {
    JsonObject check = carrier("ID", notes).put("ServiceID", id);
    addressed(agent.put("/v1/agent/check/register")).jsonBody(check).sendOk().close();
  }

  /// An agent that restarts keeps a TTL check passing only if it has had a heartbeat.
  ///
  /// @return false if the carrier is lost
  public boolean renewCarrier(Transport agent) {
    return isKnown(update(agent, "pass/", carrierId(id)));
  }

  /// Removes the instance from a state, if that has it.
  public void deregister(Transport agent, RegistrationMode from) {
    if (from == RegistrationMode.AGENTLESS && !defined) {
      // The agent may ignore the parameter, and have a local instance with this ID.
      from.requireSupport(agent);
    }
    Request request = named(RegistrationCalls.deregister(agent, id));
    try (Response response = from.addTo(request).send()) {
      if (response.status() != 200) {
        ClientError error = response.unexpected();
        if (!error.isNotFound()) {
          throw error;
        }
      }
      from.requireHonoredBy(response, "The instance was not removed");
    }
  }

  Request addressed(Request request) {
    return mode.addTo(named(request));
  }

  private Request named(Request request) {
    return request.header(HEADER, Long.toString(startMicros));
  }
}
