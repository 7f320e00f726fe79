package org.consulkv.protocol.agents;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import org.consulkv.net.HttpProxy;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.socket.Outgoing;
import org.consulkv.protocol.socket.Route;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// The HTTP/2 connections to one agent, which long requests share. They need HTTPS, and no proxy
/// but a plain one without a password.
///
/// The JDK's client keeps one such connection, and gives no access to it. It does not reveal the
/// server's limit for streams, and fails beyond it. It never notices a half-open connection. While
/// it has no connection, as after GOAWAY, each request opens its own. So each [Connection] here is
/// an HTTP client with a fixed number of streams. Only a probe may open its connection, and it gets
/// requests only after that has succeeded:
///
/// - `UNKNOWN` to `PROBING`: a request needs the connection. It and others wait for the probe.
/// - `PROBING` to `OPEN`: the probe got a response over HTTP/2.
/// - `PROBING` to `UNKNOWN`: the probe has failed. No probe starts for a second.
/// - `OPEN` to `UNKNOWN`: a request has failed, or the connection was idle and may be closed.
/// - To `RETIRED`: the probe of a connection that was open has timed out, the server speaks only
///   HTTP/1.1, or the files for TLS have changed. Its client stops after its last request.
///
/// Threading: guarded by its own lock, also the state of each connection.
final class SharedConnections {
  private static final int MAX_CONNECTIONS = 10;

  /// HAProxy allows 100, nginx 128, Consul 250 and consul-kv 1,000. A cancelled stream counts until
  /// the server has seen its reset.
  private static final int MAX_STREAMS = 90;

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(10);

  /// Shorter than the idle timeouts of servers, and longer than the gap between blocking queries.
  private static final Duration MAX_IDLE = Duration.ofSeconds(2);

  private enum State {
    UNKNOWN,
    PROBING,
    OPEN,
    RETIRED
  }

  private final Route route;
  private final AgentSettings settings;
  private final JdkExchange jdk;
  private final List<Connection> connections = new ArrayList<>();

  /// That of the connections. It is replaced when the files for TLS change.
  private @Nullable TlsLayer origin;

  private long nextProbeNanos = System.nanoTime();

  /// The agent then counts each stream without a token as a connection.
  private boolean deniesByDefault;

  private boolean closed;

  SharedConnections(Route route, AgentSettings settings, JdkExchange jdk) {
    this.route = route;
    this.settings = settings;
    this.jdk = jdk;
  }

  /// Reserves a stream, which the caller must [release][Connection#release].
  ///
  /// @param probe a request that the agent answers at once
  /// @param limit for how long to wait for a probe
  /// @return empty if HTTP/2 cannot be used now
  Optional<Connection> open(Supplier<Outgoing> probe, Duration limit) {
    HttpProxy proxy = route.proxy();
    if (!route.target().tls()
        || settings.ownHttp() != null
        || (proxy != null
            && (proxy.protocol() != HttpProxy.Protocol.HTTP || !proxy.userInfo().isEmpty()))) {
      return Optional.empty();
    }
    try {
      return open(settings.tls().get(), settings.token().get().isEmpty(), probe, limit);
    } catch (InterruptedException e) {
      throw ClientError.interrupted("the wait for an HTTP/2 connection", e);
    }
  }

