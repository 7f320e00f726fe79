package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.RegistrationCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.presence.Heartbeats;
import org.consulkv.protocol.presence.Presence;
import org.consulkv.protocol.presence.Registrant;
import org.consulkv.protocol.presence.RegistrationMode;
import org.consulkv.protocol.retry.Retries;
import org.jspecify.annotations.Nullable;

/// Registers an instance, sends its heartbeats, and keeps its [Presence] open.
///
/// One task runs the [Heartbeats]. Each asks the application for its health, sends a heartbeat (or
/// the definition, if the agent lacks it), opens a presence request if there is none, and removes
/// the instance from former agents.
///
/// A new check is critical until its presence request makes it pass. Otherwise a process that dies
/// between the two would stay in discovery until its TTL.
///
/// The response to the definition says whether the instance is agentless. Then it has no agent to
/// leave: any agent takes its heartbeats, and only local copies are removed from former agents.
///
/// If a later process has the ID, the task ends for good.
///
/// A presence request is also a heartbeat. Because it follows a call of the health check on the
/// same thread, it cannot keep an instance passing whose health check hangs.
///
/// Threading: thread-safe; the constructor sends the first heartbeat, and the task all others.
final class ServiceRegistration implements Registration {
  /// The longest time for which an agent may fail before the instance moves to the next one.
  private static final Duration MAX_GRACE = Duration.ofSeconds(5);

  /// An agent that the instance has left probably hangs, and must not delay the heartbeats.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

  /// No timeout may close a presence request.
  private static final Duration ENDLESS = Duration.ofDays(3650);

  private static final int REPLACED = 409;
  private static final AtomicLong LAST_REGISTRANT = new AtomicLong();

  private final Agents agents;
  private final Background background;
  private final ServiceInstance instance;
  private final Options options;
  private final @Nullable ConfigNotes configNotes;
  private final Subscription configChanges;
  private final boolean requiresAgentless;
  private final Registrant registrant;
  private final Background.Task task;
  private final Heartbeats heartbeats;
  private final Presence presence;

  /// The addresses of the agents whose local state may have the instance.
  private final Set<String> holders = ConcurrentHashMap.newKeySet();

  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  /// The address of the agent that has accepted the last heartbeat or definition.
  private String currentAgent = "";

  /// The [ConfigStatus] that the agent has accepted last.
  private volatile String publishedNotes = "";

  private long heartbeatNanos;
  private long failingSinceNanos;

  /// Whether the last report was a definition, which does not carry the status.
  private boolean sentDefinition;

  private volatile boolean replaced;
  private volatile boolean registered;
  private volatile boolean wasHealthy;

  /// Whether the replicated state may have the instance.
  private volatile boolean agentless;

  private boolean stopped; // guarded by this object's lock

  ServiceRegistration(
      Agents transport,
      Background background,
      ServiceInstance instance,
      Options options,
      boolean requiresAgentless) {
    this.agents = transport.independent().heartbeats();
    this.requiresAgentless = requiresAgentless;
    this.background = background;
    this.instance = instance;
    this.options = options;
    Supplier<ConfigStatus> status = options.configStatus();
    configNotes = status == null ? null : new ConfigNotes(status);
    long startMicros = // unique in this process
        LAST_REGISTRANT.accumulateAndGet(
            Registrant.micros(agents.clock()), (last, now) -> Math.max(last + 1, now));
    registrant =
        new Registrant(
            Arguments.requireText("the id", instance.id()),
            startMicros,
            requiresAgentless ? RegistrationMode.AGENTLESS : RegistrationMode.DEFAULT);
    task =
        background.newTask(
            Thread.ofPlatform().daemon(),
            "heartbeat",
            this::run,
            () -> deregister(agents.timeout()));
    var chooser = new Heartbeats.Chooser(() -> heartbeatNanos, task::failed);
    heartbeats =
        new Heartbeats(
            agents.clock(), this::heartbeat, Optional::empty, interval(), _ -> {}, chooser);
    presence = heartbeats.presence();
    boolean healthy = options.health().getAsBoolean();
    configChanges =
        status instanceof ConfigTracker tracker ? tracker.subscribe(heartbeats::wake) : () -> {};
    try {
      report(healthy);
    } catch (ConsulException e) {
      if (!e.isTransient() || e.error().isRefusedEverywhere()) {
        configChanges.close();
        deregister(agents.timeout());
        throw e;
      }
      background.report(e.explained("registering " + instance.id() + " in the background"));
    }
    registrant.endTakeover();
    task.start();
  }

  @Override
  public void update() {
    heartbeats.wake();
  }

  @Override
  public boolean isRegistered() {
    return registered;
  }

  @Override
  public boolean isReplaced() {
    return replaced;
  }

