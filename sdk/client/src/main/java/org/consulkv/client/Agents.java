package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.consulkv.client.Connections.Lane;
import org.consulkv.client.Connections.Lease;
import org.consulkv.client.ConsulException.Kind;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.RetryAfter;
import org.consulkv.protocol.http.RetryBudget;

/// Sends requests to the agents. Its variants, such as [#firstAgent], share its connections and are
/// closed with it.
///
/// Threading: thread-safe.
final class Agents implements AutoCloseable {
  static final byte[] NO_BODY = {};

  /// Every agent refuses a `GET` of this path at once, without asking a server.
  private static final String PROBE = "/v1/kv-renew/probe";

  private static final long RECENT_CONTACT_MILLIS = 1000;

  private final Failover failover;

  /// The extension of consul-kv that the requests need; empty for none.
  private final String extension;

  private final Credentials credentials;

  /// The datacenter, namespace and partition, as parameters of a query.
  private final Map<String, String> scope;

  /// Sent with each request.
  private final Map<String, String> headers;

  private final Duration timeout;
  private final Lane lane;
  private final HttpClients http;

  /// By the address of the agent.
  private final Map<String, Connections> connections;

  private final HostNames hosts;
  private final Set<Runnable> cancellations;
  private final ClosingClock clock;

  /// The client was closed before or during a call.
  static final class ClosedException extends IllegalStateException {
    ClosedException() {
      super("the client is closed");
    }
  }

  Agents(
      List<URI> addresses,
      Credentials credentials,
      Map<String, String> scope,
      Duration timeout,
      HttpClients http,
      HostNames hosts,
      Consumer<RuntimeException> onWarning) {
    this.clock = new ClosingClock();
    this.failover =
        new Failover(
            addresses.stream()
                .map(address -> address.toString().replaceFirst("/$", ""))
                .distinct()
                .toList(),
            clock,
            new RetryBudget(clock::nanos, 10, 2));
    this.extension = "";
    this.credentials = credentials;
    this.scope = scope;
    this.headers = Map.of();
    this.timeout = timeout;
    this.hosts = hosts;
    this.lane = Lane.CALL;
    this.http = http;
    this.connections =
        failover.addresses().stream()
            .collect(Collectors.toMap(it -> it, it -> new Connections(it, http, onWarning)));
    this.cancellations = ConcurrentHashMap.newKeySet();
  }

  private Agents(
      Agents base,
      Failover failover,
      String extension,
      Duration timeout,
      Map<String, String> headers,
      Lane lane) {
    this.lane = lane;
    this.headers = headers;
    this.failover = failover;
    this.extension = extension;
    this.credentials = base.credentials;
    this.scope = base.scope;
    this.timeout = timeout;
    this.hosts = base.hosts;
    this.http = base.http;
    this.connections = base.connections;
    this.cancellations = base.cancellations;
    this.clock = base.clock;
  }

  /// A response with a status below 500. The methods that read its body throw if it is an error.
  record Response(String address, HttpResponse<byte[]> raw) {
    int status() {
      return raw.statusCode();
    }

    long index() {
      return raw.headers().firstValueAsLong("X-Consul-Index").orElse(0);
    }

    void requireOk() {
      if (status() / 100 != 2) {
        throw new ConsulException(
            status(), describe(raw.request()), new String(raw.body(), UTF_8), raw.headers());
      }
      if (raw.headers().firstValue("Content-Type").orElse("").startsWith("text/html")
          && !raw.request().method().equals("GET")) {
        throw new ConsulException(
            status(), describe(raw.request()), "a web page, such as the login page of a proxy", "");
      }
    }

    String text() {
      requireOk();
      return new String(raw.body(), UTF_8);
    }

    Json json() {
      requireOk();
      return Json.parse(raw.body());
    }

    <T> List<T> list(Function<Json, T> convert) {
      return Json.parse(listBody()).list(convert);
    }

    /// Status 404 is an empty list only with an index: otherwise it comes from a proxy or a wrong
    /// address.
    byte[] listBody() {
      if (status() == 404 && !header("X-Consul-Index").isEmpty()) {
        return new byte[] {'[', ']'};
      }
      requireOk();
      return raw.body();
    }

    boolean isEmptyList() {
      byte[] body = listBody();
      return body.length < 8 && new String(body, UTF_8).strip().equals("[]");
    }

    /// The answers of the streaming backend to blocking queries never claim to know a leader.
    boolean hasLeader() {
      return !header("X-Consul-KnownLeader").equals("false")
          || header("X-Consul-Query-Backend").equals("streaming");
    }

