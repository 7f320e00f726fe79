package org.consulkv.cli.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// An HTTP client for one agent. Opens a connection for each request.
///
/// Threading: thread-safe; requests may be sent from several threads.

public final class Client {
  private final ClientConfig config;
  private final AgentAddress target;
  private final @Nullable Duration timeout;
  private final Usage usage;

  public Client(ClientConfig config) {
    this(config, null, new Usage());
  }

  private Client(ClientConfig config, @Nullable Duration timeout, Usage usage) {
    this.usage = usage;
    this.timeout = timeout;
    this.config = config;
    this.target = AgentAddress.parse(config.address(), config.tls());
  }

  /// Creates a GET request. The flags `-stale` and `-datacenter` apply to it.
  ///
  /// @param path percent-encoded, starting with `/v1`
  public Request get(String path) {
    Request request = request("GET", path);
    return config.stale() ? request.param("stale", "") : request;
  }

  public Request put(String path) {
    return request("PUT", path);
  }

  public boolean hasToken() {
    return !config.token().isEmpty();
  }

  public Request post(String path) {
    return request("POST", path);
  }

  public Request delete(String path) {
    return request("DELETE", path);
  }

  /// Creates a request with any method.
  public Request request(String method, String path) {
    usage.add(method, path);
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
        timeout,
        usage);
  }

  /// Returns a client whose requests fail if they take longer, including the whole response.
  public Client withTimeout(Duration limit) {
    return new Client(config, limit, usage);
  }

  public Usage usage() {
    return usage;
  }

  /// The kinds of requests that a client and the clients derived from it have created.
  ///
  /// Threading: thread-safe; the fields are volatile and only become true.
  public static final class Usage {
    private volatile boolean agent;
    private volatile boolean servers;
    private volatile boolean serverReads;

    private void add(String method, String path) {
      agent = true;
      if (!path.startsWith("/v1/agent/")) {
        servers = true;
        if (method.equals("GET")) {
          serverReads = true;
        }
      }
    }

    /// Whether there was any request.
    public boolean agent() {
      return agent;
    }

    /// Whether there was a request that is not for the agent itself.
    public boolean servers() {
      return servers;
    }

    /// Whether such a request was a read.
    public boolean serverReads() {
      return serverReads;
    }
  }
}