  @Override
  public void close() {
    stop();
    try {
      drained.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the timer of a drain failed", e);
    }
    // Again if it has failed, because an agent that restarts restores the instance.
    deregister(LEAVE_TIMEOUT);
    holders.clear();
    agentless = false;
    background.registrations().remove(this);
  }

  /// Deregisters the instance and starts the drain time.
  @SuppressWarnings("FutureReturnValueIgnored") // it is the same future
  synchronized void stop() {
    if (!stopped) {
      stopped = true;
      configChanges.close();
      task.close();
      long drainNanos = TimeUnit.NANOSECONDS.convert(drainTime());
      drained.completeOnTimeout(true, drainNanos, TimeUnit.NANOSECONDS);
    }
  }

  Duration drainTime() {
    return wasHealthy ? options.drain() : Duration.ZERO;
  }

  private Duration interval() {
    return options.ttl().dividedBy(3);
  }

  private void run(Background.Task self) {
    heartbeats.run(
        registered ? Durations.rest(interval(), heartbeatNanos) : Duration.ZERO, self::isRunning);
  }

  private boolean heartbeat() {
    boolean healthy;
    try {
      healthy = options.health().getAsBoolean();
    } catch (Throwable e) {
      heartbeatNanos = System.nanoTime();
      task.failed(e);
      return true;
    }
    try {
      if (task.isRunning()) {
        report(healthy);
      }
    } catch (ConsulException e) {
      if (e.status() != REPLACED) {
        throw e.error();
      }
      giveUp(e);
    }
    return true;
  }

  /// Leaves the ID to a later process, and removes the copies that other agents may have.
  private void giveUp(ConsulException refusal) {
    task.finish();
    registered = false;
    replaced = true;
    agentless = false;
    deregister(LEAVE_TIMEOUT);
    holders.clear();
    background.report(refusal.explained("no longer registering " + instance.id()));
  }

  private void report(boolean healthy) {
    wasHealthy |= healthy;
    heartbeatNanos = System.nanoTime();
    failingSinceNanos = registered ? heartbeatNanos : failingSinceNanos;
    send(healthy);

    Transport holder = agents.at(currentAgent, agents.timeout()).withTimeout(ENDLESS);
    boolean opened =
        heartbeats.open(currentAgent, agentless, registrant.heartbeat(holder, healthy));
    if (sentDefinition && healthy && (!opened || presence.wasRejected())) {
      send(true);
    }
    for (String former : HashCopies.of(holders)) {
      if (agentless || !former.equals(currentAgent)) {
        leave(former, agentless ? RegistrationMode.LOCAL : RegistrationMode.DEFAULT, LEAVE_TIMEOUT);
        holders.remove(former); // it may be gone for good
      }
    }
    if (!agentless) {
      presence.closeExcept(currentAgent);
    }
  }

  private void send(boolean healthy) {
    Agents candidates = candidates();
    try {
      candidates.onOneAgent(
          agentless ? agentlessTimeout() : candidates.timeout(), agent -> report(agent, healthy));
    } catch (ClientError e) {
      registered = false;
      presence.forgetLackOfSupport();
      throw ConsulException.of(e);
    }
    registered = true;
  }

  private void report(Agents agent, boolean healthy) {
    boolean mayHaveIt = agentless ? !currentAgent.isEmpty() : agent.address().equals(currentAgent);
    sentDefinition =
        !mayHaveIt
            || !registrant.isKnown(registrant.heartbeat(agent, healthy))
            || hasNewToken()
            || !publish(agent);
    if (sentDefinition) {
      define(agent);
    }
    currentAgent = agent.address();
  }

  /// Returns the agents that may get the next heartbeat.
  private Agents candidates() {
    if (agentless || requiresAgentless) {
      return agents;
    } else if (instance.host().isEmpty()) {
      return agents.firstAgent(); // the instance has the address of its agent
    }
    // Moving ends the sessions that name the check, so a short fault is no reason for it.
    Duration grace =
        Durations.min(options.ttl().dividedBy(6), MAX_GRACE)
            .minusNanos(heartbeatNanos - failingSinceNanos);
    boolean stays = agents.hasSeveralAgents() && !currentAgent.isEmpty() && !grace.isNegative();
    return stays ? agents.at(currentAgent, grace.plus(LEAVE_TIMEOUT)) : agents;
  }

  private Duration agentlessTimeout() {
    return Registrant.agentlessTimeout(options.ttl(), agents.timeout());
  }

  /// Sends a new [ConfigStatus], and returns false if the agent does not know its check.
  private boolean publish(Transport agent) {
    String notes = notes(agent);
    if (!notes.isEmpty() && !notes.equals(publishedNotes)) {
      registrant.publish(agent, notes);
      publishedNotes = notes;
    }
    return notes.isEmpty() || registrant.renewCarrier(agent);
  }

  private String notes(Transport agent) {
    return configNotes == null ? "" : configNotes.current(agent);
  }

