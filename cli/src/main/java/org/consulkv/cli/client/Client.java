package org.consulkv.cli.client;

/// An HTTP client for one agent. Opens a connection for each request.
///
/// Threading: immutable; requests may be sent from several threads.
public final class Client {
  private final ClientConfig config;
  private final AgentAddress target;

  public Client(ClientConfig config) {
    this.config = config;
    this.target = AgentAddress.parse(config.address(), config.tls());
  }

  /// Creates a GET request. The flags `-stale` and `-datacenter` apply to it.
  ///
  /// @param path percent-encoded, starting with `/v1`
  public Request get(String path) {
    Request request = new Request(config, target, "GET", path);
    return config.stale() ? request.param("stale", "") : request;
  }

  public Request put(String path) {
    return new Request(config, target, "PUT", path);
  }

  public Request post(String path) {
    return new Request(config, target, "POST", path);
  }

  public Request delete(String path) {
    return new Request(config, target, "DELETE", path);
  }

  /// Creates a request with any method.
  public Request request(String method, String path) {
    return new Request(config, target, method, path);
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
            config.stale()));
  }
}
