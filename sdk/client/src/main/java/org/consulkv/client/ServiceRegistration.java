package org.consulkv.client;

import java.time.Duration;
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

/// Registers an instance, sends its heartbeats, and keeps its [Presence] open.
///
/// One task does everything, in this order: it asks the application for its health, sends a
/// heartbeat (or the definition, if the agent lacks it), opens a presence request if there is none,
/// and removes the instance from former agents. It then waits until the next heartbeat is due, the
/// application calls [#update], or the presence request ends.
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

  private final Transport agents;
  private final Background background;
  private final ServiceInstance instance;
  private final Options options;
  private final String id;
  private final Background.Task task;
  private final Presence presence;

  /// The addresses of the agents that may have the instance.
  private final Set<String> holders = ConcurrentHashMap.newKeySet();

  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  private String definedAt = "";
  private long heartbeatNanos;
  private long failingSinceNanos;
  private boolean skipsHeartbeat;
  private volatile boolean registered;
  private volatile boolean wasHealthy;

  private boolean stopped; // guarded by this object's lock

  ServiceRegistration(
      Transport transport, Background background, ServiceInstance instance, Options options) {
    // An instance without a host has the address of its agent.
    this.agents = instance.host().isEmpty() ? transport.firstAgent() : transport.independent();
    this.background = background;
    this.instance = instance;
    this.options = options;
    id = Transport.encode(Transport.requireText("the id", instance.id()));
    task =
        background.newTask(
            "heartbeat", MAX_BACKOFF, this::step, () -> deregister(agents.timeout()));
    presence = new Presence(task::wake);
    boolean healthy = options.health().getAsBoolean();
    try {
      report(healthy);
      skipsHeartbeat = true;
    } catch (ConsulException e) {
      if (!e.isTransient()) {
        deregister(agents.timeout());
        throw e;
      }
      background.report(e.explained("registering " + instance.id() + " in the background"));
    }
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
    background.registrations().remove(this);
  }

  /// Deregisters the instance and starts the drain time.
  @SuppressWarnings("FutureReturnValueIgnored") // it is the same future
  synchronized void stop() {
    if (!stopped) {
      stopped = true;
      task.close();
      long drainNanos = wasHealthy ? TimeUnit.NANOSECONDS.convert(options.drain()) : 0;
      drained.completeOnTimeout(true, drainNanos, TimeUnit.NANOSECONDS);
    }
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
    } catch (RuntimeException e) {
      heartbeatNanos = System.nanoTime();
      task.failed(e);
      return;
    }
    if (task.isRunning()) {
      report(healthy);
    }
  }

  private void report(boolean healthy) {
    wasHealthy |= healthy;
    heartbeatNanos = System.nanoTime();
    String status = healthy ? "passing" : "critical";
    String target = "/v1/agent/check/update/service:" + id;
    byte[] body = Json.write(Map.of("Status", status));
    // Moving ends the sessions that name the check, so a short fault is no reason for it.
    failingSinceNanos = registered ? heartbeatNanos : failingSinceNanos;
    Duration grace =
        Collections.min(List.of(options.ttl().dividedBy(6), MAX_GRACE))
            .minusNanos(heartbeatNanos - failingSinceNanos);
    boolean stays = agents.hasSeveralAgents() && !definedAt.isEmpty() && !grace.isNegative();
    try {
      (stays ? agents.at(definedAt, grace.plus(LEAVE_TIMEOUT)) : agents)
          .onOneAgent(agent -> {
            if (!agent.address().equals(definedAt) || !update(agent, target, body)) {
              define(agent, status);
            }
          });
    } catch (ConsulException e) {
      registered = false;
      presence.forgetLackOfSupport();
      throw e;
    }
    registered = true;

    presence.maintain(agents.at(definedAt, agents.timeout()), target, body);
    for (String former : Set.copyOf(holders)) {
      if (!former.equals(definedAt)) {
        leave(former, LEAVE_TIMEOUT);
        holders.remove(former); // it may be gone for good
      }
    }
  }

  /// Returns false if the agent does not know the instance.
  private static boolean update(Transport agent, String target, byte[] body) {
    try {
      agent.put(target, body).requireOk();
      return true;
    } catch (ConsulException e) {
      // The status for an unknown check depends on the version of Consul.
      if (e.status() == 404 || e.status() == 500) {
        return false;
      }
      throw e;
    }
  }

  private void define(Transport agent, String status) {
    boolean isNew = holders.add(agent.address());
    try {
      agent.put("/v1/agent/service/register", Json.write(definition(status))).requireOk();
    } catch (ConsulException e) {
      if (isNew && !e.mayHaveApplied()) {
        holders.remove(agent.address());
      }
      throw e;
    }
    definedAt = agent.address();
    presence.forgetLackOfSupport();
  }

  private void deregister(Duration limit) {
    registered = false;
    holders.forEach(address -> leave(address, limit));
  }

  /// Closes the presence last: if the deregistration fails, that still takes the instance out of
  /// discovery.
  private void leave(String address, Duration limit) {
    background.cleanUp(() -> {
      Transport.Response response =
          agents.at(address, limit).put("/v1/agent/service/deregister/" + id, Transport.NO_BODY);
      if (response.status() != 404) {
        response.requireOk();
      }
      holders.remove(address);
    });
    presence.close(address);
  }

  private Map<String, Object> definition(String status) {
    Map<String, Object> service = new HashMap<>();
    service.put("ID", instance.id());
    service.put("Name", instance.name());
    service.put("Address", instance.host());
    service.put("Tags", instance.tags());
    service.put("Meta", instance.meta());
    service.put("Weights", Map.of("Passing", instance.weight(), "Warning", 1));
    String ttl = Transport.format(options.ttl());
    service.put(
        "Check", Map.of("TTL", ttl, "Status", status, "DeregisterCriticalServiceAfter", "10m"));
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
