package org.consulkv.faults.discovery;

import static org.consulkv.faults.node.Retry.succeed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.client.ServiceInstance;
import org.consulkv.faults.discovery.Deployment.Token;
import org.consulkv.faults.discovery.Registration.Evidence;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.Node;
import org.consulkv.testkit.discovery.DiscoveryContract.Expectation;
import org.consulkv.testkit.discovery.DiscoveryContract.Expected;
import org.consulkv.testkit.discovery.DiscoveryContract.Reporter;
import org.consulkv.testkit.machine.FreePort;
import org.jspecify.annotations.Nullable;

/// A service ID or a key, with the backends that are registered under it one after the other. It
/// knows the truth: whether its present backend must be listed.
///
/// Threading: one thread changes it. Other threads read the token and the port.
final class Instance implements AutoCloseable {
  private enum State {
    UNREGISTERED,
    RUNNING,
    HUNG,
    DEAD,
    DRAINING
  }

  private enum Action {
    /// Registers a new backend under the same ID, and then kills the former one.
    REPLACE,
    /// Deregisters the instance, and replaces it at once.
    RECREATE,
    /// Closes the presence request, and opens one through the balancer at once.
    RECONNECT,
    HANG,
    RESUME,
    KILL,
    DRAIN,
    END_DRAIN,
    DEREGISTER
  }

  /// The agent that held the presence request of an agentless backend when that was killed.
  ///
  /// @param starts how often the agent had been started by then
  private record Witness(Node agent, int starts) {}

  private final String id;
  private final Registration registration;

  /// Null if the instance is agentless.
  private final @Nullable Node agent;

  private final Supplier<Destination> destination;
  private final Deployment deployment;
  private final Journal journal;
  private final List<Integer> ports = new ArrayList<>();
  private State state = State.UNREGISTERED;
  private boolean registrationTokenDeleted;
  private @Nullable Backend backend;

  /// The present backend, if it uses the Java client.
  private @Nullable JavaProgram program;

  /// Null unless its backends run under `consul services run`.
  private @Nullable WrappedProgram wrapped;

  private @Nullable Witness witness;
  private volatile Token token;
  private volatile int port;

  Instance(
      String id, Registration registration, Node agent, Deployment deployment, Journal journal) {
    this(
        id,
        registration,
        agent,
        () -> registration.isKey() ? new Destination(agent, "") : Destination.local(agent),
        deployment,
        journal);
  }

  /// Creates an agentless instance.
  Instance(
      String id,
      Registration registration,
      Balancer balancer,
      Deployment deployment,
      Journal journal) {
    this(id, registration, null, balancer::next, deployment, journal);
  }

  private Instance(
      String id,
      Registration registration,
      @Nullable Node agent,
      Supplier<Destination> destination,
      Deployment deployment,
      Journal journal) {
    this.destination = destination;
    this.id = id;
    this.registration = registration;
    this.agent = agent;
    this.deployment = deployment;
    this.journal = journal;
    deployment.createPolicy(id, rules());
    token = deployment.createToken(id);
  }

  private String secret() {
    return token.secret();
  }

  private String rules() {
    String key = "key \"backends/%s\" { policy = \"write\" }".formatted(id);
    String service = "service \"web\" { policy = \"write\" }";
    String node = " node \"%s\" { policy = \"write\" }".formatted(node());
    return switch (registration) {
      case CONFIGURED_SERVICE,
          PROBED_SERVICE,
          HEARTBEAT_SERVICE,
          PRESENCE_SERVICE,
          JAVA_CLIENT,
          AGENTLESS_JAVA_CLIENT,
          COMMAND,
          AGENTLESS_COMMAND,
          AGENTLESS_HEARTBEAT,
          AGENTLESS_PRESENCE ->
          service;
      case AGENTLESS_PROBED -> service + node;
      case SERVER_PROBED_KEY ->
          key + " node \"%s\" { policy = \"write\" }".formatted(Deployment.VIRTUAL_NODE);
      case PROBED_KEY, HEARTBEAT_KEY, PRESENCE_KEY -> key + node;
    };
  }

  String id() {
    return id;
  }

  /// The name of its node in the catalog.
  String node() {
    return agent == null ? Deployment.VIRTUAL_NODE : Deployment.name(agent);
  }

