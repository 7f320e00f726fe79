package org.consulkv.cli.client;

import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.SystemClock;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.socket.AgentAddress;
import org.jspecify.annotations.Nullable;

/// The transport of the command line, which adds redirects and the wording of Consul's errors to a
/// [Connection]. Opens a connection for each request, unless it [reuses][#startReuse] them.
///
/// Threading: thread-safe; requests may be sent from several threads.
public final class Client implements Transport {
  final ClientConfig config;
  final AgentAddress target;
  final @Nullable Duration timeout;

  /// False for another server, from which a web page is a valid response.
  final boolean isForAgent;

  final ConnectionReuse reuse;
  private final Usage usage;
  private final Token token;

  /// See [#forOneAgent]; null if any agent may act.
  final @Nullable String node;

  public Client(ClientConfig config) {
    this(config, SystemClock.INSTANCE);
  }

  /// @param ages measures the age of connections
  Client(ClientConfig config, ClientClock ages) {
    this(config, AgentAddress.parse(config.address(), config.tls()), ages);
  }

  private Client(ClientConfig config, AgentAddress target, ClientClock ages) {
    this(config, target, config.token(), null, new Usage(), new ConnectionReuse(ages), null, true);
  }

  private Client(
      ClientConfig config,
      AgentAddress target,
      Token token,
      @Nullable Duration timeout,
      Usage usage,
      ConnectionReuse reuse,
      @Nullable String node,
      boolean isForAgent) {
    this.config = config;
    this.target = target;
    this.token = token;
    this.timeout = timeout;
    this.usage = usage;
    this.reuse = reuse;
    this.node = node;
    this.isForAgent = isForAgent;
  }

  /// Returns a source of requests to a URL whose server is not an agent.
  ///
  /// @throws ClientError if the URL is malformed
  public static Supplier<Request> requestsTo(String url, String method, boolean verifyTls) {
    Redirect to;
    try {
      to = Redirect.parse(url);
    } catch (ClientError _) {
      // The error would quote a part that may be a secret.
      throw new ClientError(
          "malformed URL of a handler; it needs a host, and a port must be a number");
    }
    var config = ClientConfig.of(url, verifyTls);
    return () ->
        new Client(config, to.server(), SystemClock.INSTANCE)
            .toOtherServer()
            .request(method, to.location());
  }

  /// Lets this client and those derived from it send requests on [a recent
  /// connection][ConnectionReuse], until [#stopReuse] closes that.
  public void startReuse() {
    reuse.start();
  }

  public void stopReuse() {
    reuse.stop();
  }

  /// Returns a client for the same address, whose server is not an agent.
  public Client toOtherServer() {
    return new Client(config, target, token, timeout, usage, reuse, node, false);
  }

  /// Returns the name or IP address of the agent; `localhost` for a unix socket.
  public String host() {
    return target.unix() ? "localhost" : target.host();
  }

  /// The server as `host:port` or the path of a socket, without a password.
  public String address() {
    return target.peer();
  }

  public boolean usesTls() {
    return target.tls();
  }

  /// Asks the agent whether it is one of consul-kv. That needs no permission and no leader.
  ///
  /// @param feature what an agent of Consul would silently ignore, such as `-ttl`
  /// @throws ClientError if it is not, or does not answer
  public void requireExtension(String feature) {
    try (Response response = new Request(this, "GET", PROBE).send()) {
      if (response.status() == 404) {
        throw new ClientError(
            feature
                + " needs an agent of consul-kv, and HashiCorp Consul would ignore it. Nothing was"
                + " done; remove it, or use another -http-addr");
      }
      response.expect(405, 403);
    }
  }

  /// Whether requests name a datacenter.
  public boolean namesDatacenter() {
    return !config.datacenter().isEmpty();
  }

  /// The flag `-stale` applies to it.
  @Override
  public Request get(String path) {
    Request request = request("GET", path);
    return config.stale() ? request.param("stale", "") : request;
  }

  /// The flags `-datacenter`, `-namespace` and `-partition` apply to it.
  @Override
  public Request request(String method, String path) {
    var request = new Request(this, method, path);
    request.paramIfGiven("dc", config.datacenter());
    request.paramIfGiven("ns", config.namespace());
    return request.paramIfGiven("partition", config.partition());
  }

  @Override
  public Response send(Request request) {
    return new Exchange(this, request).send();
  }

  @Override
  public ClientClock clock() {
    return SystemClock.INSTANCE;
  }

  @Override
  public String token() {
    return token.secret();
  }

