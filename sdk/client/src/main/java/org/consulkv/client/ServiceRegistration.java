package org.consulkv.client;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Registers an instance, sends its heartbeats, and keeps its [Presence] open.
///
/// One task does everything, in this order: it asks the application for its health, sends a
/// heartbeat (or the definition, if the agent lacks it), opens a presence request if there is none,
/// and removes the instance from former agents. It then waits until the next heartbeat is due, the
/// application calls [#update], or the presence request ends.
///
/// The response to the definition says whether the instance is agentless. Then it has no agent to
/// leave: any agent takes its heartbeats, and only local copies are removed from former agents. Its
/// heartbeats and its deregistration say that it is agentless, so that they also work on an agent
/// without the setting. A definition says so only if the application asked for it, because that
/// raises the state version.
///
/// Each request names this registration by the time of its start. If a later process has the ID,
/// the agent refuses the request with status 409, and the task ends for good. Agents of Consul
/// ignore the header.
///
/// A presence request is also a heartbeat. Because it follows a call of the health check on the
/// same thread, it cannot keep an instance passing whose health check hangs.
///
/// Threading: thread-safe; the constructor sends the first heartbeat, and the task all others.
final class ServiceRegistration implements Registration {
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /// The longest time for which an agent may fail before the instance moves to the next one.
  private static final Duration MAX_GRACE = Duration.ofSeconds(5);

  /// An agent that the instance has left probably hangs, and must not delay the heartbeats.
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration MIN_AGENTLESS_TIMEOUT = Duration.ofSeconds(1);

  /// Ten years: the check that carries a [ConfigStatus] says nothing about health.
  private static final String CARRIER_TTL = "87600h";

  private static final String REGISTRANT = "X-Consul-Registrant";
  private static final int REPLACED = 409;
  private static final AtomicLong LAST_REGISTRANT = new AtomicLong();