    /// A server still names its leader for some time after that has failed.
    boolean hasRecentLeader() {
      return hasLeader()
          && raw.headers().firstValueAsLong("X-Consul-LastContact").orElse(0)
              < RECENT_CONTACT_MILLIS;
    }

    boolean isFromStaleRead() {
      return hasParameter("stale") || header("X-Consul-Effective-Consistency").equals("stale");
    }

    /// Returns the end of a message about missing data, if access control may be the reason;
    /// otherwise nothing. Agents report filtering only to callers with a token. They deny a single
    /// key openly.
    String hiddenNote() {
      if (header("X-Consul-Results-Filtered-By-ACLs").equals("true")) {
        return "; ACLs hid data that the token may not read";
      }
      boolean isList =
          hasParameter("recurse|keys") || raw.request().uri().getRawPath().contains("/v1/health/");
      return isList
              && raw.request().headers().firstValue("X-Consul-Token").isEmpty()
              && header("X-Consul-Default-ACL-Policy").equals("deny")
          ? "; ACLs may hide data, because the client has no token: set CONSUL_HTTP_TOKEN or"
              + " CONSUL_HTTP_TOKEN_FILE"
          : "";
    }

    private boolean hasParameter(String names) {
      return ("&" + raw.request().uri().getRawQuery() + "&").matches(".*&(" + names + ")&.*");
    }

    private String header(String name) {
      return raw.headers().firstValue(name).orElse("");
    }
  }

  Duration timeout() {
    return timeout;
  }

  ClientClock clock() {
    return clock;
  }

  RetryBudget retryBudget() {
    return failover.retryBudget();
  }

  Credentials credentials() {
    return credentials;
  }

  /// The address of the agent that gets the next request.
  String address() {
    return failover.current();
  }

  /// Directs later calls to another agent than the one that sent this response.
  void leave(String address) {
    failover.leave(address);
  }

  boolean hasSeveralAgents() {
    return failover.addresses().size() > 1;
  }

  /// Returns a variant that sends requests only to agents of consul-kv.
  Agents requiring(String feature) {
    return new Agents(this, failover, feature, timeout, headers, lane);
  }

  /// Returns a variant for renewals and releases, whose retries need no budget. They wait for no
  /// other requests.
  Agents vital() {
    return vital(Lane.VITAL);
  }

  Agents vital(Lane own) {
    return new Agents(this, failover.vital(), extension, timeout, headers, own);
  }

  /// Returns a variant for the background reads of watches, which delay no other requests.
  Agents watching() {
    return new Agents(this, failover, extension, timeout, headers, Lane.WATCH);
  }

  /// Returns a variant whose requests have these headers.
  Agents withHeaders(Map<String, String> others) {
    return new Agents(this, failover, extension, timeout, others, lane);
  }

  /// Returns a variant without failover, for requests that would mean something else to another
  /// agent.
  Agents firstAgent() {
    return with(failover.addresses().subList(0, 1), timeout);
  }

  /// Returns a variant for one agent, with another timeout.
  Agents at(String address, Duration limit) {
    return with(List.of(address), limit);
  }

  /// Returns a variant that changes its agent only if its own requests fail.
  Agents independent() {
    return with(failover.addresses(), timeout);
  }

  private Agents with(List<String> addresses, Duration limit) {
    return new Agents(this, failover.among(addresses), extension, limit, headers, lane);
  }

  /// Runs requests that must reach the same agent, and starts again with the next agent if it
  /// fails.
  void onOneAgent(Duration limit, Consumer<Agents> requests) {
    failover.call(
        limit,
        limit,
        attempt -> {
          requests.accept(at(attempt.address(), attempt.share()));
          return true;
        });
  }

  Response get(String target) {
    return send("GET", target, NO_BODY);
  }

  Response put(String target, byte[] body) {
    return send("PUT", target, body);
  }

  /// Any request except a `GET` counts as a write, and reaches at most one agent.
  Response send(String method, String target, byte[] body) {
    return method.equals("GET")
        ? sendRepeatable(method, target, body, timeout)
        : send(method, target, body, timeout);
  }

  /// Sends a write.
  Response send(String method, String target, byte[] body, Duration limit) {
    return call(
        limit, attempt -> sendTo(attempt.address(), method, target, body, attempt.beginWrite()));
  }

  /// Sends a request that changes no data, so that several agents may receive it.
  Response sendRepeatable(String method, String target, byte[] body, Duration limit) {
    return call(limit, attempt -> sendTo(attempt.address(), method, target, body, attempt.share()));
  }

