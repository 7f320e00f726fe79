package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.HttpCall;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.jspecify.annotations.Nullable;

/// One run of a registered program, in a process of its own. It gives up a request after a second
/// or two and sends another, so its old requests race with its new ones.
///
/// It also knows whether the cluster must know of its life or its death by now. The exceptions are
/// those of `docs/reference/discovery.md`.
///
/// Threading: confined to the simulation's thread.
final class Backend {
  static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(1);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

  /// An agent orders a request by its age if it has waited so long.
  static final Duration MIN_DELAY = Duration.ofMillis(500);

  /// The agent sends a line every two seconds.
  private static final Duration SILENCE = Duration.ofSeconds(5);

  private final Caller caller;
  private final World world;
  private final Connectivity connectivity;
  private final Registration registration;
  private final String id;
  private final Supplier<Node> agents;
  private final Duration timeout;

  /// The heartbeats that may arrive after its death.
  private final List<SentRequest> unanswered = new ArrayList<>();

  /// Since when its evidence is accepted without a gap.
  private long acceptedNanos;

  private long lastHeartbeatNanos;

  /// The established presence request; null if there is none.
  private @Nullable SentRequest presence;

  private @Nullable HttpCall presenceCall;
  private boolean isLossKnown;
  private @Nullable OurClient client;

  /// Starts the program.
  ///
  /// @param agents chooses the agent for each request
  Backend(
      Caller caller,
      Connectivity connectivity,
      Registration registration,
      String id,
      int port,
      Supplier<Node> agents) {
    this.caller = caller;
    this.connectivity = connectivity;
    this.registration = registration;
    this.id = id;
    this.agents = agents;
    world = caller.world();
    timeout = Duration.ofSeconds(caller.random().between(1, 2));
    acceptedNanos = world.nowNanos();
    switch (registration.evidence()) {
      case PROBE, SERVER_PROBE -> caller.process().listen(port, id);
      case HEARTBEATS -> caller.process().spawn(this::sendHeartbeats);
      case OUR_CLIENT -> client = new OurClient(caller, this, registration, id, port, agents);
      case PRESENCE -> caller.process().spawn(this::holdPresence);
    }
  }

  private void sendHeartbeats() {
    while (caller.process().isAlive()) {
      var sent = SentRequest.to(agents.get(), world);
      sent(sent);
      Reply reply = caller.send(sent.agent(), registration.heartbeat(id, ""), timeout);
      if (reply.isOk() || reply.hadNoEffect()) {
        answered(sent, reply.isOk());
      }
      caller.sleep(reply.isOk() ? HEARTBEAT_INTERVAL : RETRY_PAUSE);
    }
  }

  /// Learns of a request that may make the check pass.
  void sent(SentRequest request) {
    unanswered.add(request);
  }

  /// Learns that a request can have no later effect.
  void answered(SentRequest request, boolean isAcceptedHeartbeat) {
    unanswered.remove(request);
    if (isAcceptedHeartbeat) {
      if (hasHeartbeatGap()) {
        acceptedNanos = world.nowNanos();
      }
      lastHeartbeatNanos = Math.max(lastHeartbeatNanos, request.sentNanos());
    }
  }

  /// Empty if it stands for a foreign program.
  Optional<OurClient> client() {
    return Optional.ofNullable(client);
  }

  private boolean hasHeartbeatGap() {
    return connectivity.hasPassed(Registration.HEARTBEAT_TTL, lastHeartbeatNanos);
  }

  private void holdPresence() {
    while (caller.process().isAlive()) {
      var sent = SentRequest.to(agents.get(), world);
      try (HttpCall call = openPresence(sent)) {
        if (call.await(timeout).isOk()) {
          hold(sent, call);
        } else {
          gaveUp(sent);
        }
      }
      if (caller.random().chance(0.5)) {
        caller.sleep(RETRY_PAUSE);
      }
    }
  }

  private HttpCall openPresence(SentRequest sent) {
    return caller.open(sent.agent(), registration.heartbeat(id, "&presence&wait=2s"));
  }

  private void gaveUp(SentRequest sent) {
    if (sent.hasWaitedInAgent(MIN_DELAY)) {
      world.reached(Situation.PRESENCE_GIVEN_UP_IN_PAUSED_AGENT);
    }
    caller.sleep(Duration.ofMillis(caller.random().between(1, 100)));
  }

  private void hold(SentRequest sent, HttpCall call) {
    presence = sent;
    presenceCall = call;
    acceptedNanos = world.nowNanos();
    Optional<String> line = call.read(SILENCE);
    while (line.isPresent() && !line.get().contains("error")) {
      line = call.read(SILENCE);
    }
    presence = null;
    presenceCall = null;
  }

