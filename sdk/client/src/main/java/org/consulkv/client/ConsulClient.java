package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.agents.AgentSettings;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.socket.AgentAddress;
import org.consulkv.protocol.socket.Route;
import org.jspecify.annotations.Nullable;

/// A client of one agent, or of several in one datacenter. Create one for your application and
/// share it.
///
/// Calls block, and throw a [ConsulException] if they fail. A write that may have been applied is
/// never repeated. Interrupt the thread to cancel a call.
///
/// Consul ignores unknown parameters, so the client probes the agent before it uses an extension.
///
/// ```java
/// try (ConsulClient client = ConsulClient.builderFromEnvironment().build()) {
///   client.kv().put("greeting", "hello");
///   System.out.println(client.kv().getText("greeting").orElseThrow());
/// }
/// ```
///
/// Threading: thread-safe.
public final class ConsulClient implements AutoCloseable {

  private final Reads reads;
  private final PreparedSessions sessions;

  private ConsulClient(Agents transport, Background background, @Nullable StateDirectory state) {
    var watches = new Watches(background);
    reads =
        new Reads(transport, background, Consistency.DEFAULT, state, new AtomicBoolean(), watches);
    sessions = new PreparedSessions(reads);
  }

  /// Returns a client for an address such as `http://127.0.0.1:8500`. It does not block, and
  /// connects on first use, so it succeeds in an outage.
  ///
  /// @throws IllegalArgumentException if the address does not have the form `http://host:port`,
  ///   `https://host:port` or `unix:///path`
  public static ConsulClient of(URI address) {
    return builder(address).build();
  }

  /// Returns a client that fails over between agents, as [#builder(List)] describes. It does not
  /// block, and connects on first use, so it succeeds in an outage.
  ///
  /// @throws IllegalArgumentException if the list is empty or an address is invalid
  public static ConsulClient of(List<URI> addresses) {
    return builder(addresses).build();
  }

  /// Returns a builder for a client with a token, TLS settings or another timeout. Does not block.
  public static Builder builder(URI address) {
    return builder(List.of(address));
  }

  /// Returns a builder for a client of several agents of one datacenter. It uses the first until
  /// that fails, and then the next. Reads, watches and locks continue there; a write does only if
  /// the client could not connect.
  ///
  /// Does not block. [Builder#build] checks the addresses.
  public static Builder builder(List<URI> addresses) {
    return new Builder(addresses, new Environment(Map.of()));
  }

  /// Returns a builder with the settings of the variables that the `consul` command honours, such
  /// as `CONSUL_HTTP_ADDR`, `CONSUL_HTTP_TOKEN_FILE` and `CONSUL_CACERT`. Commas separate several
  /// addresses. The default is the agent on this machine.
  ///
  /// Does not block.
  ///
  /// @throws IllegalArgumentException if a variable has an invalid value
  public static Builder builderFromEnvironment() {
    return builderFromEnvironment(System.getenv());
  }

  /// Like [#builderFromEnvironment()], with these variables. Does not block.
  ///
  /// @throws IllegalArgumentException if a variable has an invalid value
  public static Builder builderFromEnvironment(Map<String, String> variables) {
    return new Environment(HashCopies.of(variables)).builder();
  }

  /// Returns the keys, with transactions and watches. Does not block.
  public Kv kv() {
    return new Kv(reads, "");
  }

  /// Returns locks, semaphores and leader election, with a TTL and a lock delay of 15 seconds. Does
  /// not block.
  public Locks locks() {
    return new Locks(reads.withoutState(), sessions, Locks.Settings.DEFAULT);
  }

  /// Returns service registration and discovery. Does not block.
  public Services services() {
    return new Services(reads, "");
  }

  /// Gets the certificate of a service for mutual TLS, and keeps it up to date. The token needs
  /// `service:write`.
  ///
  /// Blocks for two requests. In an outage it throws, unless the agent still has a certificate for
  /// the service.
  ///
  /// @throws ConsulException if a request fails or is denied
  /// @throws IllegalArgumentException if the name is empty
  /// @throws IllegalStateException if the client is closed
  public ServiceIdentity identity(String service) {
    return new ServiceIdentity(reads, service);
  }

  /// Calls any endpoint and returns the body of the response. Paths below `/v1/agent/` go only to
  /// the first address.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws. Every method but `GET` counts
  /// as a write, and is not repeated on another agent once it was sent.
  ///
  /// @param pathAndQuery percent-encoded, such as `/v1/catalog/nodes?stale`
  /// @throws ConsulException if the call fails, or the status is not from 200 to 299
  /// @throws IllegalArgumentException if the method is invalid, or the path does not start with a
  ///   slash or is not encoded
  /// @throws IllegalStateException if the client is closed
  public String request(String method, String pathAndQuery, String body) {
    if (!method.matches("[\\w!#$%&'*+.^`|~-]+") || method.equals("CONNECT")) {
      throw new IllegalArgumentException("invalid method: " + method);
    } else if (!pathAndQuery.startsWith("/")) {
      throw new IllegalArgumentException("the path must start with a slash");
    }
    String origin = "http://agent";
    String target = URI.create(origin + pathAndQuery).toASCIIString().substring(origin.length());
    Agents transport = reads.transport();
    Agents agents = pathAndQuery.startsWith("/v1/agent/") ? transport.firstAgent() : transport;
    return Answer.to(
            agents.request(method, target.replaceFirst("#.*", "")).body(body.getBytes(UTF_8)))
        .text();
  }

