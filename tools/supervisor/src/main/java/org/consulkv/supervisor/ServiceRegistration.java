package org.consulkv.supervisor;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.Retry;
import org.consulkv.rollout.Publication;
import org.jspecify.annotations.Nullable;

/// One instance with a TTL check, which the agent or the cluster may lose at any time.
///
/// Once the instance is known to be agentless, its heartbeats and its deregistration say so. They
/// then also work on an agent without the setting. A registration asks only for what the user did.
///
/// Each request names this process by the time of its start. The agent refuses it with status 409
/// if a later process has registered the ID.
///
/// Threading: guarded by its own lock, which is held during requests, so that a heartbeat cannot
/// register the instance again after [#deregister], nor make it pass after [#reportFailure].
public final class ServiceRegistration {
  /// More than the two seconds for which an agent waits for its servers.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// No agent removes an agentless instance before it has been critical for minutes.
  private static final Duration FINAL_RETRIES = Duration.ofSeconds(8);

  /// Ten years: the check that carries a [Publication] says nothing about health.
  private static final String CARRIER_TTL = "87600h";

  public static final String GRACE_PERIOD = "GracePeriod";

  private static final String REGISTRANT = "X-Consul-Registrant";

  private final String registrant = newRegistrant();
  private final Transport client;
  private final JsonObject service;
  private final String id;
  private final Placement requested;

  /// Lets several agents be tried within the TTL if connections hang.
  private final Duration agentlessTimeout;

  private volatile Placement placement;

  /// Whether the next registration is the first attempt, which replaces any other process.
  private boolean takesOver = true;

  private boolean registered;
  private boolean ended;

  /// The check of the definition that carries the [Publication]; null if there is none.
  private @Nullable JsonObject carrier;

  /// The token of the last registration, with which the agent writes the results of the checks.
  private String registeredWith = "";

  /// @param service has an `ID`, and a first check with the [#checkId] and this TTL
  public ServiceRegistration(
      Transport client, JsonObject service, Duration ttl, Placement requested) {
    this.client = client;
    this.service = service;
    this.requested = requested;
    placement = requested;
    id = Placement.idOf(service);
    agentlessTimeout = Duration.ofMillis(Math.clamp(ttl.toMillis() / 5, 1000, TIMEOUT.toMillis()));
  }

