package org.consulkv.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.protocol.api.HealthCalls;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// Registers and discovers services.
///
/// ```java
/// Services services = consul.services();
/// try (Registration registration = services.register(ServiceInstance.of("web", "", 8080));
///     Watch databases = services.watch("db", instances -> System.out.println(instances))) {
///   for (ServiceInstance cache : services.healthy("cache", "primary")) {
///     System.out.println(cache.host() + ":" + cache.port());
///   }
/// }
/// ```
///
/// To call a service, use a [LoadBalancer]. Methods that contact an agent throw an
/// [IllegalStateException] if the client is closed. Tags are compared without case.
///
/// Threading: thread-safe.
public final class Services {
  static final String NAMES = "/v1/catalog/services";

  private final Reads reads;

  /// Empty for that of the client.
  private final String datacenter;

  Services(Reads reads, String datacenter) {
    this.reads = reads;
    this.datacenter = datacenter;
  }

  /// Returns a copy whose reads, watches and balancers have this consistency. Does not block.
  public Services withConsistency(Consistency consistency) {
    return new Services(reads.with(consistency), datacenter);
  }

  /// Returns a copy whose reads, watches and balancers use the catalog of this datacenter; if it is
  /// empty, that of the client. It does not affect registrations. Does not block.
  public Services withDatacenter(String datacenter) {
    return new Services(reads, datacenter);
  }

  /// Registers an instance that is healthy while this process runs. It blocks, and behaves in an
  /// outage, as [#register(ServiceInstance, Registration.Options)] with the default options.
  ///
  /// @throws ConsulException if the agent refuses the instance or the token
  /// @throws IllegalArgumentException if the ID is empty
  public Registration register(ServiceInstance instance) {
    return register(instance, Registration.Options.DEFAULT);
  }

  /// Registers an instance until you close the result. If the agent loses the instance, it is
  /// registered again; if the agent fails, an instance with a host moves to the next one. The agent
  /// removes an instance that was critical for ten minutes. If another process has the ID, this one
  /// [replaces][Registration#isReplaced] it.
  ///
  /// Blocks for one call of the health check and the first requests. In an outage, it reports the
  /// failure to the client's error handler, returns, and keeps trying in the background; see
  /// [Registration#isRegistered].
  ///
  /// If the agent has the setting `agentless`, the instance is registered as with
  /// [#registerAgentless].
  ///
  /// @throws ConsulException if the agent refuses the instance or the token
  /// @throws IllegalArgumentException if the ID is empty
  public Registration register(ServiceInstance instance, Registration.Options options) {
    return start(instance, options, false);
  }

  /// Registers an agentless instance. It blocks, and behaves in an outage, as
  /// [#registerAgentless(ServiceInstance, Registration.Options)] with the default options.
  ///
  /// @throws ConsulException if the agent refuses the instance or the token; of the kind
  ///   `UNSUPPORTED` if no agent has the feature
  /// @throws IllegalArgumentException if the ID is empty
  public Registration registerAgentless(ServiceInstance instance) {
    return registerAgentless(instance, Registration.Options.DEFAULT);
  }

  /// Like [#register(ServiceInstance, Registration.Options)], but the instance belongs to the
  /// cluster and not to an agent. Any agent takes its heartbeats, so the client's address may be a
  /// load balancer. Its id must be unique in the datacenter. It needs consul-kv.
  ///
  /// Blocks for the first requests. In an outage, which includes the lack of a leader, it returns
  /// and keeps trying in the background.
  ///
  /// @throws ConsulException if the agent refuses the instance or the token; of the kind
  ///   `UNSUPPORTED` if no agent has the feature
  /// @throws IllegalArgumentException if the ID is empty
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

  /// Returns the instances that pass all their checks and have all these tags. Blocks for one
  /// request. In an outage it fails, unless the consistency is [Consistency#STALE] and an agent can
  /// answer.
  ///
  /// @throws ConsulException if the request fails
  /// @throws IllegalArgumentException if the name of the service is empty
  public List<ServiceInstance> healthy(String service, String... tags) {
    return reads.get(target(service, tags)).list(Services::instance);
  }

  /// Reports the healthy instances with all these tags before it returns, and then each change from
  /// another thread. It reports an empty list at once; to send calls, use [#watchCandidates].
  ///
  /// Blocks for the first read. In an outage, it starts with stale data if it can, the last list
  /// remains valid, and the watch [is stale][Watch#isStale].
  ///
  /// @throws ConsulException if the first read fails, and no state directory has the instances
  /// @throws IllegalArgumentException if the name of the service is empty
  public Watch watch(
      String service, Consumer<? super List<ServiceInstance>> listener, String... tags) {
    return reads.watch(
        target(service, tags), json -> Answer.each(json, Services::instance), listener);
  }

