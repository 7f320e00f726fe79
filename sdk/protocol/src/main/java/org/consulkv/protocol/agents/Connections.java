package org.consulkv.protocol.agents;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.socket.Cancellation;
import org.consulkv.protocol.socket.ConnectionPool;
import org.consulkv.protocol.socket.Outgoing;
import org.consulkv.protocol.socket.Route;
import org.jspecify.annotations.Nullable;

/// Keeps the connections of a client to one agent below 100. The agent accepts 200 from all
/// processes of a machine.
///
/// Every request needs a [Lease]. The pool opens a connection only if none is idle, so the limit
/// for leases also limits it.
///
/// - **Short requests** use HTTP/1.1, where a timeout closes a connection that may be dead. Each
///   [Lane] has connections of its own, so it waits for no other lane. It also uses common ones
///   while those are free.
/// - **Blocking queries and streams** use [SharedConnections] if possible, and otherwise a common
///   connection. The first [#DIRECT] have sockets of their own. Blocking queries queue for those. A
///   watch without one reads once in each [#TURN] with a short request, which bounds its delay
///   however long the others keep theirs.
/// - **Presence** takes a common connection, if necessary from a watch.
///
/// The sum is 60 common connections, 2 direct ones, 28 of the lanes, and 10 shared ones.
///
/// Threading: thread-safe.
final class Connections {
  /// The time between the reads of a watch that has no connection.
  static final Duration TURN = Duration.ofSeconds(1);

  private static final int COMMON = 60;

  /// So few long requests gain nothing from sharing, and a socket has their answer sooner.
  private static final int DIRECT = 2;

  /// Each turn of a stream closes a connection, whose port stays in use for a minute.
  private static final Duration BETWEEN_STREAM_TURNS = Duration.ofMillis(4);

  /// The kinds of short requests.
  enum Lane {
    /// The background reads of watches.
    WATCH(8),
    /// The calls of the application.
    CALL(10),
    /// Renewals, releases, and the reads of lock holders.
    VITAL(6),
    /// The requests of registrations, which a client agent answers even while the others hang for
    /// lack of a leader.
    HEARTBEAT(4);

    private final int connections;

    Lane(int connections) {
      this.connections = connections;
    }
  }

  private final String address;
  private final AgentSettings settings;
  private final ClosingClock clock;
  private final ConnectionPool pool;
  private final JdkExchange jdk;
  private final SharedConnections shared;
  private final Set<Lease> open = ConcurrentHashMap.newKeySet();
  private final Semaphore common = new Semaphore(COMMON, true);
  private final Semaphore direct = new Semaphore(DIRECT);
  private final Map<Lane, Semaphore> lanes = new EnumMap<>(Lane.class);

  /// The leases of common connections that presence may take, the oldest first.
  private final Queue<Lease> revocable = new ConcurrentLinkedQueue<>();

  private final AtomicLong lastStreamTurnNanos = new AtomicLong(System.nanoTime());

  Connections(String address, Route route, AgentSettings settings, ClosingClock clock) {
    this.address = address;
    this.settings = settings;
    this.clock = clock;
    pool = new ConnectionPool(route, settings.tls(), settings.connectTimeout(), clock);
    jdk = new JdkExchange(route.target());
    shared = new SharedConnections(route, settings, jdk);
    for (Lane lane : Lane.values()) {
      lanes.put(lane, new Semaphore(lane.connections, true));
    }
  }

  /// Returns a lease for a short request.
  ///
  /// @throws ClientError with the fault `UNREACHABLE` if none is free within the time
  Lease borrow(Lane lane, Duration limit) {
    Semaphore own = Objects.requireNonNull(lanes.get(lane));
    clock.requireOpen();
    return acquire(own, Duration.ZERO)
        .or(() -> acquire(common, Duration.ZERO))
        .or(() -> acquire(own, limit))
        .orElseThrow(() ->
            ClientError.ofNetwork(
                "timed out waiting for a free connection to " + address,
                NetworkFault.UNREACHABLE,
                null));
  }

  /// Returns a lease for a blocking query or a stream; empty if there is none within the time.
  ///
  /// @param probe see [SharedConnections#open]
  /// @param queues false to wait only while a shared connection is being opened
  Optional<Lease> hold(Supplier<Outgoing> probe, Duration limit, boolean queues) {
    if (direct.tryAcquire()) {
      return Optional.of(new Lease(direct, null));
    }
    long startNanos = System.nanoTime();
    Optional<Lease> stream = share(probe, limit);
    if (stream.isPresent() || shared.isProbing()) {
      return stream;
    }
    Optional<Lease> lease =
        acquire(common, queues ? Durations.rest(limit, startNanos) : Duration.ZERO);
    if (lease.isEmpty()) {
      warn("further watches of this client share connections in rotation, and read once a second");
    }
    return lease;
  }