  public boolean hasToken() {
    return !token().isEmpty();
  }

  @Override
  public ClientError unexpected(Response response, ClientError error) {
    return failed(error);
  }

  /// Reports a failure to the [listener][Usage#onFailure], and returns it.
  ClientError failed(ClientError error) {
    usage.attempted = true;
    usage.failureListener.accept(error);
    return error;
  }

  @Override
  public void recordEmpty(Response response) {
    if (!hasToken() && response.header("X-Consul-Default-Acl-Policy").equals("deny")) {
      usage.anonymousEmptyReads.incrementAndGet();
    }
  }

  @Override
  public void recordBelowThreshold() {
    usage.thresholdListener.run();
  }

  /// Returns a client whose requests below `/v1/agent/` are refused by any agent but the intended.
  ///
  /// @param name its node name; empty for the agent that has the address to itself
  public Client forOneAgent(String name) {
    return new Client(config, target, token, timeout, usage, reuse, name, isForAgent);
  }

  /// Returns a client for the same agent that sends another token.
  public Client withToken(String secret) {
    return withToken(Token.of(secret));
  }

  /// As [#withToken(String)], for a token that may change.
  public Client withToken(Token other) {
    return new Client(config, target, other, timeout, usage, reuse, node, isForAgent);
  }

  @Override
  public Client withTimeout(Duration limit) {
    return new Client(config, target, token, limit, usage, reuse, node, isForAgent);
  }

  /// Returns a client for the lookups of a hint, which do not count in [#usage].
  @Override
  public Client forHints() {
    return new Client(config).withToken(token).withTimeout(Duration.ofSeconds(2));
  }

  public Usage usage() {
    return usage;
  }

  /// The requests that a client and the clients derived from it have sent.
  ///
  /// Threading: thread-safe.
  public static final class Usage {
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> applied = ConcurrentHashMap.newKeySet();
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLong anonymousEmptyReads = new AtomicLong();
    private volatile boolean attempted;
    private volatile boolean written;
    private volatile boolean filtered;
    private volatile @Nullable Refusals refusals;
    private volatile Consumer<ClientError> failureListener = _ -> {};
    private volatile Runnable thresholdListener = () -> {};

    /// Makes requests wait and try again after a [refusal][Refusals].
    ///
    /// @param notices receives one line, before the first wait
    public void waitOutRefusals(OutputStream notices) {
      waitOutRefusals(new Refusals(notices, SystemClock.INSTANCE));
    }

    void waitOutRefusals(Refusals waiting) {
      refusals = waiting;
    }

    /// Null if refusals are not waited out.
    @Nullable Refusals refusals() {
      return refusals;
    }

    /// Sets the listener that learns of each failure before its [ClientError] is thrown.
    public void onFailure(Consumer<ClientError> listener) {
      failureListener = listener;
    }

    /// Sets the listener that learns of each result for which failing checks were ignored.
    public void onBelowThreshold(Runnable listener) {
      thresholdListener = listener;
    }

    void addWrite() {
      written = true;
    }

    void addRead(Response response) {
      reads.incrementAndGet();
      if (response.isFiltered()) {
        filtered = true;
      }
      if (response.header("X-Consul-Below-Threshold").equals("true")) {
        thresholdListener.run();
      }
    }

    /// Whether all requests were reads, and access control has removed results. An agent reports
    /// that only to callers with a token. For others, it is assumed if the agent denies by default
    /// and all lists were empty.
    public boolean hasHiddenResults() {
      return !written
          && (filtered || (reads.get() > 0 && anonymousEmptyReads.get() == reads.get()));
    }

    /// @param parameters as `name=value`
    void add(List<String> parameters, Response response) {
      attempted = true;
      List<String> ignored =
          List.of(response.header("X-Consul-Ignored-Parameters").split(", ", -1));
      for (String parameter : parameters) {
        String name = parameter.substring(0, parameter.indexOf('='));
        if (!ignored.contains(name)) {
          applied.add(name);
        }
        sent.add(name);
      }
    }

    /// Whether there was any request, also one without a response.
    public boolean anyAttempt() {
      return attempted;
    }

    /// Whether a request had this query parameter, and the agent did not report it as ignored.
    public boolean isApplied(String parameter) {
      return applied.contains(parameter);
    }

    /// Whether requests had this query parameter, and the agent reported it as ignored in all.
    public boolean isIgnored(String parameter) {
      return sent.contains(parameter) && !applied.contains(parameter);
    }
  }
}