  /// Waits for a time, and throws if the client is closed or the thread is interrupted.
  void pause(Duration time) {
    try {
      clock.pause(time);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the pause before a retry", e);
    }
  }

  <T> T call(Duration limit, Function<Failover.Attempt, T> action) {
    return call(limit, limit, action);
  }

  private <T> T call(Duration limit, Duration refusalLimit, Function<Failover.Attempt, T> action) {
    return failover.call(
        limit,
        refusalLimit,
        attempt -> {
          if (!extension.isEmpty()) {
            requireExtension(attempt);
          }
          return action.apply(attempt);
        });
  }

  private Response sendTo(
      String address, String method, String target, byte[] body, Duration limit) {
    long startNanos = System.nanoTime();
    try (Lease lease = borrow(address, limit)) {
      return sendOn(lease, address, method, target, body, limit, startNanos, false);
    }
  }

  /// Repeats a request that was denied while its token was being replaced. It had no effect.
  private Response sendOn(
      Lease lease,
      String address,
      String method,
      String target,
      byte[] body,
      Duration limit,
      long startNanos,
      boolean isRevocable) {
    HttpRequest request;
    Response response;
    do {
      request =
          request(address, target, rest(limit, startNanos))
              .method(method, BodyPublishers.ofByteArray(body))
              .build();
      response =
          new Response(
              address,
              exchange(lease, request, BodyHandlers.ofByteArray(), limit, startNanos, isRevocable));
    } while (response.status() == 403 && credentials.hasNewerTokenThan(request));
    if (response.status() >= 500
        || (response.status() == 429
            && !RetryAfter.of(target.replaceFirst("\\?.*", ""), 429, response::header).isZero())) {
      response.requireOk();
    }
    return response;
  }

  /// Sends a blocking query. If its agent fails, the next one answers without waiting.
  Response await(String target, BlockingQuery query) {
    return await(target, query, query.longest().plus(timeout), timeout);
  }

  /// @param refusalLimit for how long to wait out refusals
  Response await(String target, BlockingQuery query, Duration limit, Duration refusalLimit) {
    return call(
        limit,
        refusalLimit,
        attempt ->
            attempt.isFirst()
                ? awaitAt(attempt.address(), target, query, attempt.shareAfter(query.longest()))
                : sendTo(attempt.address(), "GET", target, NO_BODY, attempt.share()));
  }

  /// Reads once in each turn until there is a connection for the blocking query.
  private Response awaitAt(String address, String target, BlockingQuery query, Duration limit) {
    Duration wait = query.maxWait();
    long startNanos = System.nanoTime();
    Agents reader = lane == Lane.VITAL ? this : watching();
    while (true) {
      Duration turn = Collections.min(List.of(Connections.TURN, rest(wait, startNanos)));
      Optional<Lease> held = connections(address).hold(probe(address), turn, true);
      if (held.isPresent()) {
        String blocking =
            withQuery(target, String.join("&", query.waiting(rest(wait, startNanos)).parameters()));
        return block(held.get(), address, blocking, limit, startNanos)
            .orElseGet(
                () -> reader.sendTo(address, "GET", target, NO_BODY, rest(limit, startNanos)));
      }
      Response response = reader.sendTo(address, "GET", target, NO_BODY, rest(limit, startNanos));
      if (!Long.toUnsignedString(response.index()).equals(query.cursor())
          || rest(wait, startNanos).isNegative()) {
        return response;
      }
    }
  }

