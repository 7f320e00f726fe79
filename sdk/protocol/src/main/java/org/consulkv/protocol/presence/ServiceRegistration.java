package org.consulkv.protocol.presence;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.retry.Retries;

/// One instance with a TTL check, which the agent or the cluster may lose at any time. All requests
/// of its [Registrant] go through one transport. If a later process registers the ID, its
/// [Heartbeats] end for good.
///
/// Threading: guarded by its own lock, which is held during requests, so that a heartbeat cannot
/// register the instance again after [#deregister], nor make it pass after [#reportFailure].
public final class ServiceRegistration {
  /// More than the two seconds for which an agent waits for its servers.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /// No agent removes an agentless instance before it has been critical for minutes.
  private static final Duration FINAL_RETRIES = Duration.ofSeconds(8);

  private final Lock lock = new ReentrantLock();
  private final Transport client;
  private final JsonObject service;
  private final String id;
  private final Duration ttl;
  private final Registrant registrant;
  private final Consumer<String> messages;
  private final Heartbeats heartbeats;
  private final AtomicLong generation = new AtomicLong();
  private volatile boolean replaced;
  private volatile boolean registered;
  private boolean ended;

  /// Why heartbeats report a failure; empty if they pass.
  private volatile String problem = "";

  /// Whether the last check of the definition is the [carrier][Registrant#carrier].
  private boolean hasCarrier;

  /// @param service has an `ID`, and a first check with the [Registrant#checkId] and this TTL
  public ServiceRegistration(
      Transport client,
      JsonObject service,
      Duration ttl,
      RegistrationMode requested,
      Consumer<String> messages) {
    this.client = client;
    this.service = service;
    this.ttl = ttl;
    id = RegistrationMode.idOf(service);
    registrant = new Registrant(id, Registrant.micros(client.clock()), requested);
    this.messages = messages;
    heartbeats =
        new Heartbeats(
            client.clock(), this::heartbeat, this::pass, ttl.dividedBy(3), messages, null);
  }

  /// The caller runs them as soon as the instance may pass.
  public Heartbeats heartbeats() {
    return heartbeats;
  }

  /// Whether a later process has the ID.
  public boolean isReplaced() {
    return replaced;
  }

  /// Sends the definition. A new instance is critical, and an existing one may keep its status.
  ///
  /// @param replacesChecks whether other checks of the instance go, except an operator's
  ///   maintenance
  private void define(boolean replacesChecks) {
    registered &= !replacesChecks;
    generation.incrementAndGet();
    try {
      registrant.define(registration(replacesChecks), service);
    } catch (ClientError e) {
      if (e.kind() != FailureKind.UNKNOWN_FIELD) {
        throw e;
      }
      // HashiCorp Consul has no grace periods, and no activity log that would need them.
      service.objects("Checks").forEach(check -> check.remove(Registrant.GRACE_PERIOD));
      registrant.define(registration(replacesChecks), service);
    } finally {
      generation.incrementAndGet();
      registrant.endTakeover();
    }
    registered = true;
  }

  /// Changes before and after each registration, which may create checks without a result.
  public long generation() {
    return generation.get();
  }

  private Request registration(boolean replacesChecks) {
    Request request = RegistrationCalls.register(client.withTimeout(TIMEOUT));
    return request.paramIf(replacesChecks, "replace-existing-checks", "true");
  }

  /// Registers the instance as critical, whatever status a former process has left, or renews its
  /// TTL.
  ///
  /// @param reason the output of the check
  public void keepCritical(String reason) {
    change(() -> {
      if (!registered || !registrant.isKnown(fail(reason))) {
        sendCritical(reason);
      }
    });
  }

  /// The registration also ends the presence request, whose loss would replace the reason. The
  /// reason comes last, because only then does the expiry of the TTL repeat it.
  private void sendCritical(String reason) {
    define(true);
    fail(reason).sendOk().close();
  }

  private Request fail(String reason) {
    return registrant.heartbeat(limited(), false).param("note", reason);
  }

  /// Ends the heartbeats for good, and leaves the instance critical.
  public void reportFailure(String reason) {
    end(() -> {
      if (registered) {
        registered = registrant.isKnown(fail(reason));
      }
      // An agent delays a new output of a check that was critical already, but no new notes.
      // The leader delays nothing, and would restart a changed check: a second failure.
      if (!isAgentless()) {
        service.objects("Checks").stream().limit(1).forEach(it -> it.put("Notes", reason));
      }
      sendCritical(reason);
    });
  }

  /// Makes the heartbeats critical with this output, or passing again if it is empty, and sends
  /// one. If that fails, the next one carries the status.
  public void setProblem(String problem) {
    this.problem = problem;
    locked(() -> ended || heartbeat());
  }

