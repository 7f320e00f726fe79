package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Heartbeats;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.simulator.client.SimulatedClock;
import org.consulkv.simulator.client.SimulatedTransport;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.workload.Caller;
import org.jspecify.annotations.Nullable;

/// The real registration, heartbeats and presence of a [Backend], as in `consul services run` and
/// `consul kv heartbeat`. It shows their requests to the backend.
///
/// Threading: confined to the simulation's thread.
final class OurClient {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Caller caller;
  private final Backend backend;
  private final Supplier<Node> agents;
  private final Heartbeats heartbeats;

  /// Null for a key.
  private final @Nullable ServiceRegistration service;

  /// The definitions and deregistrations that may still take effect.
  private final List<SentRequest> changes = new ArrayList<>();

  OurClient(
      Caller caller,
      Backend backend,
      Registration registration,
      String id,
      int port,
      Supplier<Node> agents) {
    this.caller = caller;
    this.backend = backend;
    this.agents = agents;
    Transport client = new Observed(Duration.ofDays(1));
    String key = "/v1/kv-heartbeat/" + Registration.KEY_PREFIX + id;
    var mode =
        registration.kind() == Registration.Kind.AGENTLESS
            ? RegistrationMode.AGENTLESS
            : RegistrationMode.LOCAL;
    Consumer<String> messages = message -> caller.world().trace().add(caller.name(), message);
    Duration interval = Backend.HEARTBEAT_INTERVAL;
    if (registration.isKey()) {
      service = null;
      heartbeats =
          new Heartbeats(
              client.clock(),
              () -> pass(client.withTimeout(TIMEOUT).put(key)),
              () -> Optional.of(client.put(key)),
              interval,
              messages,
              null);
    } else {
      Duration threeIntervals = interval.plus(interval).plus(interval); // as other backends beat
      service =
          new ServiceRegistration(client, definition(id, port), threeIntervals, mode, messages);
      heartbeats = service.heartbeats();
    }
    caller.process().spawn(() -> heartbeats.run(Duration.ZERO));
  }

  private static boolean pass(Request heartbeat) {
    heartbeat.sendOk().close();
    return true;
  }

  private JsonObject definition(String id, int port) {
    JsonObject check =
        new JsonObject()
            .put("CheckID", Registrant.checkId(id))
            .put("TTL", Registration.HEARTBEAT_TTL.toSeconds() + "s");
    return new JsonObject()
        .put("ID", id)
        .put("Name", Registration.SERVICE)
        .put("Address", caller.process().host().address().getHostAddress())
        .put("Port", port)
        .put("Checks", List.of(check));
  }

  boolean mayChangeLater() {
    return !changes.isEmpty();
  }

  /// Removes the service, and returns whether it is gone for good.
  ///
  /// @param operator waits for the result
  boolean deregister(Caller operator) {
    var removed = new CompletableFuture<Boolean>();
    caller
        .process()
        .spawn(() -> {
          try {
            Objects.requireNonNull(service).deregister();
            caller.world().reached(Situation.OUR_CLIENT_DEREGISTERED);
            removed.complete(true);
          } catch (ClientError e) {
            caller.world().trace().add(caller.name(), e.text());
            removed.complete(false);
          }
        });
    while (!removed.isDone() && caller.process().isAlive()) {
      operator.sleep(Duration.ofMillis(100));
    }
    return removed.getNow(false) && !mayChangeLater();
  }

  private final class Observed implements Transport {
    private final Duration timeout;

    Observed(Duration timeout) {
      this.timeout = timeout;
    }

    @Override
    public Response send(Request request) {
      var sent = SentRequest.to(agents.get(), caller.world());
      boolean isRead = request.method().equals("GET");
      boolean isChange = request.path().endsWith("register") || request.path().contains("/dereg");
      if (isChange) {
        changes.add(sent);
      }
      if (!isRead) {
        backend.sent(sent);
      }
      Response response = new SimulatedTransport(caller, sent::agent, timeout).send(request);
      boolean isOk = response.status() == 200;
      if (isOk
          || response.status() < 500
          || response.header("X-Consul-Error-Effect").equals("none")) {
        changes.remove(sent);
        backend.answered(sent, isOk && !isRead && !isChange);
      }
      if (isOk && request.isPresence()) {
        caller.world().reached(Situation.OUR_CLIENT_PRESENT);
      }
      return response;
    }

    @Override
    public ClientClock clock() {
      return new SimulatedClock(caller.process());
    }

    @Override
    public String token() {
      return caller.token();
    }

    @Override
    public Transport withTimeout(Duration limit) {
      return new Observed(limit);
    }
  }
}