  /// Returns a lease for a presence request; empty if other presence requests have them all.
  ///
  /// @param probe see [SharedConnections#open]
  Optional<Lease> holdForPresence(Supplier<Outgoing> probe) {
    clock.requireOpen();
    if (common.tryAcquire() || revokeOldest()) {
      return Optional.of(new Lease(common, null));
    }
    Optional<Lease> stream = share(probe, TURN);
    if (stream.isEmpty()) {
      warn("further instances of this client have no presence, and fail only by their TTL");
    }
    return stream;
  }

  /// Returns true if the caller now has the permit of a watch.
  private boolean revokeOldest() {
    for (Lease lease = revocable.poll(); lease != null; lease = revocable.poll()) {
      if (lease.ended.compareAndSet(false, true)) {
        lease.revoked = true;
        lease.cancellation.cancel();
        return true;
      }
    }
    return false;
  }

  private Optional<Lease> share(Supplier<Outgoing> probe, Duration limit) {
    return shared.open(probe, limit).map(connection -> new Lease(null, connection));
  }

  private Optional<Lease> acquire(Semaphore permits, Duration limit) {
    try {
      return permits.tryAcquire(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS)
          ? Optional.of(new Lease(permits, null))
          : Optional.empty();
    } catch (InterruptedException e) {
      throw ClientError.interrupted("the wait for a connection to " + address, e);
    }
  }

  private void warn(String consequence) {
    String message = "all " + COMMON + " connections for long requests are in use: " + consequence;
    settings.onWarning().accept(message + "; use HTTPS, where they share HTTP/2 connections");
  }

  /// Ends all requests. The clock must be closed before, so that no further one starts.
  void close() {
    open.forEach(lease -> lease.cancellation.cancel());
    pool.close();
    shared.close();
  }

  /// The right to have one request open. Close it after the request has ended.
  final class Lease implements AutoCloseable {
    final Cancellation cancellation = new Cancellation();
    private final @Nullable Semaphore permits;
    private final SharedConnections.@Nullable Connection connection;
    private final AtomicBoolean ended = new AtomicBoolean();
    private volatile boolean isRevocable;
    private volatile boolean revoked;

    /// Exactly one argument is null.
    private Lease(@Nullable Semaphore permits, SharedConnections.@Nullable Connection connection) {
      this.permits = permits;
      this.connection = connection;
      open.add(this);
    }

    Response send(Outgoing call) throws IOException {
      HttpClient own = settings.ownHttp();
      if (connection != null) {
        return jdk.send(connection.client, HttpClient.Version.HTTP_2, call);
      }
      return own == null ? pool.send(call) : jdk.send(own, HttpClient.Version.HTTP_1_1, call);
    }

    /// Returns the source of a stream on this lease, whose closing ends both.
    Response.Source reading(Response.Source stream) {
      return new Response.Source() {
        @Override
        public void setReadTimeout(Duration timeout) throws IOException {
          stream.setReadTimeout(timeout);
        }

        @Override
        public void close() {
          cancellation.cancel();
          Lease.this.close();
        }
      };
    }

    /// Lets presence take the connection of a watch.
    void allowRevocation() {
      if (isCommon()) {
        isRevocable = true;
        revocable.add(this);
      }
    }

    /// Schedules the next turn of a stream, and returns the time until then.
    Duration scheduleStreamTurn() {
      long nowNanos = System.nanoTime();
      long turnNanos =
          lastStreamTurnNanos.updateAndGet(last ->
              nowNanos
                  + Math.max(TURN.toNanos(), last - nowNanos + BETWEEN_STREAM_TURNS.toNanos()));
      return Duration.ofNanos(turnNanos - nowNanos);
    }

    boolean isRevoked() {
      return revoked;
    }

    boolean isCommon() {
      return common.equals(permits);
    }

    /// Records that the request has failed.
    void failed(ClientError error) {
      if (connection != null) {
        connection.failed(error);
      }
    }

    @Override
    public void close() {
      open.remove(this);
      if (isRevocable) {
        revocable.remove(this);
      }
      if (ended.compareAndSet(false, true)) {
        Optional.ofNullable(permits).ifPresent(Semaphore::release);
        Optional.ofNullable(connection).ifPresent(SharedConnections.Connection::release);
      }
    }
  }
}
