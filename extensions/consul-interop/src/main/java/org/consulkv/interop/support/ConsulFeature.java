package org.consulkv.interop.support;

import java.util.Optional;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.base.release.ConsulRelease;

/// The features of Consul that can stop working when consul-kv replaces its servers.
public enum ConsulFeature {
  MESH_GATEWAY("mesh gateways are not supported", "stop and deregister them"),
  API_GATEWAY(
      "API gateways are not supported",
      "replace them by ingress gateways, deregister them, and delete their entries"),
  TRANSPARENT_PROXY(
      "transparent proxies of Consul 1.11 and later need virtual addresses, which are not"
          + " supported",
      "give them explicit upstreams and the mode direct"),
  /// Any other proxy or gateway. It works as long as a client agent configures it.
  PROXY(
      "only client agents configure proxies; Consul Dataplane and xDS on servers are not supported",
      "register these with client agents"),
  PEERED_UPSTREAM("upstreams of peers are not supported", "remove them from these proxies"),
  PEERING("cluster peering is not supported", "delete these with \"consul peering delete\""),
  EXPORTED_SERVICES("exported services are not supported", ConsulFeature.DELETE_ENTRIES),
  JWT_PROVIDER(
      "JWT providers are not supported",
      "verify the tokens in your services, and " + ConsulFeature.DELETE_ENTRIES),
  SAMENESS_GROUP("sameness groups are not supported", ConsulFeature.DELETE_ENTRIES),
  DESTINATION(
      "proxies do not route to the Destination of service-defaults",
      "register these as external services, and " + ConsulFeature.DELETE_ENTRIES),
  OTHER_SCOPE(
      "data of other namespaces, partitions and peers is not supported",
      "move it to the default ones, or delete it");

  private static final String DELETE_ENTRIES = "remove the entries with \"consul config delete\"";
  private static final ConsulRelease VIRTUAL_ADDRESSES = ConsulRelease.line(11);

  private final String problem;
  private final String advice;

  /// An object that uses a feature.
  ///
  /// @param node empty unless the object is a service
  public record Use(ConsulFeature feature, String node, String name) implements Comparable<Use> {
    @Override
    public int compareTo(Use other) {
      return OrderedKey.compare(this, other);
    }
  }

  ConsulFeature(String problem, String advice) {
    this.problem = problem;
    this.advice = advice;
  }

  /// Returns the feature that a registered service uses; empty for an ordinary service.
  ///
  /// @param mode of its proxy
  public static Optional<ConsulFeature> ofService(String kind, String mode) {
    return switch (kind) {
      case "mesh-gateway" -> Optional.of(MESH_GATEWAY);
      case "api-gateway" -> Optional.of(API_GATEWAY);
      case "connect-proxy" -> Optional.of(mode.equals("transparent") ? TRANSPARENT_PROXY : PROXY);
      case "ingress-gateway", "terminating-gateway" -> Optional.of(PROXY);
      default -> Optional.empty();
    };
  }

  /// Returns the feature that a kind of configuration entries belongs to, if it is one of these.
  public static Optional<ConsulFeature> ofEntry(String kind) {
    return switch (kind) {
      case "api-gateway" -> Optional.of(API_GATEWAY);
      case "exported-services" -> Optional.of(EXPORTED_SERVICES);
      case "jwt-provider" -> Optional.of(JWT_PROVIDER);
      case "sameness-group" -> Optional.of(SAMENESS_GROUP);
      default -> Optional.empty();
    };
  }

  /// Whether a service with this feature works on a client agent of Consul.
  ///
  /// @param build the agent's gossip tag `build`
  public boolean worksOn(String build) {
    return this == PROXY
        || (this == TRANSPARENT_PROXY
            && ConsulRelease.parse(build)
                .filter(it -> !it.isAtLeast(VIRTUAL_ADDRESSES))
                .isPresent());
  }

  public String problem() {
    return problem;
  }

  /// The next step, for a list of the objects that use it.
  public String advice() {
    return advice;
  }
}