  private Answer put(String path, String body) {
    return destination.get().put(secret(), path, body);
  }

  Subject subject() {
    if (registration.isKey()) {
      return Subject.KEYS;
    }
    return agent == null || Subject.SERVICE.isLocalTo(agent)
        ? Subject.SERVICE
        : Subject.REMOTE_SERVICE;
  }

  /// The port of the present backend.
  int port() {
    return port;
  }

  /// Whether the present backend or a former one has this port.
  boolean hasHad(int some) {
    return ports.contains(some);
  }

  Expected expected(Reachability reachability) {
    Reporter reporter =
        agent == null ? agentlessReporter(reachability) : reporter(agent, reachability);
    return new Expected(ports, Expectation.of(state == State.RUNNING, reporter));
  }

  private Reporter reporter(Node owner, Reachability reachability) {
    if (!reachability.reachesLeader(owner) && registration != Registration.SERVER_PROBED_KEY) {
      // Gossip reports a dead agent, but not one that merely cannot report.
      return deployment.isDown(owner) && !registration.isKey() ? Reporter.FAILED : Reporter.CUT_OFF;
    }
    // Good news needs a valid token, and only heartbeats bring a new one.
    return registrationTokenDeleted && !registration.isKey() && evidence() == Evidence.PROBE
        ? Reporter.TOKEN_REFUSED
        : Reporter.CONNECTED;
  }

  /// No agent and no former token matters, except that only one agent knows of a lost presence. It
  /// forgets the loss when it restarts.
  private Reporter agentlessReporter(Reachability reachability) {
    if (wrapped != null && state == State.RUNNING && !reachability.reachesLeader(wrapped.agent())) {
      return Reporter.CUT_OFF; // the command has one address, and no balancer
    }
    if (state == State.DEAD
        && witness != null
        && (!reachability.reachesLeader(witness.agent())
            || deployment.starts(witness.agent()) != witness.starts())) {
      return Reporter.CUT_OFF;
    }
    return Reporter.CONNECTED;
  }

  /// Whether the leader measures its TTL, and its heartbeats can reach the leader only through this
  /// agent. A restart of the agent does not extend that TTL.
  boolean needsForwardingBy(Node some) {
    return (wrapped != null && agent == null)
        ? some.equals(wrapped.agent())
        : registration == Registration.HEARTBEAT_KEY && some.equals(agent);
  }

  private Evidence evidence() {
    return registration.evidence();
  }

  /// Takes one of the actions that are possible now.
  void change(Random random, Reachability reachability) {
    List<Action> possible =
        actions().stream().filter(action -> isPossible(action, reachability)).toList();
    if (!possible.isEmpty()) {
      take(possible.get(random.nextInt(possible.size())));
    }
  }

  /// The actions in this state; the more likely ones are repeated.
  private List<Action> actions() {
    return switch (state) {
      case UNREGISTERED -> List.of(Action.REPLACE);
      case RUNNING ->
          List.of(
              Action.KILL,
              Action.KILL,
              Action.HANG,
              Action.HANG,
              Action.RECONNECT,
              Action.RECONNECT,
              Action.DRAIN,
              Action.DEREGISTER,
              Action.REPLACE,
              Action.RECREATE);
      case HUNG -> List.of(Action.RESUME, Action.RESUME, Action.REPLACE);
      case DEAD -> List.of(Action.REPLACE, Action.REPLACE, Action.RECREATE, Action.DEREGISTER);
      case DRAINING -> List.of(Action.END_DRAIN, Action.RECREATE);
    };
  }

  private boolean isPossible(Action action, Reachability reachability) {
    boolean reachable =
        agent == null ? reachability.leader().isPresent() : reachability.acceptsChanges(agent);
    return switch (action) {
      case HANG -> evidence() != Evidence.PRESENCE;
      case RESUME -> true;
      case RECONNECT -> reachable && registration == Registration.AGENTLESS_PRESENCE;
      // Only the TTL of an hour would end a presence whose loss the agent cannot report.
      case KILL ->
          evidence() != Evidence.PRESENCE
              || ((registration.isKey() || agent == null) ? reachable : !deployment.isDown(agent));
      case DRAIN -> reachable && !registration.isKey();
      case REPLACE, RECREATE, END_DRAIN, DEREGISTER -> reachable;
    };
  }

