package org.consulkv.simulator.workload.discovery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.testkit.discovery.DiscoveryContract.Expectation;
import org.consulkv.testkit.discovery.DiscoveryContract.Expected;
import org.consulkv.testkit.discovery.DiscoveryContract.Reporter;
import org.jspecify.annotations.Nullable;

/// A service ID or a key, with the backends that are registered under it one after the other. It
/// knows whether its present backend must be listed.
///
/// Threading: confined to the simulation's thread. [#change] blocks a coroutine.
final class Instance {
  private final String id;
  private final Registration registration;
  private final Caller operator;
  private final Connectivity connectivity;
  private final Programs programs;

  /// Null if any agent gets its requests.
  private final @Nullable Node owner;

  private final List<Integer> ports = new ArrayList<>();
  private State state = State.UNREGISTERED;
  private @Nullable Backend backend;
  private boolean isChanging;
  private long changedNanos;

  private enum State {
    UNREGISTERED,
    RUNNING,
    DRAINING,
    DEAD,
    /// A change may take effect at any time, so the instance is not used again.
    UNKNOWN
  }

  /// Starts the processes of backends.
  interface Programs {
    int newPort();

    Caller start(String name);
  }

  /// @param operator sends the changes, from the host of the backends
  Instance(String id, Caller operator, Connectivity connectivity, Programs programs) {
    this.id = id;
    this.operator = operator;
    this.connectivity = connectivity;
    this.programs = programs;
    registration = Registration.choose(operator.random());
    owner = registration.hasOwner() ? operator.random().pick(operator.cluster().nodes()) : null;
  }

  boolean isKey() {
    return registration.isKey();
  }

  boolean isUsable() {
    return state != State.UNKNOWN;
  }

  /// Takes one of the actions that are possible now; the more likely ones are repeated.
  void change() {
    List<Runnable> actions =
        switch (state) {
          case UNREGISTERED -> List.of(this::restart);
          case RUNNING ->
              List.of(
                  this::kill,
                  this::kill,
                  this::restart,
                  this::deregister,
                  this::reconnect,
                  this::reconnect,
                  () -> maintain(true));
          case DRAINING -> List.of(() -> maintain(false), this::deregister);
          case DEAD -> List.of(this::restart, this::restart, this::deregister);
          case UNKNOWN -> List.of(() -> {});
        };
    isChanging = true;
    operator.random().pick(actions).run();
    isChanging = false;
  }

  private void enter(State next) {
    state = next;
    changedNanos = operator.world().nowNanos();
    operator.world().trace().add(operator.name(), toString());
  }

  private void kill() {
    Objects.requireNonNull(backend).kill();
    enter(State.DEAD);
  }

  /// The loss of the former backend races with the registration.
  private void restart() {
    if (state == State.RUNNING) {
      kill();
    }
    if (client().filter(OurClient::mayChangeLater).isPresent()) {
      giveUp();
      return;
    }
    int port = programs.newPort();
    String address = operator.process().host().address().getHostAddress();
    ports.add(port);
    if (send(registration.register(id, address, port), true)) {
      backend =
          new Backend(
              programs.start(id + ":" + port), connectivity, registration, id, port, this::agent);
      enter(State.RUNNING);
    }
  }

  private void deregister() {
    Optional<OurClient> own = client().filter(_ -> !isKey() && state != State.DEAD);
    if (own.isPresent()
        ? !own.get().deregister(operator)
        : client().filter(OurClient::mayChangeLater).isPresent()) {
      giveUp();
    } else if (own.isPresent() || send(registration.deregister(id), false)) {
      Objects.requireNonNull(backend).kill();
      enter(State.UNREGISTERED);
    }
  }

  private Optional<OurClient> client() {
    return Optional.ofNullable(backend).flatMap(Backend::client);
  }

  /// Our client ends the maintenance mode whenever it registers.
  private void maintain(boolean enable) {
    if (!isKey() && client().isEmpty() && send(registration.maintain(id, enable), true)) {
      enter(enable ? State.DRAINING : State.RUNNING);
    }
  }

  private void reconnect() {
    Backend running = Objects.requireNonNull(backend);
    Optional<Node> paused = pausedAgent();
    if (registration.evidence() == Registration.Evidence.PRESENCE && paused.isPresent()) {
      if (!running.overtakePresence(operator, paused.get())) {
        giveUp();
      }
    } else {
      running.reconnect();
    }
  }

  private Optional<Node> pausedAgent() {
    return operator.cluster().nodes().stream()
        .filter(node -> owner == null)
        .filter(node -> node.process().filter(it -> it.process().isPaused()).isPresent())
        .findFirst();
  }

  private Node agent() {
    return owner == null ? connectivity.balance(operator.random()) : owner;
  }

  /// Sends a change once, and returns whether it was made.
  ///
  /// @param isDroppedIfLate whether an agent ignores it for an agentless instance once its client
  ///   has given up (`docs/reference/agentless.md`)
  private boolean send(Request request, boolean isDroppedIfLate) {
    World world = operator.world();
    var sent = SentRequest.to(agent(), world);
    Duration timeout = Duration.ofSeconds(operator.random().pick(List.of(1, 15)));
    Reply reply = operator.send(sent.agent(), request, timeout);
    if (reply.isOk() || reply.hadNoEffect()) {
      world.check(
          reply.status() != 400 && reply.status() != 404, "%s is refused: %s", request, reply);
      return reply.isOk();
    }
    operator.sleep(SentRequest.TRANSIT);
    if (isDroppedIfLate
        && registration.kind() == Registration.Kind.AGENTLESS
        && sent.hasWaitedInAgent(Backend.MIN_DELAY)) {
      world.reached(Situation.REGISTRATION_GIVEN_UP_IN_PAUSED_AGENT);
    } else {
      world.reached(Situation.REGISTRATION_OUTCOME_UNKNOWN);
      giveUp();
    }
    return false;
  }

  private void giveUp() {
    if (backend != null) {
      backend.kill();
    }
    enter(State.UNKNOWN);
  }

  /// The answers that are right for a lookup that ends now.
  Expected expected() {
    return new Expected(ports, Expectation.of(state == State.RUNNING, reporter()));
  }

  Reporter reporter() {
    if (isChanging
        || state == State.UNKNOWN
        || !connectivity.hasPassed(Connectivity.BOUND, changedNanos)) {
      return Reporter.CUT_OFF;
    }
    Reporter agent = owner == null ? Reporter.CONNECTED : connectivity.of(owner);
    if (agent == Reporter.FAILED) {
      return isKey() ? Reporter.CUT_OFF : agent;
    }
    boolean dependsOnBackend = state == State.RUNNING || state == State.DEAD;
    return dependsOnBackend && !Objects.requireNonNull(backend).isKnown()
        ? Reporter.CUT_OFF
        : agent;
  }

  /// Whether the contract must decide its answer once all faults have healed.
  boolean awaitsJudgement() {
    return state != State.DEAD && state != State.UNKNOWN && reporter() != Reporter.CONNECTED;
  }

  @Override
  public String toString() {
    return "%s (%s%s) is %s with the ports %s"
        .formatted(id, registration, owner == null ? "" : " on " + owner, state, ports);
  }
}