  /// Deregisters all services and waits once for their drain time. Then stops all watches and
  /// elections, and releases all locks.
  ///
  /// Blocks for at most the client's timeout plus the longest drain time, however much is open. In
  /// an outage it retries the releases until then; what is left expires by its TTL. A thread that
  /// is already interrupted skips the drain time, and a later interrupt ends the wait.
  ///
  /// It does not throw: errors go to the error handler. You may call it repeatedly, and from a
  /// callback.
  @Override
  public void close() {
    reads.background().close(reads.transport()::close);
  }

  /// The settings of a client.
  ///
  /// No method contacts an agent, and only [#build] reads files.
  ///
  /// ```java
  /// ConsulClient client =
  ///     ConsulClient.builder(URI.create("https://consul.example.com:8501"))
  ///         .tokenFile(Path.of("/run/secrets/consul-token"))
  ///         .caCertificates(Path.of("/etc/consul/ca.pem"))
  ///         .onError(error -> System.err.println(error.getMessage()))
  ///         .build();
  /// ```
  ///
  /// Threading: confined to one thread.
  public static final class Builder {
    private final Environment environment;
    private final AgentTls tls = new AgentTls();
    private final Map<String, String> scope = new TreeMap<>();
    private List<URI> addresses;
    private String token = "";
    private @Nullable Path tokenFile;
    private boolean tokenNeedsTls;
    private boolean tokenFileNeedsTls;
    private String basicAuth = "";
    private Duration timeout = Duration.ofSeconds(10);
    private @Nullable Path stateDirectory;
    private @Nullable HttpClient http;
    private Consumer<? super RuntimeException> onError = Builder::log;

    Builder(List<URI> addresses, Environment environment) {
      this.addresses = List.copyOf(addresses);
      this.environment = environment;
    }

    /// Declares that the token and token file so far were named beside HTTPS addresses.
    void keepTokenEncrypted() {
      tokenNeedsTls = !token.isEmpty();
      tokenFileNeedsTls = tokenFile != null;
    }

    /// Replaces the addresses; see [ConsulClient#builder(List)]. A token that the environment names
    /// beside an HTTPS address is never sent to an `http` address: [#build] throws, unless you set
    /// another [#token] or [#tokenFile].
    public Builder addresses(List<URI> addresses) {
      this.addresses = List.copyOf(addresses);
      return this;
    }

    /// Sets the secret of the ACL token. It replaces a token file that was set before.
    ///
    /// @throws IllegalArgumentException unless it consists of printable ASCII characters
    public Builder token(String token) {
      this.token = TokenSource.requireValid("the token", token);
      this.tokenFile = null;
      tokenNeedsTls = false;
      tokenFileNeedsTls = false;
      return this;
    }

    /// Reads the token from a file, and again for each request, so you can rotate it without a
    /// restart. Until the file has content, the [#token] that was set before applies. While the
    /// file is missing or empty later, the last token applies.
    public Builder tokenFile(Path file) {
      this.tokenFile = file;
      tokenFileNeedsTls = false;
      return this;
    }

    /// Logs in to a proxy in front of the agent, with HTTP basic authentication.
    public Builder basicAuth(String user, String password) {
      this.basicAuth = user + ":" + password;
      return this;
    }

    /// Uses the keys and the catalog of another datacenter. Locks need an agent in that datacenter.
    public Builder datacenter(String datacenter) {
      scope.put("dc", datacenter);
      return this;
    }

    /// Uses a namespace of Consul Enterprise. Other agents refuse it.
    public Builder namespace(String namespace) {
      scope.put("ns", namespace);
      return this;
    }

    /// Uses an admin partition of Consul Enterprise. Other agents refuse it.
    public Builder partition(String partition) {
      scope.put("partition", partition);
      return this;
    }

    /// Trusts only the CA certificates in a PEM file, or in the files of a directory. After they
    /// change, new requests use the new ones.
    public Builder caCertificates(Path fileOrDirectory) {
      tls.authorities = fileOrDirectory;
      return this;
    }

    /// Presents a certificate to the agent. Both files have the PEM format. After they change, new
    /// requests use the new certificate, as soon as the key belongs to it.
    public Builder clientCertificate(Path certificate, Path key) {
      tls.certificate = certificate;
      tls.key = key;
      return this;
    }

    /// Expects this name in the agent's certificate, instead of the host of its address.
    public Builder tlsServerName(String name) {
      tls.serverName = name;
      return this;
    }

    /// With false, accepts any certificate. Anyone on the network can then intercept the token.
    public Builder tlsVerify(boolean verify) {
      tls.verifies = verify;
      return this;
    }

