package org.consulkv.protocol.agents;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.protocol.agents.Connections.Lane;
import org.consulkv.protocol.agents.Connections.Lease;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.RetryAfter;
import org.consulkv.protocol.http.TimedOut;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.socket.Cancellation;
import org.consulkv.protocol.socket.NotConnected;
import org.consulkv.protocol.socket.Outgoing;
import org.consulkv.protocol.socket.Route;
import org.jspecify.annotations.Nullable;

/// Sends requests to one agent: adds the credentials and the scope, and turns each failure into a
/// [ClientError]. It is the source of the responses that are in memory.
///
/// Threading: thread-safe.
final class Agent implements Response.Source {
  final String url;
  final Connections connections;
  private final AgentSettings settings;
  private final ClosingClock clock;
  private final String prefix;
  private final List<String> fixedHeaders = new ArrayList<>();

  Agent(String url, AgentSettings settings, ClosingClock clock) {
    this.url = url;
    this.settings = settings;
    this.clock = clock;
    Route route = Objects.requireNonNull(settings.routes().get(url));
    prefix = route.target().prefix();
    connections = new Connections(url, route, settings, clock);
    fixedHeaders.add("Host: " + route.target().hostHeader());
    fixedHeaders.add("User-Agent: consul-kv");
    if (!settings.basicAuth().isEmpty()) {
      byte[] login = settings.basicAuth().getBytes(StandardCharsets.UTF_8);
      fixedHeaders.add("Authorization: Basic " + Base64.getEncoder().encodeToString(login));
    }
  }

  /// Sends a short request: a read does not wait for a change.
  Response send(Request request, Lane lane, Duration limit) {
    long startNanos = System.nanoTime();
    try (Lease lease = connections.borrow(lane, limit)) {
      return exchange(lease, request, null, limit, startNanos, false);
    }
  }

  /// Sends a blocking query. Reads once in each turn until there is a connection for it.
  Response await(Request request, BlockingQuery query, Lane lane, Duration limit) {
    long startNanos = System.nanoTime();
    Lane reading = lane == Lane.VITAL ? lane : Lane.WATCH;
    while (true) {
      Duration wait = Durations.rest(query.maxWait(), startNanos);
      Optional<Lease> held =
          connections.hold(probe(request), Durations.min(Connections.TURN, wait), true);
      if (held.isPresent()) {
        BlockingQuery rest = query.waiting(Durations.rest(query.maxWait(), startNanos));
        return block(held.get(), request, rest, limit, startNanos)
            .orElseGet(() -> send(request, reading, Durations.rest(limit, startNanos)));
      }
      Response response = send(request, reading, Durations.rest(limit, startNanos));
      if (!Long.toUnsignedString(response.index()).equals(query.cursor())
          || Durations.rest(query.maxWait(), startNanos).isNegative()) {
        return response;
      }
    }
  }

  /// Sends a blocking query, and closes its lease.
  ///
  /// @return empty if it has lost its connection although the agent may be healthy: to presence, or
  ///   because a proxy has closed it
  private Optional<Response> block(
      Lease lease, Request request, BlockingQuery query, Duration limit, long startNanos) {
    try (lease) {
      lease.allowRevocation();
      return Optional.of(exchange(lease, request, query, limit, startNanos, false));
    } catch (ClientError e) {
      lease.failed(e);
      if (e.fault() == NetworkFault.CLOSED && (lease.isRevoked() || !lease.isCommon())) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /// The limit applies to the head of the response.
  Response openPresence(Request request, Duration limit) {
    return stream(
        connections
            .holdForPresence(probe(request))
            .orElseThrow(() -> new ClientError("no connection is free for presence")),
        request,
        limit);
  }

  /// Returns a response with status 200 or 404 that closes the lease, as does a failure.
  Response stream(Lease lease, Request request, Duration limit) {
    try {
      Response response = exchange(lease, request, null, limit, System.nanoTime(), true);
      response.expect(200, 404);
      return response.withBody(response.body(), lease.reading(response.source()));
    } catch (RuntimeException e) {
      if (e instanceof ClientError failure) {
        lease.failed(failure);
      }
      lease.close();
      throw e;
    }
  }

  /// Returns a request that the agent answers at once, to open a shared connection with.
  Supplier<Outgoing> probe(Request beside) {
    return () ->
        new Outgoing(
            beside.transport().get(Transport.PROBE),
            prefix + Transport.PROBE,
            headers(Map.of(), settings.token().get()),
            settings.timeout(),
            System.nanoTime(),
            false,
            new Cancellation());
  }

  /// Repeats a request that was denied while its token was being replaced. It had no effect.
  private Response exchange(
      Lease lease,
      Request request,
      @Nullable BlockingQuery query,
      Duration limit,
      long startNanos,
      boolean isStream) {
    String location = location(request, query);
    String token;
    Response response;
    do {
      token = settings.token().get();
      List<String> headers = headers(request.headers(), token);
      response =
          sendOnce(
              lease,
              new Outgoing(
                  request, location, headers, limit, startNanos, isStream, lease.cancellation));
    } while (response.status() == 403 && !settings.token().get().equals(token));
    int status = response.status();
    if (status >= 500 || !RetryAfter.of(request.path(), status, response::header).isZero()) {
      throw response.unexpected();
    } else if (status / 100 == 2
        && !request.method().equals("GET")
        && response.header("Content-Type").startsWith("text/html")) {
      response.close();
      throw ClientError.ofResponse(
              request.path(), status, _ -> "", "a web page, such as the login page of a proxy")
          .ofCall(request.describe());
    }
    return isStream ? response : response.withBody(response.body(), this);
  }

  private Response sendOnce(Lease lease, Outgoing call) {
    clock.requireOpen();
    try {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException();
      }
      return lease.send(call);
    } catch (IOException e) {
      clock.requireOpen();
      throw failure(call, e);
    }
  }

  private ClientError failure(Outgoing call, IOException error) {
    String name = call.request().describe();
    if (Thread.currentThread().isInterrupted()) {
      return ClientError.interrupted(name, new InterruptedException());
    } else if (error instanceof TimedOut) {
      return ClientError.ofNetwork(name + " " + error.getMessage(), NetworkFault.TIMEOUT, error);
    } else if (error instanceof NotConnected && !call.cancellation().isCancelled()) {
      Throwable cause = Objects.requireNonNull(error.getCause());
      String reason = cause instanceof ConnectException ? "" : ": " + cause.getMessage();
      return ClientError.ofNetwork(
          "cannot connect to " + url + reason, NetworkFault.UNREACHABLE, cause);
    }
    return ClientError.ofLostConnection(name + " failed: " + error, error);
  }

  private String location(Request request, @Nullable BlockingQuery query) {
    String target = request.pathAndQuery(query);
    for (Map.Entry<String, String> parameter : settings.scope().entrySet()) {
      if (!parameter.getKey().equals("dc")
          || !(target.startsWith("/v1/agent/")
              || target.contains("?dc=")
              || target.contains("&dc="))) {
        String value = PercentEncoding.query(parameter.getValue());
        target += (target.contains("?") ? "&" : "?") + parameter.getKey() + "=" + value;
      }
    }
    return prefix + target;
  }

  private List<String> headers(Map<String, List<String>> own, String token) {
    List<String> lines = new ArrayList<>(fixedHeaders);
    if (!token.isEmpty()) {
      lines.add("X-Consul-Token: " + token);
    }
    own.forEach((name, values) -> lines.add(name + ": " + values.getFirst()));
    return lines;
  }
}
