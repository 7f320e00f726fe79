package org.consulkv.state.catalog;

import java.util.List;
import org.consulkv.state.catalog.Proxy.Upstream;

/// Builds a changed copy of a [Proxy].
///
/// Threading: confined to one thread.
public final class ProxyBuilder {
  private String destinationServiceName;
  private String destinationServiceId;
  private String localServiceAddress;
  private int localServicePort;
  private String localServiceSocketPath;
  private String mode;
  private int outboundListenerPort;
  private boolean dialedDirectly;
  private String meshGateway;
  private String config;
  private String expose;
  private List<Upstream> upstreams;
  private final EnvoySettings envoy;

  ProxyBuilder(Proxy from) {
    destinationServiceName = from.destinationServiceName();
    destinationServiceId = from.destinationServiceId();
    localServiceAddress = from.localServiceAddress();
    localServicePort = from.localServicePort();
    localServiceSocketPath = from.localServiceSocketPath();
    mode = from.mode();
    outboundListenerPort = from.outboundListenerPort();
    dialedDirectly = from.dialedDirectly();
    meshGateway = from.meshGateway();
    config = from.config();
    expose = from.expose();
    upstreams = from.upstreams();
    envoy = from.envoy();
  }

  public ProxyBuilder destinationServiceName(String value) {
    destinationServiceName = value;
    return this;
  }

  public ProxyBuilder destinationServiceId(String value) {
    destinationServiceId = value;
    return this;
  }

  public ProxyBuilder localServiceAddress(String value) {
    localServiceAddress = value;
    return this;
  }

  public ProxyBuilder localServicePort(int value) {
    localServicePort = value;
    return this;
  }

  public ProxyBuilder localServiceSocketPath(String value) {
    localServiceSocketPath = value;
    return this;
  }

  public ProxyBuilder mode(String value) {
    mode = value;
    return this;
  }

  public ProxyBuilder outboundListenerPort(int value) {
    outboundListenerPort = value;
    return this;
  }

  public ProxyBuilder dialedDirectly(boolean value) {
    dialedDirectly = value;
    return this;
  }

  public ProxyBuilder meshGateway(String value) {
    meshGateway = value;
    return this;
  }

  public ProxyBuilder config(String value) {
    config = value;
    return this;
  }

  public ProxyBuilder expose(String value) {
    expose = value;
    return this;
  }

  public ProxyBuilder upstreams(List<Upstream> value) {
    upstreams = value;
    return this;
  }

  public Proxy build() {
    return new Proxy(
        destinationServiceName,
        destinationServiceId,
        localServiceAddress,
        localServicePort,
        localServiceSocketPath,
        mode,
        outboundListenerPort,
        dialedDirectly,
        meshGateway,
        config,
        expose,
        upstreams,
        envoy);
  }
}