    /// Saves the last result of each watch, configuration binding and load balancer, so that they
    /// can start while no agent is reachable; a binding also while its keys are invalid. The files
    /// contain the values of keys, and only their owner can read them. Use a separate directory for
    /// each cluster and token.
    public Builder stateDirectory(Path directory) {
      this.stateDirectory = directory;
      return this;
    }

    /// Limits the time of a call, from connecting to the end of the response, and of
    /// [ConsulClient#close]. The default is 10 seconds.
    ///
    /// @throws IllegalArgumentException unless it is positive
    public Builder timeout(Duration timeout) {
      this.timeout = Arguments.requirePositive("timeout", timeout);
      return this;
    }

    /// Uses your HTTP client, with its own settings for TLS and proxies. It is not closed with this
    /// client. With several addresses, give it a `connectTimeout`, so that a write can skip a
    /// machine that is down. Watches cannot share HTTP/2 connections with it.
    public Builder httpClient(HttpClient http) {
      this.http = http;
      return this;
    }

    /// Receives the errors of background work and of your callbacks. By default they are logged
    /// with `System.Logger`. A checked exception or an `Error` arrives as the cause of a
    /// `CompletionException`.
    ///
    /// Several threads may call it at once. It delays their work, so it should not block. If it
    /// throws, both errors are logged.
    public Builder onError(Consumer<? super RuntimeException> onError) {
      this.onError = onError;
      return this;
    }

    /// Creates the client. It blocks only to read the files of the settings. It connects on first
    /// use, so it succeeds in an outage.
    ///
    /// @throws IllegalArgumentException if a setting or a file cannot be used
    public ConsulClient build() {
      if (addresses.isEmpty()) {
        throw new IllegalArgumentException("a client needs at least one address");
      }
      Map<String, Route> routes = new LinkedHashMap<>();
      for (URI address : addresses) {
        String url = dialable(address).toString().replaceFirst("/$", "");
        routes.put(url, route(URI.create(url)));
      }
      if (http != null
          && routes.values().stream().anyMatch(route -> route.target().tls())
          && !tls.isDefault()) {
        throw new IllegalArgumentException(
            "settings for TLS, such as CONSUL_CACERT, cannot apply to your own httpClient: remove"
                + " them or the httpClient");
      }
      boolean isPlain =
          routes.values().stream().map(Route::target).anyMatch(it -> !it.tls() && !it.unix());
      if (isPlain && (tokenFile == null ? tokenNeedsTls : tokenFileNeedsTls)) {
        throw new IllegalArgumentException(
            "the token of the environment is for the HTTPS address in CONSUL_HTTP_ADDR, and is not"
                + " sent in plain text: use https:// addresses, or set a token for these agents");
      }
      Background background = new Background(onError, timeout);
      StateDirectory state =
          stateDirectory == null
              ? null
              : new StateDirectory(stateDirectory, scope.toString(), background::report);
      Map<String, String> parameters = new TreeMap<>(scope);
      parameters.values().removeIf(String::isEmpty);
      boolean usesTls = http == null && routes.values().stream().anyMatch(Route::needsTls);
      var settings =
          new AgentSettings(
              routes,
              new TokenSource(isPlain && tokenNeedsTls ? "" : token, tokenFile, background::report),
              basicAuth,
              parameters,
              timeout,
              new TlsFiles(
                  tls.copyFor(List.copyOf(routes.values())),
                  environment,
                  usesTls,
                  background::report),
              http,
              warning -> background.reportOnce(new ConsulException(Kind.REFUSED, warning, null)));
      return new ConsulClient(Agents.of(settings), background, state);
    }

    /// Replaces an unspecified or empty host with loopback, as Consul's clients do. The JDK would
    /// connect to the address of the machine's name.
    private static URI dialable(URI address) {
      return URI.create(
          address
              .toString()
              .replaceFirst("(?<=^https?://)(0\\.0\\.0\\.0(?=[:/]|$)|(?=:[0-9]))", "127.0.0.1")
              .replaceFirst("^(https?://)\\[[0:]+]", "$1[::1]"));
    }

    private Route route(URI address) {
      boolean isUnix = "unix".equals(address.getScheme());
      if (isUnix && http != null) {
        throw new IllegalArgumentException(
            "your own httpClient cannot use a Unix socket: remove it, or use a TCP address");
      }
      AgentAddress target =
          isUnix
              ? AgentAddress.parse("unix:" + address.getSchemeSpecificPart(), false)
              : tcp(address);
      String name = tls.serverName.isEmpty() ? target.host() : tls.serverName;
      return new Route(target, name, isUnix || http != null ? null : environment.proxy(target));
    }

    /// The error does not quote the address, which may contain a password.
    private static AgentAddress tcp(URI address) {
      String problem =
          "the address must have the form http://host:port, https://host:port or unix:///path";
      if (!address.toString().matches("https?://([\\w.-]+|\\[[^]]+])(:\\d+)?(/[^?#]*)?")) {
        throw new IllegalArgumentException(problem);
      }
      try {
        return AgentAddress.parse(address.toASCIIString(), false);
      } catch (ClientError e) {
        throw new IllegalArgumentException(problem + ": " + e.text(), e);
      }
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