  private static String newRegistrant() {
    return Long.toString(ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()));
  }

  /// Lets a single registration replace the process or host that has its ID.
  public static Request takingOver(Request registration) {
    return registration.header(REGISTRANT, newRegistrant() + "; takeover");
  }

  public static String checkId(String serviceId) {
    return "service:" + serviceId;
  }

  /// Sends the definition. A new instance is critical, and an existing one may keep its status.
  public synchronized void register() {
    registered = false;
    define(true);
  }

  /// @param replacesChecks whether other checks of the instance go, including its maintenance mode
  private void define(boolean replacesChecks) {
    String token = client.token();
    Transport limited = client.withTimeout(TIMEOUT);
    Request request =
        limited
            .put("/v1/agent/service/register")
            .header(REGISTRANT, takesOver ? registrant + "; takeover" : registrant);
    takesOver = false;
    request.paramIf(replacesChecks, "replace-existing-checks", "true");
    Placement actual;
    try {
      actual = requested.register(limited, request, service);
    } catch (ClientError e) {
      if (e.kind() != FailureKind.UNKNOWN_FIELD) {
        throw e;
      }
      // HashiCorp Consul has no grace periods, and no activity log that would need them.
      service.objects("Checks").forEach(check -> check.remove(GRACE_PERIOD));
      actual = requested.register(limited, request, service);
    }
    placement = actual == Placement.AGENTLESS ? actual : requested;
    registered = true;
    registeredWith = token;
  }

  /// Registers the instance as critical, whatever status a former process has left, or renews its
  /// TTL.
  ///
  /// @param reason the output of the check
  synchronized void keepCritical(String reason) {
    requireNotEnded();
    if (!registered || !isKnown(fail(reason).send())) {
      sendCritical(reason);
    }
  }

  /// The registration also ends the presence request, whose loss would replace the reason. The
  /// reason comes last, because only then does the expiry of the TTL repeat it.
  private void sendCritical(String reason) {
    register();
    fail(reason).sendOk().close();
  }

  private Request fail(String reason) {
    return update("fail", checkId(id), limited()).param("note", reason);
  }

  /// Ends the heartbeats for good, and leaves the instance critical.
  ///
  /// @param failed called after each attempt that has failed
  synchronized void reportFailure(String reason, Runnable failed) {
    end(
        () -> {
          boolean _ = registered && isKnown(fail(reason).send());
          // An agent delays a new output of a check that was critical already, but no new notes.
          // The leader delays nothing, and would restart a changed check: a second failure.
          if (placement != Placement.AGENTLESS) {
            service.objects("Checks").stream().limit(1).forEach(it -> it.put("Notes", reason));
          }
          sendCritical(reason);
          return true;
        },
        failed);
  }

  /// Makes the instance passing. Registers it instead if the agent does not have it, and also if
  /// the token has changed, because the former one may be deleted soon.
  public synchronized void heartbeat() {
    requireNotEnded();
    if (!registered || !isKnown(pass(limited()).send())) {
      register();
    } else if (!client.token().equals(registeredWith) || !renewCarrier()) {
      define(false);
    }
  }

  /// An agent that restarts keeps a TTL check passing only if it has had a heartbeat.
  ///
  /// @return false if the check is lost
  private boolean renewCarrier() {
    return carrier == null || isKnown(update("pass", Publication.checkId(id), limited()).send());
  }

  private void requireNotEnded() {
    if (ended) {
      throw new ClientError("the instance has ended");
    }
  }

  /// The name of the service.
  String name() {
    return JsonObject.textOf(service.find("Name"));
  }

  /// Adds the check that carries a [Publication] to the definition, before the first registration.
  public synchronized void addPublication(String notes) {
    carrier =
        new JsonObject()
            .put("CheckID", Publication.checkId(id))
            .put("Name", "Configuration")
            .put("TTL", CARRIER_TTL)
            .put("Status", "passing")
            .put("Notes", notes);
    List<JsonObject> checks = new ArrayList<>(service.objects("Checks"));
    checks.add(carrier);
    service.put("Checks", checks);
  }

  /// Replaces the [Publication], also in the definition for a later registration.
  public synchronized void publish(String notes) {
    requireNotEnded();
    JsonObject defined = Objects.requireNonNull(carrier).put("Notes", notes);
    var check = new JsonObject().put("ID", defined.get("CheckID")).put("ServiceID", id);
    Stream.of("Name", "TTL", "Status", "Notes").forEach(it -> check.put(it, defined.get(it)));
    addressed(limited().put("/v1/agent/check/register")).jsonBody(check).sendOk().close();
  }

  /// Returns the checks of the instance as its agent has them, including its maintenance mode.
  List<JsonObject> checks() {
    JsonObject checks =
        placement.read(
            limited().get("/v1/agent/checks").param("filter", "ServiceID == " + Quoting.go(id)));
    return checks.names().stream().map(checks::object).toList();
  }

  synchronized void setMaintenance(boolean isOn, String reason) {
    requireNotEnded();
    Request request =
        limited()
            .put("/v1/agent/service/maintenance/" + PercentEncoding.segment(id))
            .param("enable", Boolean.toString(isOn));
    request.paramIfGiven("reason", reason);
    addressed(request).sendOk().close();
  }

  /// False until the first registration if only the agent's setting makes the instance agentless.
  boolean isAgentless() {
    return placement == Placement.AGENTLESS;
  }

  /// Returns the address that the catalog has for the instance; empty unless it is agentless.
  Optional<String> agentlessAddress() {
    if (placement != Placement.AGENTLESS) {
      return Optional.empty();
    }
    Request request =
        client
            .forHints()
            .withTimeout(TIMEOUT)
            .get("/v1/agent/service/" + PercentEncoding.segment(id));
    return Optional.of(Placement.AGENTLESS.read(request).text("Address"));
  }

  public Request pass(Transport through) {
    return update("pass", checkId(id), through);
  }

  private Request update(String verb, String check, Transport through) {
    return addressed(through.put("/v1/agent/check/" + verb + "/" + PercentEncoding.segment(check)));
  }

  /// Removes the instance for good. It may be repeated.
  ///
  /// @param failed called after each attempt that has failed
  public synchronized void deregister(Runnable failed) {
    end(
        () -> {
          if (requested == Placement.AGENTLESS && !registered) {
            // The agent may ignore the parameter, and have a local instance with this ID.
            requested.requireSupport(limited());
          }
          return isKnown(
              addressed(Placement.deregistration(limited(), id)).send(),
              Set.of(FailureKind.NOT_FOUND));
        },
        failed);
  }

  private void end(BooleanSupplier lastRequest, Runnable failed) {
    ended = true;
    boolean _ =
        Retry.during(
            placement == Placement.AGENTLESS ? FINAL_RETRIES : Duration.ZERO,
            () -> {
              try {
                return lastRequest.getAsBoolean();
              } catch (ClientError e) {
                failed.run();
                throw e;
              }
            });
  }

  private Request addressed(Request request) {
    return placement.addTo(request.header(REGISTRANT, registrant));
  }

  private Transport limited() {
    return client.withTimeout(placement == Placement.AGENTLESS ? agentlessTimeout : TIMEOUT);
  }

  /// Returns false if the agent does not know the TTL check, and throws for other errors. It
  /// refuses an update if another type of check has taken the ID.
  private static boolean isKnown(Response response) {
    return isKnown(response, Set.of(FailureKind.NOT_FOUND, FailureKind.REFUSED));
  }

  private static boolean isKnown(Response response, Set<FailureKind> unknown) {
    if (response.status() == 200) {
      response.close();
      return true;
    }
    ClientError error = response.unexpected();
    if (error.status() == 404 || unknown.contains(error.kind())) {
      return false;
    }
    throw error;
  }
}
