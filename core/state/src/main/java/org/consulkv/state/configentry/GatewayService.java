package org.consulkv.state.configentry;

import java.util.List;

/// A service behind a gateway. Text is empty and the port is 0 if they do not apply to the
/// gateway's kind.
///
/// @param port the port on which an ingress gateway accepts requests for the service
/// @param hosts the host names that an ingress gateway routes to the service
/// @param caFile the certificate authority that a terminating gateway trusts for the service
/// @param sni the server name that a terminating gateway sends in the TLS handshake
/// @param autoHostRewrite whether a terminating gateway puts the service's host name into requests
/// @param fromWildcard whether the gateway's entry lists `*` and not this service
/// @param index the index at which the gateway's entry was last written
public record GatewayService(
    String gateway,
    String gatewayKind,
    String service,
    int port,
    String protocol,
    List<String> hosts,
    String caFile,
    String certFile,
    String keyFile,
    String sni,
    boolean autoHostRewrite,
    boolean fromWildcard,
    long index) {
  public GatewayService {
    hosts = List.copyOf(hosts);
  }
}
