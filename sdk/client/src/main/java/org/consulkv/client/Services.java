package org.consulkv.client;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Registers and discovers services.
///
/// Threading: thread-safe.
public final class Services {
  private final Reads reads;

  Services(Reads reads) {
    this.reads = reads;
  }

  /// Returns a copy whose reads, watches and balancers have this consistency.
  public Services withConsistency(Consistency consistency) {
    return new Services(reads.with(consistency));
  }

  /// Registers an instance that is healthy while this process runs, with
  /// [Registration.Options#DEFAULT].
  public Registration register(ServiceInstance instance) {
    return register(instance, Registration.Options.DEFAULT);
  }

  /// Registers an instance until you close the result. If the agent loses the instance, it is
  /// registered again; if the agent fails, an instance with a host moves to the next one. The agent
  /// removes an instance that was critical for ten minutes.
  ///
  /// If no agent is available, this reports that to the client's error handler, returns, and keeps
  /// trying in the background; see [Registration#isRegistered].
  ///
  /// If the agent has the setting `agentless`, the instance is registered as with
  /// [#registerAgentless].
  ///
  /// @throws ConsulException if the agent refuses the instance or the token
  public Registration register(ServiceInstance instance, Registration.Options options) {
    return start(instance, options, false);
  }

  /// Registers an agentless instance with [Registration.Options#DEFAULT].
  public Registration registerAgentless(ServiceInstance instance) {
    return registerAgentless(instance, Registration.Options.DEFAULT);
  }

  /// Like [#register(ServiceInstance, Registration.Options)], but the instance belongs to the
  /// cluster and not to an agent. Any agent takes its heartbeats, so the client's address may be a
  /// load balancer. Its id must be unique in the datacenter. It needs consul-kv 2.1.
  ///
  /// @throws ConsulException also with the kind `UNSUPPORTED`, if no agent supports it
  public Registration registerAgentless(ServiceInstance instance, Registration.Options options) {
    return start(instance, options, true);
  }

  private Registration start(
      ServiceInstance instance, Registration.Options options, boolean agentless) {
    var registration =
        new ServiceRegistration(
            reads.transport(), reads.background(), instance, options, agentless);
    reads.background().registrations().add(registration);
    return registration;
  }

  /// Returns the instances that pass all their checks and have all these tags.
  public List<ServiceInstance> healthy(String service, String... tags) {
    return reads.get(target(service, tags)).list(Services::instance);
  }

  /// Reports the healthy instances with all these tags before it returns, and then each change from
  /// another thread.
  public Watch watch(
      String service, Consumer<? super List<ServiceInstance>> listener, String... tags) {
    return reads.watch(target(service, tags), Services::instances, listener);
  }

  /// Reports the healthy instances with all these tags before it returns, and then those that are
  /// added, changed or removed, from another thread and also across reconnections. Unlike with
  /// [#watch], the other instances are not sent again. It needs consul-kv 1.1.
  public Watch stream(String service, Consumer<? super ServiceChanges> listener, String... tags) {
    return ChangeStream.ofInstances(reads, target(service, tags)).start(listener);
  }

  /// Reports the sorted names of all services that the token may read before it returns, and then
  /// each change from another thread. A service is listed even if no instance is healthy. Blocks
  /// for one request. In an outage, the last names remain and the watch is stale.
  ///
  /// @throws ConsulException if the first request fails, and no state directory has the names
  public Watch watchNames(Consumer<? super List<String>> listener) {
    return reads.watch(
        "/v1/catalog/services", json -> json.names().stream().sorted().toList(), listener);
  }

  /// Returns a load balancer for the healthy instances with all these tags.
  public LoadBalancer balancer(String service, String... tags) {
    return balancer(service, LoadBalancer.Options.DEFAULT, tags);
  }

  /// Like [#balancer(String, String...)], with other options.
  public LoadBalancer balancer(String service, LoadBalancer.Options options, String... tags) {
    return new LoadBalancer(
        service, new QueryWatch<>(reads, target(service, tags), Services::instances), options);
  }

  private static String target(String service, String... tags) {
    return "/v1/health/service/"
        + Transport.encode(Transport.requireText("the service", service))
        + "?passing"
        + Stream.of(tags).map(tag -> "&tag=" + Transport.encode(tag)).collect(Collectors.joining());
  }

  private static List<ServiceInstance> instances(Json list) {
    return list.list(Services::instance);
  }

  static ServiceInstance instance(Json health) {
    Json service = health.get("Service");
    String host = service.get("Address").text();
    long weight = service.get("Weights").get("Passing").number();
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
        service.get("Locality").get("Zone").text(),
        (int) Math.max(1, Math.min(weight, ServiceInstance.MAX_WEIGHT)));
  }
}
