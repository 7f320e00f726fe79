package org.consulkv.cli.client;

import java.util.Map;
import org.consulkv.protocol.socket.AgentAddress;

/// The agent's address, and how to connect to it. An empty string means "not set".
///
/// @param address `host:port`, optionally with the scheme `http://`, `https://` or `unix://`, with
///   `user:password@`, and with a path prefix
/// @param basicAuth `user:password` for a proxy in front of the agent
/// @param tls whether to use HTTPS if the address has no scheme
/// @param tlsVerify whether to verify the agent's certificate
/// @param namespace the namespace for the requests, for agents that support namespaces
/// @param partition the admin partition for the requests, for agents that support partitions
/// @param stale whether any server may answer reads
/// @param environment the variables that select proxies and the authorities of the machine
public record ClientConfig(
    String address,
    Token token,
    String basicAuth,
    boolean tls,
    boolean tlsVerify,
    String caFile,
    String caPath,
    String clientCert,
    String clientKey,
    String tlsServerName,
    String datacenter,
    String namespace,
    String partition,
    boolean stale,
    Map<String, String> environment) {
  public static final String DEFAULT_ADDRESS = AgentAddress.DEFAULT;

  /// Returns a configuration with an address and defaults for everything else.
  public static ClientConfig of(String address) {
    return of(address, true);
  }

  static ClientConfig of(String address, boolean tlsVerify) {
    return new ClientConfig(
        address,
        Token.NONE,
        "",
        false,
        tlsVerify,
        "",
        "",
        "",
        "",
        "",
        "",
        "",
        "",
        false,
        System.getenv());
  }
}