  /// An agent sends only the changes of a local instance with the token of its definition.
  private boolean hasNewToken() {
    return !agentless && registrant.hasNewToken(agents);
  }

  private void define(Agents agent) {
    String notes = notes(agent);
    Request request = RegistrationCalls.register(agent);
    if (instance.host().isEmpty()) {
      ConnectionEnds.header(agent.address()).forEach(request::header);
    }
    boolean wasAgentless = agentless;
    agentless |= requiresAgentless;
    boolean isNew = !requiresAgentless && holders.add(agent.address());
    try {
      registrant.define(request, definition(notes));
    } catch (ClientError e) {
      if (RegistrationMode.isUnsupported(e) || !ConsulException.of(e).mayHaveApplied()) {
        agentless = wasAgentless;
        holders.removeIf(address -> isNew && address.equals(agent.address()));
      }
      throw asLackOfAgent(e);
    }
    agentless = registrant.mode() == RegistrationMode.AGENTLESS;
    if (isNew && agentless) {
      holders.remove(agent.address());
    }
    publishedNotes = notes;
    presence.forgetLackOfSupport();
  }

  /// Makes the next agent get the request if this one lacks agentless registration.
  private static ClientError asLackOfAgent(ClientError error) {
    return RegistrationMode.isUnsupported(error)
        ? ClientError.unsupported("agentless registration")
        : error;
  }

  /// Closes the presence last: if the deregistration fails, that still takes the instance out of
  /// discovery.
  private void deregister(Duration limit) {
    registered = false;
    if (!replaced && holders.contains(currentAgent) && hasNewToken()) {
      background.cleanUp(() -> define(agents.at(currentAgent, LEAVE_TIMEOUT)));
    }
    if (agentless) {
      background.cleanUp(() -> Retries.during(agents, limit, this::leaveCluster));
    }
    holders.forEach(address -> leave(address, RegistrationMode.DEFAULT, limit));
    presence.close();
  }

  private void leave(String address, RegistrationMode from, Duration limit) {
    background.cleanUp(() -> {
      remove(agents.at(address, limit), from);
      holders.remove(address);
    });
  }

  private boolean leaveCluster() {
    try {
      agents.onOneAgent(agentlessTimeout(), agent -> remove(agent, RegistrationMode.AGENTLESS));
      agentless = false;
      return true;
    } finally {
      presence.close(); // without waiting for the retries
    }
  }

  private void remove(Agents agent, RegistrationMode from) {
    try {
      registrant.deregister(agent, from);
    } catch (ClientError e) {
      if (e.status() != REPLACED) {
        throw asLackOfAgent(e);
      }
    }
  }

  private JsonObject definition(String notes) {
    var service = new JsonObject();
    service.put("ID", instance.id());
    service.put("Name", instance.name());
    service.put("Address", instance.host());
    service.put("Tags", instance.tags());
    service.put("Meta", instance.meta());
    service.put("Weights", Map.of("Passing", instance.weight(), "Warning", 1));
    service.put(
        "Check",
        new JsonObject()
            .put("CheckID", Registrant.checkId(instance.id()))
            .put("TTL", Durations.format(options.ttl()))
            .put("Status", "critical")
            .put("DeregisterCriticalServiceAfter", "10m"));
    HttpCheck http = options.httpCheck();
    List<Object> checks = new ArrayList<>();
    if (http != null) {
      checks.add(definition(http));
    }
    if (!notes.isEmpty()) {
      checks.add(registrant.carrier(notes));
    }
    if (!checks.isEmpty()) {
      service.put("Checks", checks);
    }
    // Older releases of Consul refuse Ports and Locality, even if they are empty.
    if (instance.ports().isEmpty()) {
      service.put("Port", instance.port());
    } else {
      service.put("Ports", namedPorts());
    }
    if (!instance.region().isEmpty() || !instance.zone().isEmpty()) {
      service.put("Locality", Map.of("Region", instance.region(), "Zone", instance.zone()));
    }
    return service;
  }

  private Map<String, Object> definition(HttpCheck check) {
    return Map.of(
        "CheckID", "service:" + instance.id() + ":http",
        "Name", "HTTP check of " + instance.name(),
        "HTTP", check.url().toString(),
        "Interval", Durations.format(check.interval()),
        "Timeout", Durations.format(check.timeout()),
        "TLSSkipVerify", check.tlsSkipVerify());
  }

  private List<Map<String, Object>> namedPorts() {
    List<Map<String, Object>> ports = new ArrayList<>();
    boolean hasDefault = false;
    for (Map.Entry<String, Integer> port : new TreeMap<>(instance.ports()).entrySet()) {
      boolean isDefault = !hasDefault && port.getValue() == instance.port();
      hasDefault |= isDefault;
      ports.add(Map.of("Name", port.getKey(), "Port", port.getValue(), "Default", isDefault));
    }
    return ports;
  }
}
