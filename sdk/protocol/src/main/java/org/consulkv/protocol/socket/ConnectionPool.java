package org.consulkv.protocol.socket;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.NetworkFault;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.TimedOut;
import org.jspecify.annotations.Nullable;

/// Sends requests to one agent on kept connections. It opens one only if none is idle, so there are
/// never more than the most requests that were in progress together.
///
/// A peer may close an idle connection at any time, and a request that meets that close has an
/// unknown outcome. Three rules keep that from failing calls, without ever repeating a write:
///
/// - A connection is [verified][Connection#verifyIdle] before each use. That finds each close that
///   has arrived.
/// - A close can still be on its way. So a request that must not be repeated uses a connection only
///   within [#IDLE_FOR_WRITES], before the usual servers and proxies close it, and within half of
///   the time that the peer has announced.
/// - A repeatable request is sent once more, on a new connection.
///
/// Threading: thread-safe; this object's lock guards its fields.
public final class ConnectionPool extends Dialer {
  /// Apache and Node.js close an idle connection after 5 s.
  static final Duration IDLE_FOR_WRITES = Duration.ofSeconds(4);

  /// Longer than the interval of heartbeats, which thus need no handshakes.
  private static final Duration MAX_IDLE = Duration.ofSeconds(25);

  /// A later close is a failure of the request, and not the end of an idle connection.
  private static final long CROSSING_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Route route;
  private final Supplier<TlsLayer> tls;
  private final @Nullable Duration connectTimeout;
  private final ClientClock clock;
  private final NameLookup lookup = new NameLookup();

  /// The most recent first, so that those which are not needed expire.
  private final Deque<Idle> idle = new ArrayDeque<>();

  private boolean isClosed;

  private record Idle(Connection connection, @Nullable TlsLayer tls, long writableUntilNanos) {}

  /// @param tls the current settings; connections that were made with others are not used again
  /// @param connectTimeout null if connecting may take all the time of a request
  public ConnectionPool(
      Route route, Supplier<TlsLayer> tls, @Nullable Duration connectTimeout, ClientClock clock) {
    this.route = route;
    this.tls = tls;
    this.connectTimeout = connectTimeout;
    this.clock = clock;
  }

  /// Sends a request on the caller's thread.
  ///
  /// @throws NotConnected if it was not sent
  public Response send(Outgoing call) throws IOException {
    TlsLayer layer = route.needsTls() ? tls.get() : null;
    Connection kept = take(layer, call.request().isRepeatable());
    if (kept != null) {
      try {
        return sendOn(kept, layer, call);
      } catch (IOException e) {
        if (!call.request().isRepeatable()
            || !NetworkFault.isClosed(e)
            || System.nanoTime() - call.startNanos() > CROSSING_NANOS
            || call.cancellation().isCancelled()) {
          throw e;
        }
      }
    }
    return sendOn(connect(layer, call), layer, call);
  }

  private Connection connect(@Nullable TlsLayer layer, Outgoing call) throws IOException {
    Duration limit = call.rest();
    try {
      return open(
          route,
          layer,
          connectTimeout == null || limit.compareTo(connectTimeout) < 0 ? limit : connectTimeout,
          call.cancellation());
    } catch (SSLException e) {
      throw e;
    } catch (IOException e) {
      boolean isLate = e instanceof TimedOut || e instanceof SocketTimeoutException;
      throw isLate && connectTimeout == null && call.rest().compareTo(limit.dividedBy(2)) < 0
          ? new TimedOut(call.limit(), e)
          : new NotConnected(e);
    }
  }

  private Response sendOn(Connection connection, @Nullable TlsLayer layer, Outgoing call)
      throws IOException {
    call.cancellation().onCancel(connection);
    connection.startRequest(call.limit(), call.startNanos());
    ResponseReader head = connection.send(call.request(), call.location(), call.headers());
    if (call.isStream() && head.status() == 200) {
      connection.endRequest();
      return head.streaming();
    }
    Response response;
    try {
      response = head.whole();
    } catch (IOException e) {
      connection.abort();
      throw e;
    }
    call.cancellation().onCancel(null);
    if (head.allowsAnother()) {
      Duration announced = head.announcedIdleTime(MAX_IDLE).dividedBy(2);
      long nanos = Math.min(IDLE_FOR_WRITES.toNanos(), announced.toNanos());
      offer(new Idle(connection, layer, clock.nanos() + nanos));
    } else {
      connection.close();
    }
    return response;
  }

  private @Nullable Connection take(@Nullable TlsLayer layer, boolean isRepeatable) {
    for (Idle next = poll(); next != null; next = poll()) {
      Connection connection = next.connection();
      if (Objects.equals(next.tls(), layer)
          && (isRepeatable || next.writableUntilNanos() - clock.nanos() > 0)
          && connection.endRequest()
          && connection.verifyIdle()) {
        return connection;
      }
      connection.abort();
    }
    return null;
  }

  private synchronized @Nullable Idle poll() {
    return idle.pollFirst();
  }

  private void offer(Idle finished) {
    finished.connection().startRequest(MAX_IDLE, System.nanoTime());
    synchronized (this) {
      if (!isClosed) {
        idle.addFirst(finished);
        return;
      }
    }
    finished.connection().abort();
  }

  /// Closes the idle connections, and keeps no further one.
  public synchronized void close() {
    isClosed = true;
    idle.forEach(kept -> kept.connection().abort());
    idle.clear();
  }

  @Override
  Socket newSocket() throws IOException {
    return SocketChannel.open().socket();
  }

  @Override
  List<InetAddress> resolve(String host, long limitMillis) throws IOException {
    return lookup.resolve(host, limitMillis);
  }
}
