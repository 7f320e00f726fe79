package org.consulkv.protocol.socket;

import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.jspecify.annotations.Nullable;

/// The way to a server.
///
/// @param serverName the name that its certificate must have
/// @param proxy null for a direct connection

public record Route(AgentAddress target, String serverName, @Nullable HttpProxy proxy) {
  /// Whether the server or the proxy uses TLS.
  public boolean needsTls() {
    return target.tls() || (proxy != null && proxy.protocol() == HttpProxy.Protocol.HTTPS);
  }

  /// The host that the socket connects to.
  HostPort firstHop() {
    return proxy == null ? target.hostPort() : proxy.address();
  }

  /// The proxy that reads and forwards requests; null for none, or a tunnel.
  @Nullable HttpProxy forwarder() {
    return proxy != null && proxy.forwards(target.tls()) ? proxy : null;
  }
}
