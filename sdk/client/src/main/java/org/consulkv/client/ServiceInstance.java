package org.consulkv.client;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.MachineName;

/// One instance of a service. To create one, start with [#of]. No method contacts an agent.
///
/// ```java
/// ServiceInstance instance = ServiceInstance.of("web", "10.0.0.7", 8080)
///     .withTags("v2")
///     .withLocality("eu", "eu-1a");
/// System.out.println(instance.uri("http")); // http://10.0.0.7:8080/
/// ```
///
/// @param name the name of the service
/// @param id unique among the services of an agent; if agentless, in the datacenter
/// @param host its address; empty in a registration to use that of the agent's node or, if
///   agentless, the address from which this machine calls the agent or its load balancer
/// @param port its port, or the default one of `ports`
/// @param tags labels by which callers can select instances
/// @param meta metadata for callers
/// @param ports its ports by name; empty if it has only one
/// @param region the region in which it runs; may be empty
/// @param zone its zone in the region; may be empty
/// @param weight its share of the calls relative to other instances, from 1 to 65535
public record ServiceInstance(
    String name,
    String id,
    String host,
    int port,
    List<String> tags,
    Map<String, String> meta,
    Map<String, Integer> ports,
    String region,
    String zone,
    int weight) {
  static final int MAX_WEIGHT = 65_535;

  /// Copies the tags, the metadata and the ports.
  ///
  /// @throws IllegalArgumentException if the weight is out of range
  public ServiceInstance {
    if (weight < 1 || weight > MAX_WEIGHT) {
      throw new IllegalArgumentException("the weight must be from 1 to 65535, not " + weight);
    }
    tags = List.copyOf(tags);
    meta = HashCopies.of(meta);
    ports = HashCopies.of(ports);
  }

  /// Returns an instance whose id consists of its name, host and port. If the host is empty, the id
  /// has the name of this machine; outside Linux, looking that up can block.
  public static ServiceInstance of(String name, String host, int port) {
    String id = name + "-" + (host.isEmpty() ? machineName() : host) + "-" + port;
    return new ServiceInstance(name, id, host, port, List.of(), Map.of(), Map.of(), "", "", 1);
  }

  /// If it is unknown, any name will do that no other machine has.
  private static String machineName() {
    return MachineName.VALUE.isEmpty() ? UUID.randomUUID().toString() : MachineName.VALUE;
  }

  /// Returns a copy with this id.
  public ServiceInstance withId(String id) {
    return new ServiceInstance(name, id, host, port, tags, meta, ports, region, zone, weight);
  }

  /// Returns a copy with these tags.
  public ServiceInstance withTags(String... tags) {
    return new ServiceInstance(
        name, id, host, port, List.of(tags), meta, ports, region, zone, weight);
  }

  /// Returns a copy with this metadata.
  public ServiceInstance withMeta(Map<String, String> meta) {
    return new ServiceInstance(name, id, host, port, tags, meta, ports, region, zone, weight);
  }

  /// Returns a copy with these named ports. To register it, one of them must equal [#port].
  public ServiceInstance withPorts(Map<String, Integer> ports) {
    return new ServiceInstance(name, id, host, port, tags, meta, ports, region, zone, weight);
  }

  /// Returns a copy with this locality.
  public ServiceInstance withLocality(String region, String zone) {
    return new ServiceInstance(name, id, host, port, tags, meta, ports, region, zone, weight);
  }

  /// Returns a copy with this weight.
  ///
  /// @throws IllegalArgumentException unless it is from 1 to 65535
  public ServiceInstance withWeight(int weight) {
    return new ServiceInstance(name, id, host, port, tags, meta, ports, region, zone, weight);
  }

  /// Returns an address such as `http://10.0.0.1:8080/`.
  ///
  /// @throws IllegalArgumentException if the scheme or the host cannot be part of a URI
  public URI uri(String scheme) {
    return URI.create(scheme + "://" + AddressFormat.hostPort(host, port) + "/");
  }
}