  /// Microseconds since 1970; unique in this process.
  private final long registrant =
      LAST_REGISTRANT.accumulateAndGet(
          ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now()),
          (last, now) -> Math.max(last + 1, now));

  private final Agents agents;
  private final Background background;
  private final ServiceInstance instance;
  private final Options options;
  private final boolean requiresAgentless;
  private final String id;
  private final Background.Task task;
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
  private boolean skipsHeartbeat;

  /// Whether this is the first attempt, which replaces any other process.
  private boolean takesOver = true;

  private volatile boolean replaced;
  private volatile boolean registered;
  private volatile boolean wasHealthy;
  private volatile String definitionToken = "";

  /// Whether the replicated state may have the instance.
  private volatile boolean agentless;

  private boolean stopped; // guarded by this object's lock

  ServiceRegistration(
      Agents transport,
      Background background,
      ServiceInstance instance,
      Options options,
      boolean requiresAgentless) {
    this.agents =
        transport
            .independent()
            .vital(Connections.Lane.HEARTBEAT)
            .withHeaders(Map.of(REGISTRANT, Long.toString(registrant)));
    this.requiresAgentless = requiresAgentless;
    this.background = background;
    this.instance = instance;
    this.options = options;
    id = Agents.encode(Agents.requireText("the id", instance.id()));
    task =
        background.newTask(
            "heartbeat", MAX_BACKOFF, this::step, () -> deregister(agents.timeout()));
    presence = new Presence(task::wake);
    boolean healthy = options.health().getAsBoolean();
    try {
      report(healthy);
      skipsHeartbeat = true;
    } catch (ConsulException e) {
      if (!e.isTransient() || e.toClientError().isRefusedEverywhere()) {
        deregister(agents.timeout());
        throw e;
      }
      background.report(e.explained("registering " + instance.id() + " in the background"));
    }
    takesOver = false;
    task.start();
  }

  @Override
  public void update() {
    task.wake();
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
    } catch (InterruptedException e) {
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
      task.close();
      long drainNanos = TimeUnit.NANOSECONDS.convert(drainTime());
      drained.completeOnTimeout(true, drainNanos, TimeUnit.NANOSECONDS);
    }
  }

  Duration drainTime() {
    return wasHealthy ? options.drain() : Duration.ZERO;
  }

  private void step(Background.Task self) {
    if (!skipsHeartbeat) {
      heartbeat();
    }
    skipsHeartbeat = false;
    self.pause(options.ttl().dividedBy(3).minusNanos(System.nanoTime() - heartbeatNanos));
    presence.requireStable();
  }

  private void heartbeat() {
    boolean healthy;
    try {
      healthy = options.health().getAsBoolean();
    } catch (Throwable e) {
      heartbeatNanos = System.nanoTime();
      task.failed(e);
      return;
    }
    try {
      if (task.isRunning()) {
        report(healthy);
      }
    } catch (ConsulException e) {
      if (e.status() != REPLACED) {
        throw e;
      }
      giveUp(e);
    }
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
    String status = healthy ? "passing" : "critical";
    byte[] body = Json.write(Map.of("Status", status));
    Agents candidates = candidates();
    try {
      candidates.onOneAgent(
          agentless ? agentlessTimeout() : candidates.timeout(),
          agent -> {
            boolean mayHaveIt =
                agentless ? !currentAgent.isEmpty() : agent.address().equals(currentAgent);
            if (!mayHaveIt
                || !update(agent, updateTarget(""), body)
                || hasNewToken()
                || !publish(agent)) {
              define(agent, status);
            }
            currentAgent = agent.address();
          });
    } catch (ConsulException e) {
      registered = false;
      presence.forgetLackOfSupport();
      throw e;
    }
    registered = true;

    presence.maintain(agents.at(currentAgent, agents.timeout()), updateTarget(""), body, agentless);
    for (String former : Set.copyOf(holders)) {
      if (agentless || !former.equals(currentAgent)) {
        leave(former, agentless ? "?agentless=false" : "", LEAVE_TIMEOUT);
        holders.remove(former); // it may be gone for good
      }
    }
    if (!agentless) {
      presence.closeExcept(currentAgent);
    }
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
        Collections.min(List.of(options.ttl().dividedBy(6), MAX_GRACE))
            .minusNanos(heartbeatNanos - failingSinceNanos);
    boolean stays = agents.hasSeveralAgents() && !currentAgent.isEmpty() && !grace.isNegative();
    return stays ? agents.at(currentAgent, grace.plus(LEAVE_TIMEOUT)) : agents;
  }

  /// Leaves time for several attempts within the TTL if connections hang.
  private Duration agentlessTimeout() {
    Duration share = Collections.max(List.of(options.ttl().dividedBy(5), MIN_AGENTLESS_TIMEOUT));
    return Collections.min(List.of(share, agents.timeout()));
  }

  /// @param suffix that of the check's ID
  private String updateTarget(String suffix) {
    return "/v1/agent/check/update/service:" + id + suffix + (agentless ? "?agentless" : "");
  }

  /// Sends a new [ConfigStatus]. Registering only its check leaves the presence and the other
  /// checks as they are. That check also gets a heartbeat, because an agent that restarts keeps a
  /// TTL check passing only if it has had one.
  ///
  /// @return false if the agent does not know the check
  private boolean publish(Agents agent) {
    String notes = notes();
    if (notes.isEmpty()) {
      return true;
    }
    if (!notes.equals(publishedNotes)) {
      Map<String, Object> check = new HashMap<>(carrier("ID", notes));
      check.put("ServiceID", instance.id());
      String target = "/v1/agent/check/register" + (agentless ? "?agentless" : "");
      agent.put(target, Json.write(check)).requireOk();
      publishedNotes = notes;
    }
    return update(agent, updateTarget(":config"), Json.write(Map.of("Status", "passing")));
  }

  private String notes() {
    Supplier<ConfigStatus> status = options.configStatus();
    return status == null ? "" : status.get().toNotes();
  }

  /// @param idField differs between the definition of a service and that of a check
  private Map<String, Object> carrier(String idField, String notes) {
    return Map.of(
        idField,
        "service:" + instance.id() + ":config",
        "Name",
        "Configuration",
        "TTL",
        CARRIER_TTL,
        "Status",
        "passing",
        "Notes",
        notes);
  }

  /// Returns false if the agent does not know the check.
  private boolean update(Agents agent, String target, byte[] body) {
    try {
      Agents.Response response = agent.put(target, body);
      response.requireOk();
      return !agentless || response.isAgentless(); // an older agent may have a local copy
    } catch (ConsulException e) {
      // The status for an unknown check depends on the version of Consul. A refusal means that
      // another type of check has taken the ID.
      boolean mayBeUnknown = e.errorKind().isEmpty() && e.status() == 500 && !agentless;
      if (e.status() == 404 || mayBeUnknown || e.errorKind().equals("refused")) {
        return false;
      }
      throw e;
    }
  }

  /// An agent sends the changes of a local instance to the servers with the token of its
  /// definition, so a new token needs a new definition.
  private boolean hasNewToken() {
    return !agentless && !definitionToken.equals(agents.credentials().token());
  }

  private void define(Agents agent, String status) {
    String token = agents.credentials().token();
    String notes = notes();
    byte[] definition = Json.write(definition(status, notes));
    Map<String, String> headers = new HashMap<>();
    headers.put(REGISTRANT, registrant + (takesOver ? "; takeover" : ""));
    if (instance.host().isEmpty()) {
      headers.putAll(ConnectionEnds.header(agent.address()));
    }
    Agents named = agent.withHeaders(headers);
    if (requiresAgentless) {
      defineAgentless(named, definition);
    } else {
      defineBySetting(named, definition);
    }
    definitionToken = token;
    publishedNotes = notes;
    presence.forgetLackOfSupport();
  }

  private void defineBySetting(Agents agent, byte[] definition) {
    boolean isNew = holders.add(agent.address());
    try {
      Agents.Response response = agent.put("/v1/agent/service/register", definition);
      response.requireOk();
      agentless = response.isAgentless();
    } catch (ConsulException e) {
      if (isNew && !e.mayHaveApplied()) {
        holders.remove(agent.address());
      }
      throw e;
    }
    if (isNew && agentless) {
      holders.remove(agent.address());
    }
  }

  /// An agent without the feature ignores the parameter, so this first looks up an id that no
  /// instance has. It checks the response too, because a load balancer may choose another agent.
  private void defineAgentless(Agents agent, byte[] definition) {
    Agents.Response probe = agent.get("/v1/agent/service/_agentless?agentless");
    if (probe.status() != 404) {
      probe.requireOk();
    }
    if (!probe.isAgentless()) {
      throw unsupported();
    }
    boolean wasAgentless = agentless;
    agentless = true;
    Agents.Response response = agent.put("/v1/agent/service/register?agentless", definition);
    if (response.status() != 200 || !response.isAgentless()) {
      agentless = wasAgentless;
      response.requireOk();
      leave(agent.address(), "?agentless=false", agent.timeout());
      throw unsupported();
    }
  }

  private static ConsulException unsupported() {
    return ConsulException.unsupported("agentless registration");
  }

  /// Closes the presence last: if the deregistration fails, that still takes the instance out of
  /// discovery.
  private void deregister(Duration limit) {
    registered = false;
    if (!replaced && holders.contains(currentAgent) && hasNewToken()) {
      background.cleanUp(() -> define(agents.at(currentAgent, LEAVE_TIMEOUT), "critical"));
    }
    if (agentless) {
      background.cleanUp(() ->
          agents.retryDuring(
              limit,
              () -> {
                deregisterAgentless();
                return true;
              }));
    }
    holders.forEach(address -> leave(address, "", limit));
    presence.close();
  }

  private void leave(String address, String query, Duration limit) {
    background.cleanUp(() -> {
      remove(agents.at(address, limit), query);
      holders.remove(address);
    });
  }

  private void deregisterAgentless() {
    try {
      agents.onOneAgent(
          agentlessTimeout(),
          agent -> {
            if (!remove(agent, "?agentless").isAgentless()) {
              throw unsupported();
            }
          });
      agentless = false;
    } finally {
      presence.close(); // without waiting for the retries
    }
  }

  private Agents.Response remove(Agents agent, String query) {
    Agents.Response response =
        agent.put("/v1/agent/service/deregister/" + id + query, Agents.NO_BODY);
    if (response.status() != 404 && response.status() != REPLACED) {
      response.requireOk();
    }
    return response;
  }

  private Map<String, Object> definition(String status, String notes) {
    Map<String, Object> service = new HashMap<>();
    service.put("ID", instance.id());
    service.put("Name", instance.name());
    service.put("Address", instance.host());
    service.put("Tags", instance.tags());
    service.put("Meta", instance.meta());
    service.put("Weights", Map.of("Passing", instance.weight(), "Warning", 1));
    String ttl = Agents.format(options.ttl());
    service.put(
        "Check",
        Map.of(
            "CheckID",
            "service:" + instance.id(),
            "TTL",
            ttl,
            "Status",
            status,
            "DeregisterCriticalServiceAfter",
            "10m"));
    HttpCheck http = options.httpCheck();
    List<Map<String, Object>> checks = new ArrayList<>();
    if (http != null) {
      checks.add(definition(http));
    }
    if (!notes.isEmpty()) {
      checks.add(carrier("CheckID", notes));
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
        "Interval", Agents.format(check.interval()),
        "Timeout", Agents.format(check.timeout()),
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
