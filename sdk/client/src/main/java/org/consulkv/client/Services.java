package org.consulkv.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Registers and discovers services.
///
/// Threading: thread-safe.
public final class Services {
  private static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  private final Transport transport;
  private final Background background;

  Services(Transport transport, Background background) {
    this.transport = transport;
    this.background = background;
  }

  /// Registers an instance that is healthy while this process runs, with a TTL of 15 seconds.
  /// Closing the result deregisters it.
  public Subscription register(ServiceInstance instance) {
    return register(instance, DEFAULT_TTL, () -> true);
  }

  /// Registers an instance and sends three heartbeats per TTL. If the agent loses the instance, it
  /// is registered again; if the agent fails, an instance with a host moves to the next one. The
  /// agent removes an instance that was critical for ten minutes. Closing the result deregisters
  /// it.
  ///
  /// @param healthy called for each heartbeat; if it throws, none is sent
  public Subscription register(ServiceInstance instance, Duration ttl, BooleanSupplier healthy) {
    Duration interval = Transport.requirePositive("ttl", ttl).dividedBy(3);
    String id = Transport.encode(Transport.requireText("the id", instance.id()));
    // An instance without a host has the address of its agent.
    Transport agents = instance.host().isEmpty() ? transport.firstAgent() : transport.independent();
    String initial = status(healthy);
    agents.onOneAgent(agent -> define(agent, instance, ttl, initial));
    return background.repeat(
        "heartbeat",
        task -> {
          task.pause(interval);
          task.deliver(() -> {
            String status = status(healthy);
            agents.onOneAgent(agent -> {
              if (!heartbeat(agent, id, status)) {
                define(agent, instance, ttl, status);
              }
            });
          });
        },
        () -> {
          Transport.Response response =
              agents.currentAgent().put("/v1/agent/service/deregister/" + id, Transport.NO_BODY);
          if (response.status() != 404) {
            response.requireOk();
          }
        });
  }

  /// Returns the instances that pass all their checks and have all these tags.
  public List<ServiceInstance> healthy(String service, String... tags) {
    return instances(transport.get(target(service, tags)));
  }

  /// Reports the healthy instances with all these tags before it returns, and then each change from
  /// another thread.
  public Subscription watch(
      String service, Consumer<? super List<ServiceInstance>> listener, String... tags) {
    return background.watch(transport, target(service, tags), Services::instances, listener);
  }

  /// Reports the healthy instances with all these tags before it returns, and then those that come,
  /// change or go, from another thread and also across reconnections. Unlike with [#watch], the
  /// other instances are not sent again. It needs consul-kv 1.1.
  public Subscription stream(
      String service, Consumer<? super ServiceChanges> listener, String... tags) {
    return ChangeStream.ofInstances(transport, target(service, tags) + "&changes")
        .start(background, listener);
  }

  /// Returns a load balancer for the healthy instances with all these tags.
  public LoadBalancer balancer(String service, String... tags) {
    return new LoadBalancer(listener -> watch(service, listener, tags));
  }

  /// Returns false if the agent does not know the instance.
  private static boolean heartbeat(Transport agent, String id, String status) {
    try {
      agent
          .put("/v1/agent/check/update/service:" + id, Json.write(Map.of("Status", status)))
          .requireOk();
      return true;
    } catch (ConsulException e) {
      // The status for an unknown check depends on the version of Consul.
      if (e.status() == 404 || e.status() == 500) {
        return false;
      }
      throw e;
    }
  }

  private static void define(
      Transport agent, ServiceInstance instance, Duration ttl, String status) {
    Map<String, String> check =
        Map.of(
            "TTL",
            Transport.format(ttl),
            "Status",
            status,
            "DeregisterCriticalServiceAfter",
            "10m");
    Map<String, Object> service =
        new HashMap<>(
            Map.of(
                "ID",
                instance.id(),
                "Name",
                instance.name(),
                "Address",
                instance.host(),
                "Tags",
                instance.tags(),
                "Meta",
                instance.meta(),
                "Check",
                check));
    // Older releases of Consul refuse Ports and Locality, even if they are empty.
    if (instance.ports().isEmpty()) {
      service.put("Port", instance.port());
    } else {
      service.put("Ports", namedPorts(instance));
    }
    if (!instance.region().isEmpty() || !instance.zone().isEmpty()) {
      service.put("Locality", Map.of("Region", instance.region(), "Zone", instance.zone()));
    }
    agent.put("/v1/agent/service/register", Json.write(service)).requireOk();
  }

  private static List<Map<String, Object>> namedPorts(ServiceInstance instance) {
    List<Map<String, Object>> ports = new ArrayList<>();
    boolean hasDefault = false;
    for (Map.Entry<String, Integer> port : new TreeMap<>(instance.ports()).entrySet()) {
      boolean isDefault = !hasDefault && port.getValue() == instance.port();
      hasDefault |= isDefault;
      ports.add(Map.of("Name", port.getKey(), "Port", port.getValue(), "Default", isDefault));
    }
    return ports;
  }

  private static String status(BooleanSupplier healthy) {
    return healthy.getAsBoolean() ? "passing" : "critical";
  }

  private static String target(String service, String... tags) {
    return "/v1/health/service/"
        + Transport.encode(Transport.requireText("the service", service))
        + "?passing"
        + Stream.of(tags).map(tag -> "&tag=" + Transport.encode(tag)).collect(Collectors.joining());
  }

  private static List<ServiceInstance> instances(Transport.Response response) {
    return response.list(Services::instance);
  }

  static ServiceInstance instance(Json health) {
    Json service = health.get("Service");
    String host = service.get("Address").text();
    Map<String, Integer> ports = new HashMap<>();
    for (Json port : service.get("Ports").list(each -> each)) {
      ports.put(port.get("Name").text(), (int) port.get("Port").number());
    }
    return new ServiceInstance(
        service.get("Service").text(),
        service.get("ID").text(),
        host.isEmpty() ? health.get("Node").get("Address").text() : host,
        (int) service.get("Port").number(),
        service.get("Tags").list(Json::text),
        service.get("Meta").strings(),
        ports,
        service.get("Locality").get("Region").text(),
        service.get("Locality").get("Zone").text());
  }
}