  void start() {
    take(Action.REPLACE);
  }

  /// The command drains for an hour after SIGTERM, and its program must end to stop it sooner.
  private State takeWithCommand(Action action) {
    if (wrapped == null) {
      String address = deployment.network().testHostAddress();
      wrapped = new WrappedProgram(id, agent == null, address, deployment.folder());
      wrapped.useToken(secret());
    }
    switch (action) {
      case HANG -> wrapped.signal("STOP");
      case RESUME -> wrapped.signal("CONT");
      case DRAIN, DEREGISTER -> wrapped.signal("TERM");
      case KILL -> wrapped.crash();
      case REPLACE, RECREATE, END_DRAIN, RECONNECT -> {
        port = wrapped.start(destination.get().agent());
        ports.add(port);
      }
    }
    return stateAfter(action);
  }

  private static State stateAfter(Action action) {
    return switch (action) {
      case REPLACE, RECREATE, RESUME, END_DRAIN, RECONNECT -> State.RUNNING;
      case HANG -> State.HUNG;
      case DRAIN -> State.DRAINING;
      case KILL -> State.DEAD;
      case DEREGISTER -> State.UNREGISTERED;
    };
  }

  private void take(Action action) {
    state =
        switch (evidence()) {
          case JAVA_CLIENT -> takeWithJava(action);
          case COMMAND -> takeWithCommand(action);
          case PROBE, HEARTBEATS, PRESENCE -> takeOverHttp(action);
        };
    journal.add(this, "%s, port %d is %s".formatted(action, port, state));
  }

  private State takeWithJava(Action action) {
    if (program == null) {
      return startJava();
    }
    switch (action) {
      case HANG, RESUME -> program.setHung(action == Action.HANG);
      case DRAIN, END_DRAIN -> program.setDraining(action == Action.DRAIN);
      case KILL -> program.close();
      case DEREGISTER, RECREATE -> program.deregister();
      case REPLACE, RECONNECT -> {}
    }
    return action == Action.REPLACE || action == Action.RECREATE ? startJava() : stateAfter(action);
  }

  /// An agentless program has the addresses of all agents, in place of a balancer.
  private State startJava() {
    Node first = destination.get().agent();
    Stream<Node> others =
        agent == null
            ? deployment.agents().stream().filter(Subject.SERVICE::isLocalTo)
            : Stream.empty();
    List<Node> agents = Stream.concat(Stream.of(first), others).distinct().toList();
    JavaProgram former = program;
    program = new JavaProgram(deployment.javaClient(agents, "", secret()));
    port = FreePort.next();
    ports.add(port);
    program.register(
        ServiceInstance.of("web", deployment.network().testHostAddress(), port).withId(id),
        agent == null);
    if (former != null) {
      former.overlapWithSuccessor();
    }
    return State.RUNNING;
  }

  private State takeOverHttp(Action action) {
    if (agent == null
        && backend != null
        && (action == Action.REPLACE || action == Action.RECREATE)) {
      backend.stopReconnecting(); // a new request would supersede that of its successor
    }
    return switch (action) {
      case REPLACE -> replace();
      case RECREATE -> {
        deregister();
        yield replace();
      }
      case RECONNECT -> {
        backend().reconnect();
        yield State.RUNNING;
      }
      case HANG -> {
        backend().setHung(true);
        yield State.HUNG;
      }
      case RESUME -> {
        backend().setHung(false);
        yield State.RUNNING;
      }
      case KILL -> {
        witness =
            backend()
                .awaitPresence()
                .map(it -> new Witness(it, deployment.starts(it)))
                .orElse(null);
        backend().close();
        yield State.DEAD;
      }
      case DRAIN -> setMaintenance(true);
      case END_DRAIN -> setMaintenance(false);
      case DEREGISTER -> {
        deregister();
        backend().close();
        yield State.UNREGISTERED;
      }
    };
  }

  private Backend backend() {
    return Objects.requireNonNull(backend);
  }