  /// Sends a blocking query, and closes its lease.
  ///
  /// @return empty if it has lost its connection although the agent may be healthy: to presence, or
  ///   because a proxy has closed a shared one
  private Optional<Response> block(
      Lease lease, String address, String query, Duration limit, long startNanos) {
    try (lease) {
      return Optional.of(sendOn(lease, address, "GET", query, NO_BODY, limit, startNanos, true));
    } catch (ConsulException e) {
      lease.failed(e);
      if (e.kind() == Kind.CONNECTION_LOST && (lease.isRevoked() || lease.isShared())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// Returns a lease for a short request.
  Lease borrow(String address, Duration limit) {
    clock.requireOpen();
    return connections(address).borrow(lane, limit);
  }

  /// Returns a lease for a stream; empty if it has to take turns.
  Optional<Lease> holdForStream(Failover.Attempt attempt) {
    Duration limit = Collections.min(List.of(Connections.TURN, attempt.share().dividedBy(2)));
    return connections(attempt.address()).hold(probe(attempt.address()), limit, false);
  }

  /// Returns a lease for a presence request to the current agent; empty if there is none.
  Optional<Lease> holdForPresence() {
    clock.requireOpen();
    String address = address();
    return connections(address).holdForPresence(probe(address));
  }

  private Connections connections(String address) {
    return Objects.requireNonNull(connections.get(address));
  }

  private HttpRequest probe(String address) {
    return request(address, PROBE).build();
  }

  /// Uses HTTP/1.1, also with the caller's own client: a request that times out then closes its
  /// connection. With HTTP/2, the retry would use the same connection, which may be dead. Only
  /// [SharedConnections] changes the version.
  HttpRequest.Builder request(String address, String target) {
    return request(address, target, timeout);
  }

  private HttpRequest.Builder request(String address, String target, Duration limit) {
    String scoped = target;
    for (Map.Entry<String, String> parameter : scope.entrySet()) {
      if (!parameter.getValue().isEmpty()
          && !(parameter.getKey().equals("dc")
              && (target.startsWith("/v1/agent/") || target.matches(".*[?&]dc=.*")))) {
        scoped = withQuery(scoped, parameter.getKey() + "=" + encode(parameter.getValue()));
      }
    }
    URI uri = hosts.resolve(URI.create(address + scoped), Collections.min(List.of(limit, timeout)));
    HttpRequest.Builder request = HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1);
    headers.forEach(request::header);
    return credentials.addTo(request);
  }

  <T> HttpResponse<T> exchange(
      Lease lease, HttpRequest request, BodyHandler<T> handler, Duration limit) {
    return exchange(lease, request, handler, limit, System.nanoTime(), false);
  }

  private <T> HttpResponse<T> exchange(
      Lease lease,
      HttpRequest request,
      BodyHandler<T> handler,
      Duration limit,
      long startNanos,
      boolean isRevocable) {
    clock.requireOpen();
    if (Thread.currentThread().isInterrupted()) {
      throw ConsulException.interrupted(describe(request), new InterruptedException());
    }
    // The timeout of a request would not cover the body of its response.
    CompletableFuture<HttpResponse<T>> response = lease.send(request, handler);
    Runnable cancel = () -> response.cancel(true);
    cancellations.add(cancel);
    if (isRevocable) {
      lease.allowRevocation(cancel);
    }
    try {
      clock.requireOpen();
      return response.get(
          TimeUnit.NANOSECONDS.convert(rest(limit, startNanos)), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted(describe(request), e);
    } catch (TimeoutException e) {
      throw new ConsulException(
          Kind.TIMEOUT, describe(request) + " timed out after " + format(limit), e);
    } catch (ExecutionException | CancellationException e) {
      clock.requireOpen();
      Throwable cause = e.getCause();
      URI address = hosts.origin(request.uri());
      throw cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException
          ? new ConsulException(Kind.UNREACHABLE, "cannot connect to " + address, cause)
          : new ConsulException(
              Kind.CONNECTION_LOST, describe(request) + " failed: " + cause, cause);
    } finally {
      cancellations.remove(cancel);
      if (!response.isDone()) {
        response.cancel(true);
      }
    }
  }

  /// Consul ignores parameters that it does not know, so this asks first: consul-kv refuses the
  /// method of this request, Consul its path. The answer is not cached, because a migration can put
  /// Consul at the same address.
  private void requireExtension(Failover.Attempt attempt) {
    Response probe = sendTo(attempt.address(), "GET", PROBE, NO_BODY, attempt.share());
    if (probe.status() == 404 || probe.status() < 400) {
      throw ConsulException.unsupported(extension);
    }
    if (probe.status() != 405) {
      probe.requireOk();
    }
  }

  @Override
  public void close() {
    clock.close();
    cancellations.forEach(Runnable::run);
    connections.values().forEach(Connections::close);
    http.close();
  }

  /// Returns what is left of a time; negative after its end.
  static Duration rest(Duration limit, long startNanos) {
    return limit.minusNanos(System.nanoTime() - startNanos);
  }

  /// Without the query, which may contain secrets.
  static String describe(HttpRequest request) {
    return request.method() + " " + request.uri().getRawPath();
  }

  /// Encodes a part of a path or a query; slashes remain.
  static String encode(String text) {
    return URLEncoder.encode(text, UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /// Rounds up to milliseconds, because the API reads zero as "not set".
  static String format(Duration duration) {
    return duration.plusNanos(999_999).toMillis() + "ms";
  }

  static String withQuery(String target, String parameters) {
    return target + (target.contains("?") ? "&" : "?") + parameters;
  }
}