  private synchronized Optional<Connection> open(
      TlsLayer current, boolean isAnonymous, Supplier<Outgoing> probe, Duration limit)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    if (!current.equals(origin)) {
      origin = current;
      List.copyOf(connections).forEach(Connection::retire);
    }
    connections.forEach(Connection::expireIfIdle);
    while (!closed && !(isAnonymous && deniesByDefault)) {
      Optional<Connection> ready = withRoom(State.OPEN);
      if (ready.isPresent()) {
        ready.get().streams++;
        return ready;
      }
      Duration rest = Durations.rest(limit, startNanos);
      if (isProbing() && !rest.isNegative()) {
        TimeUnit.NANOSECONDS.timedWait(this, rest.toNanos());
      } else if (isProbing() || !startProbe(current, probe)) {
        break;
      }
    }
    return Optional.empty();
  }

  synchronized boolean isProbing() {
    return connections.stream().anyMatch(connection -> connection.state == State.PROBING);
  }

  /// Returns false during a pause, and if all connections are full.
  private boolean startProbe(TlsLayer tls, Supplier<Outgoing> probe) {
    if (System.nanoTime() - nextProbeNanos < 0) {
      return false;
    }
    if (withRoom(State.UNKNOWN).isEmpty() && connections.size() < MAX_CONNECTIONS) {
      connections.add(new Connection(tls));
    }
    Optional<Connection> unknown = withRoom(State.UNKNOWN);
    unknown.ifPresent(connection -> connection.probe(probe));
    return unknown.isPresent();
  }

  private Optional<Connection> withRoom(State state) {
    return connections.stream()
        .filter(connection -> connection.state == state && connection.streams < MAX_STREAMS)
        .findFirst();
  }

  private void pauseProbes(Duration time) {
    nextProbeNanos = System.nanoTime() + time.toNanos();
  }

  synchronized void close() {
    closed = true;
    List.copyOf(connections).forEach(Connection::retire);
    notifyAll();
  }

  final class Connection {
    private final AtomicBoolean mayConnect = new AtomicBoolean();
    final HttpClient client;
    private State state = State.UNKNOWN;
    private boolean wasOpen;
    private int streams;
    private long usedNanos;

    private Connection(TlsLayer tls) {
      SSLParameters parameters = tls.context().getDefaultSSLParameters();
      parameters.setServerNames(tls.indication(route.serverName()));
      HttpProxy proxy = route.proxy();
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .sslContext(
                  new GatedTlsContext(
                      tls.context(), route.serverName(), () -> mayConnect.getAndSet(false)))
              .sslParameters(parameters)
              .executor(Runnable::run) // nothing blocks, so its one thread can do all
              .proxy(
                  proxy == null
                      ? HttpClient.Builder.NO_PROXY
                      : ProxySelector.of(
                          InetSocketAddress.createUnresolved(
                              proxy.address().host(), proxy.address().port())));
      Optional.ofNullable(settings.connectTimeout()).ifPresent(builder::connectTimeout);
      client = builder.build();
    }

    void release() {
      synchronized (SharedConnections.this) {
        streams--;
        usedNanos = System.nanoTime();
        stopIfDone();
      }
    }

    /// An agent without memory for further streams counts them as connections, and then refuses
    /// them. They would lock out the other processes of this machine.
    void failed(ClientError error) {
      synchronized (SharedConnections.this) {
        if (error.declaredKind().equals("too-many-connections")) {
          pauseProbes(PAUSE_AFTER_REFUSAL);
          List.copyOf(connections).forEach(Connection::retire);
        } else if (state == State.OPEN && (error.isTransient() || error.isRefusal())) {
          state = State.UNKNOWN;
        }
      }
    }

    private void expireIfIdle() {
      if (state == State.OPEN && streams == 0 && Durations.rest(MAX_IDLE, usedNanos).isNegative()) {
        state = State.UNKNOWN;
      }
    }

    private void probe(Supplier<Outgoing> probe) {
      mayConnect.set(true);
      state = State.PROBING;
      Thread.ofVirtual().name("consul-client-probe").start(() -> sendProbe(probe));
    }

    private void sendProbe(Supplier<Outgoing> probe) {
      HttpResponse<?> answer = null;
      boolean timedOut = false;
      CompletableFuture<HttpResponse<Void>> response = new CompletableFuture<>();
      try {
        HttpRequest request = jdk.request(HttpClient.Version.HTTP_2, probe.get());
        response = client.sendAsync(request, BodyHandlers.discarding());
        answer = response.get(PROBE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      } catch (IOException | ExecutionException | InterruptedException | TimeoutException e) {
        timedOut = e instanceof TimeoutException; // a request on a socket then reports the cause
        response.cancel(true);
      } finally {
        probed(answer, timedOut);
      }
    }

    /// @param answer null after a failure
    private void probed(@Nullable HttpResponse<?> answer, boolean timedOut) {
      synchronized (SharedConnections.this) {
        mayConnect.set(false);
        SharedConnections.this.notifyAll();
        if (state == State.RETIRED) {
          return;
        }
        if (answer == null && timedOut && wasOpen) {
          retire();
        } else if (answer == null || answer.statusCode() == 429) {
          state = State.UNKNOWN;
          pauseProbes(PAUSE_AFTER_FAILURE);
        } else if (answer.version() != HttpClient.Version.HTTP_2) {
          retire();
          pauseProbes(PAUSE_AFTER_REFUSAL);
        } else {
          state = State.OPEN;
          wasOpen = true;
          usedNanos = System.nanoTime();
          deniesByDefault =
              answer.headers().allValues("X-Consul-Default-ACL-Policy").contains("deny");
        }
      }
    }

    private void retire() {
      state = State.RETIRED;
      connections.remove(this);
      stopIfDone();
    }

    private void stopIfDone() {
      if (state == State.RETIRED && streams == 0) {
        client.shutdownNow();
      }
    }
  }
}