  /// Reports the healthy instances with all these tags before it returns, and then those that are
  /// added, changed or removed, from another thread and also across reconnections. Unlike with
  /// [#watch], the other instances are not sent again. It needs consul-kv.
  ///
  /// Blocks for the first report. In an outage, the stream [is stale][Watch#isStale], and reports
  /// the missed changes afterwards.
  ///
  /// @throws ConsulException if the first read fails; of the kind `UNSUPPORTED` with Consul
  /// @throws IllegalArgumentException if the name of the service is empty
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
        inDatacenter(reads.transport().get(NAMES)),
        json -> List.copyOf(JsonObject.expect(json).sortedNames()),
        listener);
  }

  /// Calls the listener before it returns, and then from other threads when an instance of any
  /// service is registered, changed or removed, or a check starts or stops failing. Calls may
  /// overlap, and do not say what has changed: read the services that you need again. It sends
  /// three blocking queries, whatever the number of services.
  ///
  /// Blocks for three requests. In an outage, the watch is stale, and reports a change afterwards.
  ///
  /// @throws ConsulException if one of the first requests fails
  public Watch watchCatalog(Runnable listener) {
    return CatalogWatch.start(reads, this::inDatacenter, listener);
  }

  /// Like [#watchCandidates(String, Duration, Consumer, String...)], with a grace period of 30
  /// seconds. Blocks for at most one read.
  ///
  /// @throws ConsulException if the first read fails, and no state directory has the instances
  /// @throws IllegalArgumentException if the name of the service is empty
  public Watch watchCandidates(
      String service, Consumer<? super List<ServiceInstance>> listener, String... tags) {
    return watchCandidates(
        service, LoadBalancer.Options.DEFAULT.emptyGracePeriod(), listener, tags);
  }

  /// Reports the instances that should get calls, for the load balancer of a framework. These are
  /// the healthy ones with all the tags, as with [#watch]. But if none remains, those that have
  /// only lost their agent stand in for them for the grace period, as in a [LoadBalancer], and the
  /// watch [is stale][Watch#isStale].
  ///
  /// It shares its watch with the balancers of the service, and blocks for the first read if that
  /// is not running. In an outage, the last list remains valid. While you keep a reference to a
  /// closed watch, a new one of the service blocks for at most 1.5 seconds, and in an outage starts
  /// with the last instances.
  ///
  /// @param emptyGracePeriod zero to report an empty list at once
  /// @throws ConsulException if the first read fails, and no state directory has the instances
  /// @throws IllegalArgumentException if the name is empty, or the grace period is negative
  public Watch watchCandidates(
      String service,
      Duration emptyGracePeriod,
      Consumer<? super List<ServiceInstance>> listener,
      String... tags) {
    Arguments.requireNotNegative("emptyGracePeriod", emptyGracePeriod);
    return new CandidateWatch(
        source(service).lease(List.of(tags), Duration.ZERO),
        reads.background(),
        emptyGracePeriod,
        listener);
  }

  /// Returns a load balancer for the healthy instances with all these tags. It blocks, and behaves
  /// in an outage, as [#balancer(String, LoadBalancer.Options, String...)] with the default
  /// options.
  ///
  /// @throws ConsulException if the first read fails, and no state directory has the instances
  /// @throws IllegalArgumentException if the name of the service is empty
  public LoadBalancer balancer(String service, String... tags) {
    return balancer(service, LoadBalancer.Options.DEFAULT, tags);
  }

  /// Returns a load balancer for the healthy instances with all these tags. Blocks for the first
  /// read, unless the client already watches the service for another balancer. In an outage, it
  /// starts with stale data if it can.
  ///
  /// @throws ConsulException if the first read fails, and no state directory has the instances
  /// @throws IllegalArgumentException if the name of the service is empty
  public LoadBalancer balancer(String service, LoadBalancer.Options options, String... tags) {
    return new LoadBalancer(source(service), List.of(tags), options);
  }

  private Watches.Source source(String service) {
    return new Watches.Source(
        reads,
        service,
        target(service),
        json -> Answer.each(json, ListedInstance::of),
        departed -> mayServe(service, departed));
  }

  /// An instance that is not registered any more has been deregistered if its node remains.
  /// Otherwise its agent has left, or the servers have lost their state.
  private List<ListedInstance> mayServe(String service, List<ListedInstance> departed) {
    if (departed.stream().noneMatch(ListedInstance::hasAgent)) {
      return List.of();
    }
    Map<ServiceChanges.Id, Boolean> lacksOnlyAgent = new HashMap<>();
    reads
        .getSoon(inDatacenter(HealthCalls.service(reads.transport(), service)))
        .list(row -> Map.entry(ListedInstance.of(row).id(), ListedInstance.onlyAgentFails(row)))
        .forEach(row -> lacksOnlyAgent.put(row.getKey(), row.getValue()));
    Map<String, Boolean> hasLeft = new HashMap<>();
    return departed.stream()
        .filter(ListedInstance::hasAgent)
        .filter(it ->
            Objects.requireNonNullElseGet(
                lacksOnlyAgent.get(it.id()),
                () -> hasLeft.computeIfAbsent(it.node(), this::hasLeft)))
        .toList();
  }

  private boolean hasLeft(String node) {
    return reads.getSoon(inDatacenter(HealthCalls.node(reads.transport(), node))).isEmptyList();
  }

  private Request target(String service, String... tags) {
    Arguments.requireText("the service", service);
    Request read = HealthCalls.service(reads.transport(), service).param("passing", "");
    Stream.of(tags).forEach(tag -> read.param("tag", tag));
    return inDatacenter(read);
  }

  private Request inDatacenter(Request read) {
    return read.paramIfGiven("dc", datacenter);
  }

  static ServiceInstance instance(JsonObject health) {
    JsonObject service = health.object("Service");
    String host = service.text("Address");
    long weight = service.object("Weights").number("Passing");
    JsonObject meta = service.object("Meta");
    Map<String, Integer> ports = new HashMap<>();
    for (JsonObject port : service.objects("Ports")) {
      ports.put(port.text("Name"), (int) port.number("Port"));
    }
    return new ServiceInstance(
        service.text("Service"),
        service.text("ID"),
        host.isEmpty() ? health.object("Node").text("Address") : host,
        (int) service.number("Port"),
        JsonObject.expectList(service.get("Tags"), String.class),
        meta.names().stream().collect(Collectors.toMap(name -> name, meta::text)),
        ports,
        service.object("Locality").text("Region"),
        service.object("Locality").text("Zone"),
        (int) Math.max(1, Math.min(weight, ServiceInstance.MAX_WEIGHT)));
  }
}
