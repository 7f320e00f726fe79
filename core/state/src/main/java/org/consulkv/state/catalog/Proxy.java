package org.consulkv.state.catalog;

import java.util.List;

/// The configuration of a proxy in the service mesh. Text is empty and numbers are 0 if not given.
///
/// @param destinationServiceName the service for which the proxy accepts connections
/// @param meshGateway the mode in which mesh gateways are used
/// @param config a JSON object that only the proxy interprets
/// @param expose a JSON object with the paths that are reachable from outside the mesh
public record Proxy(
    String destinationServiceName,
    String destinationServiceId,
    String localServiceAddress,
    int localServicePort,
    String localServiceSocketPath,
    String mode,
    int outboundListenerPort,
    boolean dialedDirectly,
    String meshGateway,
    String config,
    String expose,
    List<Upstream> upstreams,
    EnvoySettings envoy) {
  public static final int MAX_UPSTREAMS = 10_000;

  public static final Proxy NONE =
      new Proxy("", "", "", 0, "", "", 0, false, "", "", "", List.of(), EnvoySettings.NONE);

  /// A service to which the proxy connects on behalf of its own service.
  ///
  /// @param config a JSON object that only the proxy interprets
  public record Upstream(
      String destinationType,
      String destinationName,
      String datacenter,
      String localBindAddress,
      int localBindPort,
      String localBindSocketPath,
      String localBindSocketMode,
      String meshGateway,
      String config) {
    /// The same upstream with another configuration and gateway mode.
    public Upstream with(String newConfig, String newMeshGateway) {
      return new Upstream(
          destinationType,
          destinationName,
          datacenter,
          localBindAddress,
          localBindPort,
          localBindSocketPath,
          localBindSocketMode,
          newMeshGateway,
          newConfig);
    }

    /// The same upstream with another type: `service` or `prepared_query`.
    public Upstream ofType(String type) {
      return new Upstream(
          type,
          destinationName,
          datacenter,
          localBindAddress,
          localBindPort,
          localBindSocketPath,
          localBindSocketMode,
          meshGateway,
          config);
    }
  }

  public Proxy {
    upstreams = List.copyOf(upstreams);
  }

  public ProxyBuilder toBuilder() {
    return new ProxyBuilder(this);
  }
}