  private State replace() {
    Backend former = backend;
    String heartbeat =
        registration.isKey() ? "/v1/kv-heartbeat/backends/" : "/v1/agent/check/pass/service:";
    Backend next = new Backend(destination, heartbeat + id, this::secret);
    backend = next;
    port = next.port();
    ports.add(port);
    if (evidence() == Evidence.PROBE) {
      next.listen(deployment.network().testHostAddress());
    }
    register();
    registrationTokenDeleted = false;
    if (evidence() == Evidence.HEARTBEATS) {
      next.sendHeartbeats();
    } else if (evidence() == Evidence.PRESENCE) {
      next.holdPresence();
    }
    if (former != null) {
      former.close();
    }
    return State.RUNNING;
  }

  private void register() {
    String address = deployment.network().testHostAddress();
    String url = "http://%s:%d/".formatted(address, port);
    boolean probed = evidence() == Evidence.PROBE;
    if (registration.isKey()) {
      String prober = registration == Registration.SERVER_PROBED_KEY ? "servers" : "agent";
      String path =
          "/v1/kv/backends/%s?%s%s"
              .formatted(
                  id,
                  probed
                      ? "interval=1s&timeout=900ms&http=" + Client.escape(url)
                      : "check-ttl=" + registration.ttl(),
                  probed ? "&probe-from=" + prober : "");
      succeed("write " + this, () -> put(path, Integer.toString(port)));
      return;
    }
    String check =
        probed
            ? "\"HTTP\":\"%s\",\"Interval\":\"1s\",\"Timeout\":\"2s\"".formatted(url)
            : "\"TTL\":\"%s\"".formatted(registration.ttl());
    String fields =
        "\"ID\":\"%s\",\"Name\":\"web\",\"Address\":\"%s\",\"Port\":%d,\"Check\":{%s}"
            .formatted(id, address, port, check);
    if (registration == Registration.CONFIGURED_SERVICE) {
      configure("{\"service\":{%s,\"token\":\"%s\"}}".formatted(fields, secret()));
    } else {
      succeed("register " + this, () -> put("/v1/agent/service/register", "{" + fields + "}"));
    }
  }

  private void deregister() {
    if (registration.isKey()) {
      succeed(
          "delete " + this,
          () ->
              destination
                  .get()
                  .agent()
                  .client()
                  .withToken(this::secret)
                  .delete("/v1/kv/backends/" + id));
    } else if (registration == Registration.CONFIGURED_SERVICE) {
      configure("{}");
    } else {
      succeed(
          "deregister " + this,
          () -> {
            Answer answer = put("/v1/agent/service/deregister/" + id, "");
            return answer instanceof Answer.Reply reply && reply.status() == 404
                ? new Answer.Reply(200, 0, "deregistered by an earlier attempt")
                : answer;
          });
    }
  }

  private void configure(String json) {
    Node owner = Objects.requireNonNull(agent);
    Path file = deployment.configDirectory(owner).resolve(id + ".json");
    try {
      Files.writeString(file, json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    succeed("reload for " + this, () -> owner.client().put("/v1/agent/reload", ""));
  }

  private State setMaintenance(boolean enable) {
    String path = "/v1/agent/service/maintenance/%s?enable=%s".formatted(id, enable);
    succeed("set the maintenance mode of " + this, () -> put(path, ""));
    return enable ? State.DRAINING : State.RUNNING;
  }

  /// Continues with a new token and deletes the former one, as Vault does when a lease ends. The
  /// backend does not register again.
  void rotateToken() {
    Token former = token;
    token = deployment.createToken(id);
    if (evidence() == Evidence.PRESENCE && (state == State.RUNNING || state == State.DRAINING)) {
      backend().holdPresence();
    }
    if (program != null) {
      program.useToken(secret());
    }
    if (wrapped != null) {
      wrapped.useToken(secret());
    }
    deployment.deleteToken(former);
    registrationTokenDeleted = true;
    journal.add(this, "its token was rotated");
  }

  @Override
  public void close() {
    if (wrapped != null) {
      wrapped.close();
    }
    if (program != null) {
      program.close();
    }
    if (backend != null) {
      backend.close();
    }
  }

  @Override
  public String toString() {
    return "%s (%s on %s)".formatted(id, registration, node());
  }
}
