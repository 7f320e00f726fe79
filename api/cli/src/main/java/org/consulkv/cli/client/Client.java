package org.consulkv.cli.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// An HTTP client for one agent. Opens a connection for each request.
///
/// Threading: immutable; requests may be sent from several threads.

public final class Client {
  private final ClientConfig config;
  private final AgentAddress target;
  private final @Nullable Duration timeout;

  public Client(ClientConfig config) {
    this(config, null);
  }

  private Client(ClientConfig config, @Nullable Duration timeout) {
    this.timeout = timeout;
    this.config = config;
    this.target = AgentAddress.parse(config.address(), config.tls());
  }

  /// Creates a GET request. The flags `-stale` and `-datacenter` apply to it.
  ///
  /// @param path percent-encoded, starting with `/v1`
  public Request get(String path) {
    Request request = new Request(config, target, timeout, "GET", path);
    return config.stale() ? request.param("stale", "") : request;
  }

  public Request put(String path) {
    return new Request(config, target, timeout, "PUT", path);
  }

  public boolean hasToken() {
    return !config.token().isEmpty();
  }

  public Request post(String path) {
    return new Request(config, target, timeout, "POST", path);
  }

  public Request delete(String path) {
    return new Request(config, target, timeout, "DELETE", path);
  }

  /// Creates a request with any method.
  public Request request(String method, String path) {
    return new Request(config, target, timeout, method, path);
  }

  /// Returns a client for the same agent that sends another token.
  public Client withToken(String token) {
    return new Client(
        new ClientConfig(
            config.address(),
            token,
            config.basicAuth(),
            config.tls(),
            config.tlsVerify(),
            config.caFile(),
            config.caPath(),
            config.clientCert(),
            config.clientKey(),
            config.tlsServerName(),
            config.datacenter(),
            config.namespace(),
            config.partition(),
            config.stale(),
            config.environment()),
        timeout);
  }

  /// Returns a client whose requests fail if they take longer, including the whole response.
  public Client withTimeout(Duration limit) {
    return new Client(config, limit);
  }
}
