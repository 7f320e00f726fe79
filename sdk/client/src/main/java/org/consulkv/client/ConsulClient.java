package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client of one agent, or of several in one datacenter. Create one for your application and
/// share it.
///
/// Calls block, and throw a [ConsulException] if they fail. A write that may have been applied is
/// never repeated. Interrupt the thread to cancel a call.
///
/// Consul ignores unknown parameters, so the client probes the agent before it uses an extension.
///
/// Threading: thread-safe.
public final class ConsulClient implements AutoCloseable {
  private final Transport transport;
  private final Background background;

  private ConsulClient(Transport transport, Background background) {
    this.transport = transport;
    this.background = background;
  }

  /// Returns a client for an address such as `http://127.0.0.1:8500`. It connects on first use.
  public static ConsulClient of(URI address) {
    return builder(address).build();
  }

  /// Returns a client that fails over between agents, as [#builder(List)] describes.
  public static ConsulClient of(List<URI> addresses) {
    return builder(addresses).build();
  }

  /// Returns a builder for a client with a token, TLS settings or another timeout.
  public static Builder builder(URI address) {
    return builder(List.of(address));
  }

  /// Returns a builder for a client of several agents of one datacenter. It uses the first until
  /// that fails, and then the next. Reads, watches and locks continue there; a write does only if
  /// the client could not connect.
  public static Builder builder(List<URI> addresses) {
    return new Builder(addresses);
  }

  /// Returns a builder with the settings of `CONSUL_HTTP_ADDR`, `CONSUL_HTTP_SSL` and
  /// `CONSUL_HTTP_TOKEN`. Commas separate several addresses. The default is the agent on this
  /// machine.
  public static Builder builderFromEnvironment() {
    return builderFromEnvironment(System.getenv());
  }

  static Builder builderFromEnvironment(Map<String, String> environment) {
    String ssl = environment.getOrDefault("CONSUL_HTTP_SSL", "");
    boolean tls = ssl.matches("(?i)1|t|true");
    if (!tls && !ssl.matches("(?i)|0|f|false")) {
      throw new IllegalArgumentException("CONSUL_HTTP_SSL must be true or false, not " + ssl);
    }
    String list = environment.getOrDefault("CONSUL_HTTP_ADDR", "");
    List<URI> addresses = new ArrayList<>();
    for (String item : (list.isEmpty() ? "127.0.0.1:8500" : list).split(",", -1)) {
      String address = (item.contains("://") ? "" : "http://") + item.strip();
      addresses.add(URI.create(tls ? address.replace("http://", "https://") : address));
    }
    return builder(addresses).token(environment.getOrDefault("CONSUL_HTTP_TOKEN", ""));
  }

  /// Keys, transactions and watches.
  public Kv kv() {
    return new Kv(transport, background);
  }

  /// Locks and leader election, with a TTL and a lock delay of 15 seconds.
  public Locks locks() {
    return new Locks(transport, background, Locks.Settings.DEFAULT);
  }

  /// Service registration and discovery.
  public Services services() {
    return new Services(transport, background);
  }

  /// Gets the certificate of a service for mutual TLS, and keeps it up to date. The token needs
  /// `service:write`.
  public ServiceIdentity identity(String service) {
    return new ServiceIdentity(transport, background, service);
  }

  /// Calls any endpoint and returns the body of the response. Paths below `/v1/agent/` go only to
  /// the first address.
  ///
  /// @param pathAndQuery percent-encoded, such as `/v1/catalog/nodes?stale`
  /// @throws ConsulException unless the status is from 200 to 299
  public String request(String method, String pathAndQuery, String body) {
    if (!pathAndQuery.startsWith("/")) {
      throw new IllegalArgumentException("the path must start with a slash");
    }
    Transport agents = pathAndQuery.startsWith("/v1/agent/") ? transport.firstAgent() : transport;
    return agents.send(method, pathAndQuery, body.getBytes(UTF_8)).text();
  }

  /// Stops all watches and elections, releases locks, and deregisters services.
  @Override
  public void close() {
    try (transport) {
      background.close();
    }
  }

  /// The settings of a client.
  ///
  /// Threading: confined to one thread.
  public static final class Builder {
    private final List<URI> addresses;
    private String token = "";
    private String datacenter = "";
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable HttpClient http;
    private Consumer<? super RuntimeException> onError = Builder::log;

    private Builder(List<URI> addresses) {
      if (addresses.isEmpty()) {
        throw new IllegalArgumentException("a client needs at least one address");
      }
      this.addresses = List.copyOf(addresses);
      this.addresses.forEach(Builder::requireValid);
    }

    private static void requireValid(URI address) {
      if (!String.valueOf(address.getScheme()).matches("https?")
          || address.getHost() == null
          || address.getQuery() != null
          || address.getFragment() != null
          || address.getUserInfo() != null) {
        throw new IllegalArgumentException(
            "the address must have the form http://host:port or https://host:port");
      }
    }

    /// Sets the secret of the ACL token.
    public Builder token(String token) {
      // The JDK's error for an invalid header would contain the secret.
      if (!token.matches("\\p{Print}*")) {
        throw new IllegalArgumentException("the token must consist of printable ASCII characters");
      }
      this.token = token;
      return this;
    }

    /// Uses the keys and the catalog of another datacenter. Locks need an agent in that datacenter.
    public Builder datacenter(String datacenter) {
      this.datacenter = datacenter;
      return this;
    }

    /// Limits the time of a call, from connecting to the end of the response. The default is 10
    /// seconds.
    public Builder timeout(Duration timeout) {
      this.timeout = Transport.requirePositive("timeout", timeout);
      return this;
    }

    /// Uses your HTTP client, for example with an `SSLContext` or a proxy. It is not closed with
    /// this client. With several addresses, give it a `connectTimeout`, so that a write can skip a
    /// machine that is down.
    public Builder httpClient(HttpClient http) {
      this.http = http;
      return this;
    }

    /// Receives the errors of background work and of your callbacks. By default they are logged
    /// with `System.Logger`.
    public Builder onError(Consumer<? super RuntimeException> onError) {
      this.onError = onError;
      return this;
    }

    /// Creates the client.
    public ConsulClient build() {
      return new ConsulClient(
          new Transport(addresses, token, datacenter, timeout, http),
          new Background(onError, timeout));
    }

    static void log(RuntimeException error) {
      System.getLogger("org.consulkv.client")
          .log(
              System.Logger.Level.WARNING,
              "Background task failed: " + error.getMessage(),
              error instanceof ConsulException ? null : error);
    }
  }
}