  private Request beat() {
    String current = problem;
    return current.isEmpty() ? registrant.heartbeat(limited(), true) : fail(current);
  }

  /// Makes the instance passing, unless it has a [problem][#setProblem]. Registers it instead if
  /// the agent does not have it, and also if the token has changed.
  ///
  /// @return false if it has registered the instance
  public boolean heartbeat() {
    return locked(() -> {
      requireNotEnded();
      if (!registered || !registrant.isKnown(beat())) {
        define(true);
      } else if (registrant.hasNewToken(client)
          || (hasCarrier && !registrant.renewCarrier(limited()))) {
        define(false);
      } else {
        return true;
      }
      return false;
    });
  }

  /// Creates the request of a heartbeat, without a timeout; empty unless the instance is registered
  /// and has no problem.
  private Optional<Request> pass() {
    return registered && problem.isEmpty()
        ? Optional.of(registrant.heartbeat(client, true))
        : Optional.empty();
  }

  /// The name of the service.
  public String name() {
    return JsonObject.textOf(service.find("Name"));
  }

  /// Adds the [carrier][Registrant#carrier] to the definition, or replaces it there. Call it before
  /// the first registration.
  public void addPublication(String notes) {
    change(() -> {
      List<JsonObject> checks = new ArrayList<>(service.objects("Checks"));
      if (hasCarrier) {
        checks.removeLast();
      }
      checks.add(registrant.carrier(notes));
      service.put("Checks", checks);
      hasCarrier = true;
    });
  }

  /// Replaces the notes of the carrier, also in the definition for a later registration.
  public void publish(String notes) {
    change(() -> {
      addPublication(notes);
      registrant.publish(limited(), notes);
    });
  }

  /// Returns the checks of the instance as its agent has them, including its maintenance mode.
  public List<JsonObject> checks() {
    return checks(limited());
  }

  /// As [#checks()], with the timeout and retries of another transport.
  public List<JsonObject> checks(Transport agent) {
    String filter = "ServiceID == " + JsonWriter.compact(id);
    JsonObject checks = registrant.mode().read(RegistrationCalls.checks(agent, filter));
    return checks.names().stream().map(checks::object).toList();
  }

  /// With the reason of a restart, it neither replaces nor ends the maintenance of an operator,
  /// unless the agent is one of Consul.
  public void setMaintenance(boolean isOn, String reason) {
    Request request =
        RegistrationCalls.maintenance(limited(), id).param("enable", Boolean.toString(isOn));
    request.paramIfGiven("reason", reason);
    change(() -> registrant.addressed(request).sendOk().close());
  }

  /// False until the first registration if only the agent's setting makes the instance agentless.
  public boolean isAgentless() {
    return registrant.mode() == RegistrationMode.AGENTLESS;
  }

  /// Returns the address that the catalog has for the instance; empty unless it is agentless.
  public Optional<String> agentlessAddress() {
    if (!isAgentless()) {
      return Optional.empty();
    }
    Request request = RegistrationCalls.service(client.forHints().withTimeout(TIMEOUT), id);
    return Optional.of(RegistrationMode.AGENTLESS.read(request).text("Address"));
  }

  /// Removes the instance for good. It may be repeated.
  public void deregister() {
    end(() -> registrant.deregister(limited(), registrant.mode()));
  }

  private void end(Runnable lastRequest) {
    Supplier<Boolean> attempt =
        () -> {
          try {
            lastRequest.run();
            return true;
          } catch (ClientError e) {
            heartbeats.close(); // takes the instance out of discovery before the retries
            throw e;
          }
        };
    heartbeats.stop();
    try (heartbeats) {
      locked(() -> {
        ended = true;
        return replaced
            || Retries.during(client, isAgentless() ? FINAL_RETRIES : Duration.ZERO, attempt);
      });
    }
  }

  private void change(Runnable requests) {
    locked(() -> {
      requireNotEnded();
      requests.run();
      return true;
    });
  }

  private boolean locked(Supplier<Boolean> requests) {
    lock.lock();
    try {
      return requests.get();
    } catch (ClientError e) {
      if (e.kind() == FailureKind.CONFLICT && !replaced) {
        replaced = true;
        heartbeats.close();
        messages.accept(
            "The instance was replaced, and this program is no longer registered: " + e.text());
      }
      throw e;
    } finally {
      lock.unlock();
    }
  }

  private void requireNotEnded() {
    if (ended) {
      throw new ClientError("the instance has ended");
    }
  }

  private Transport limited() {
    return client.withTimeout(isAgentless() ? Registrant.agentlessTimeout(ttl, TIMEOUT) : TIMEOUT);
  }
}
