package org.consulkv.spring;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consulkv.client.Consistency;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties `consul-kv.*`; [StarterSettings] adds the defaults from Spring Cloud Consul. IDEs
/// show the texts below, which therefore are plain sentences.
///
/// @param enabled Whether to configure the client, the registration and the load balancer.
/// @param addresses Agents in the order of failover, as http://host:port. Defaults to
///   spring.cloud.consul.host and port, and then to CONSUL_HTTP_ADDR.
/// @param token Secret of the ACL token. Defaults to that of Spring Cloud Consul, and then to
///   CONSUL_HTTP_TOKEN.
/// @param tokenFile File with the secret of the ACL token, which is read again when it changes.
/// @param datacenter Datacenter of keys and lookups. Defaults to that of the agent.
/// @param timeout Time limit of a call to the agent.
/// @param stateDirectory Directory that keeps the last known instances for a start without an
///   agent.
@ConfigurationProperties("consul-kv")
record ConsulKvProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue List<URI> addresses,
    @Nullable String token,
    @Nullable String tokenFile,
    @Nullable String datacenter,
    @Nullable Duration timeout,
    @Nullable String stateDirectory,
    @DefaultValue Instance registration,
    @DefaultValue Balancing loadBalancer,
    @DefaultValue Discovery discovery) {

  /// The properties `consul-kv.registration.*`.
  ///
  /// @param enabled Whether to register this application.
  /// @param agentless Whether to register with the cluster instead of one agent, also if the agent
  ///   lacks that setting.
  /// @param name Name of the service. Defaults to spring.application.name, with hyphens in place of
  ///   other characters than letters and digits.
  /// @param id Id of the instance. Defaults to its name, host and port.
  /// @param host Address for callers. Defaults to server.address, and then to the first address
  ///   that spring.cloud.inetutils selects. If it is empty, callers use the address of the agent.
  /// @param port Port for callers. Defaults to the port on which the web server listens.
  /// @param tags Tags of the instance.
  /// @param metadata Metadata of the instance.
  /// @param weight Share of the calls, relative to the other instances.
  /// @param region Region of the instance.
  /// @param zone Zone of the instance in its region.
  /// @param ttl Time without a heartbeat after which the instance is critical.
  /// @param drain Time for which the application keeps serving after it has deregistered.
  /// @param healthGroup Health group of Actuator that must be up; empty for none. Defaults to
  ///   readiness, if that group exists.
  record Instance(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("false") boolean agentless,
      @Nullable String name,
      @Nullable String id,
      @Nullable String host,
      @Nullable Integer port,
      @DefaultValue List<String> tags,
      @DefaultValue Map<String, String> metadata,
      @DefaultValue("1") int weight,
      @DefaultValue("") String region,
      @DefaultValue("") String zone,
      @DefaultValue("15s") Duration ttl,
      @DefaultValue("1s") Duration drain,
      @Nullable String healthGroup,
      @DefaultValue HttpCheck httpCheck) {}

  /// The properties `consul-kv.registration.http-check.*`.
  ///
  /// @param path Path that the agent requests on the registered host and port. A path of Actuator
  ///   is requested on the management server, if there is one.
  /// @param port Port on which the agent requests the path, if it differs.
  /// @param url URL that the agent requests, instead of a path.
  /// @param interval Time between two requests.
  /// @param timeout Time limit of a request.
  /// @param tlsSkipVerify Whether the agent accepts any certificate.
  record HttpCheck(
      @Nullable String path,
      @Nullable Integer port,
      @Nullable URI url,
      @DefaultValue("5s") Duration interval,
      @DefaultValue("5s") Duration timeout,
      @DefaultValue("false") boolean tlsSkipVerify) {
    HttpCheck {
      if (path != null && url != null) {
        throw new IllegalArgumentException("set either path or url of the HTTP check, not both");
      }
      if (path != null && !path.startsWith("/")) {
        throw new IllegalArgumentException("path must start with a slash, not " + path);
      }
    }
  }

  /// The properties `consul-kv.load-balancer.*`.
  ///
  /// @param enabled Whether load-balanced clients get their instances from consul-kv.
  /// @param tags Tags that an instance must have, by the name of its service.
  /// @param defaultTags Tags that an instance must have if its service has no entry in tags.
  /// @param datacenters Datacenter in which to look up a service, by its name.
  /// @param consistency Consistency of the lookups.
  /// @param failureLimit Consecutive calls that eject an instance if they fail or get no answer; 0
  ///   for no ejection.
  /// @param failureStatuses HTTP statuses that count as a failure of the instance.
  /// @param stallTime Time after which calls without an answer eject an instance; 0 for never.
  /// @param ejectionTime Time of the first ejection. It doubles while the instance keeps failing.
  /// @param maxEjectionTime Time of the longest ejection.
  /// @param maxEjectionPercent Largest share of the instances of a service that is ejected at a
  ///   time, from 1 to 100. It always allows one.
  /// @param emptyGracePeriod Time for which the last instances get calls after the loss of their
  ///   agents.
  /// @param idleTimeout Time without a call after which the watch of a service stops; 0 for never.
  record Balancing(
      @DefaultValue("true") boolean enabled,
      @DefaultValue Map<String, List<String>> tags,
      @DefaultValue List<String> defaultTags,
      @DefaultValue Map<String, String> datacenters,
      @DefaultValue("default") Consistency consistency,
      @DefaultValue("3") int failureLimit,
      @DefaultValue({"500", "502", "503", "504"}) Set<Integer> failureStatuses,
      @DefaultValue("1s") Duration stallTime,
      @DefaultValue("5s") Duration ejectionTime,
      @DefaultValue("1m") Duration maxEjectionTime,
      @DefaultValue("50") int maxEjectionPercent,
      @DefaultValue("30s") Duration emptyGracePeriod,
      @DefaultValue("1m") Duration idleTimeout) {}

  /// The properties `consul-kv.discovery.*`.
  ///
  /// @param enabled Whether to provide discovery clients. Defaults to
  ///   consul-kv.load-balancer.enabled.
  /// @param heartbeatEvents Whether to publish a HeartbeatEvent when instances change. Defaults to
  ///   spring.cloud.consul.discovery.catalog-services-watch.enabled, and then to whether the
  ///   application has a listener for it.
  record Discovery(@Nullable Boolean enabled, @Nullable Boolean heartbeatEvents) {}
}