  /// Closes its presence request. Its loss races with the next request.
  void reconnect() {
    if (presenceCall != null) {
      world.reached(Situation.PRESENCE_RECONNECTED);
      presence = null;
      presenceCall.close();
    }
  }

  /// Imitates a balancer that keeps a connection open after the backend has given up: sends a
  /// presence request to a paused agent, and lets the backend reconnect. Blocks until that request
  /// is answered, and requires a refusal if the documented conditions for it hold.
  ///
  /// @param balancer runs in another process than the backend
  /// @return false if the late request may replace the backend's
  boolean overtakePresence(Caller balancer, Node paused) {
    long term = connectivity.term();
    var late = SentRequest.to(paused, world);
    try (HttpCall call = balancer.open(paused, registration.heartbeat(id, "&presence&wait=2s"))) {
      balancer.sleep(timeout);
      reconnect();
      long givenUpNanos = world.nowNanos();
      boolean isOvertaken = false;
      while (late.hasWaitedInAgent(MIN_DELAY)) {
        isOvertaken = presence != null && presence.sentNanos() >= givenUpNanos;
        balancer.sleep(SentRequest.TRANSIT);
      }
      Reply reply = call.await(MIN_DELAY.dividedBy(2));
      if (isOvertaken && reply.status() > 0 && connectivity.term() == term) {
        world.reached(Situation.OPEN_PRESENCE_OVERTAKEN);
        world.check(!reply.isOk(), "a late presence request of %s has replaced the newer one", id);
        return true;
      }
      return false;
    }
  }

  void kill() {
    if (caller.process().isAlive() && presence != null && !connectivity.isReady(presence.agent())) {
      world.reached(Situation.PRESENCE_LOST_IN_OUTAGE);
    }
    caller.process().kill();
    world.scheduler().after(Registration.HEARTBEAT_TTL.toNanos(), this::dropExpiredHeartbeats);
  }

  private void dropExpiredHeartbeats() {
    if (!registration.hasOwner()
        && unanswered.removeIf(it -> it.hasWaitedInAgent(Registration.HEARTBEAT_TTL))) {
      world.reached(Situation.HEARTBEAT_EXPIRED_IN_PAUSED_AGENT);
    }
  }

  /// Whether the cluster must know by now that this backend lives, or that it is dead.
  boolean isKnown() {
    return caller.process().isAlive() ? isKnownAlive() : isKnownDead();
  }

  private boolean isKnownAlive() {
    return connectivity.hasPassed(Connectivity.BOUND, acceptedNanos)
        && switch (registration.evidence()) {
          case PROBE, SERVER_PROBE -> haveProbesSucceeded();
          case HEARTBEATS, OUR_CLIENT -> !hasHeartbeatGap();
          case PRESENCE -> presence != null;
        };
  }

  /// A probe times out in a slow network, and in an agent that is paused.
  private boolean haveProbesSucceeded() {
    long sinceNanos = world.nowNanos() - Connectivity.BOUND.toNanos();
    return world.network().isPromptSince(sinceNanos)
        && checker().filter(it -> it.process().hasRunSince(sinceNanos)).isPresent();
  }

  /// The process that probes this backend, or times its heartbeats.
  private Optional<AgentProcess> checker() {
    return (registration.hasOwner() ? Optional.of(agents.get()) : caller.cluster().leader())
        .flatMap(Node::process);
  }

  /// The bound starts again after missed time. `ExpiryTest` checks which faults may cause that, and
  /// for how long.
  private boolean mayBeExtended() {
    return checker()
        .filter(it -> it.resources().expiry().lastMissed(Connectivity.BOUND).isPositive())
        .isPresent();
  }

  private boolean isKnownDead() {
    return switch (registration.evidence()) {
      case PROBE, SERVER_PROBE -> true;
      case HEARTBEATS, OUR_CLIENT -> {
        unanswered.removeIf(this::isHarmless);
        yield unanswered.isEmpty() && !mayBeExtended();
      }
      case PRESENCE -> {
        // Only the process that held the request knows of its loss.
        isLossKnown |=
            presence != null
                && presence.isInSameProcess()
                && connectivity.isConnected(presence.agent());
        yield isLossKnown;
      }
    };
  }

  /// The bound starts again when a fault that has delayed the heartbeat has healed.
  private boolean isHarmless(SentRequest heartbeat) {
    return connectivity.isConnected(heartbeat.agent())
        && (registration.hasOwner()
            || caller.cluster().servers().stream().allMatch(connectivity::isConnected));
  }
}
