package org.consulkv.cli.client;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.socket.Connection;
import org.consulkv.protocol.socket.TlsLayer;
import org.jspecify.annotations.Nullable;

/// Lets the requests of a command share a connection to the agent and a TLS context, because a
/// handshake takes many times as long as a request.
///
/// Both serve new requests only for two seconds after they were made. So a command that runs for
/// long follows renewed certificates, changed addresses and the choices of a load balancer, and
/// never sends into a connection whose peer has vanished long ago.
///
/// No timer closes the idle connection; the first request after its lifetime does. Agents limit the
/// connections of each address, so a command keeps new ones only in its first two seconds, or for a
/// [series of writes][Request#inSeries].
///
/// Threading: thread-safe; this object's lock guards its fields.
final class ConnectionReuse {
  static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final ClientClock clock;
  private boolean isOn;
  private long startNanos;
  private @Nullable Established idle;
  private @Nullable TlsLayer tls;
  private long tlsMadeNanos;

  /// A connection, and the time at which its handshakes were complete.
  record Established(Connection connection, long sinceNanos) {}

  ConnectionReuse(ClientClock clock) {
    this.clock = clock;
  }

  synchronized void start() {
    isOn = true;
    startNanos = clock.nanos();
  }

  /// Whether the connection of this request should stay open for a later one.
  synchronized boolean keepsConnectionOf(Request request) {
    return request.isInSeries() ? isOn : isUsable(startNanos);
  }

  /// Closes the idle connection, and keeps no further one.
  synchronized void stop() {
    isOn = false;
    closeIdle();
  }

  synchronized TlsLayer tls(ClientConfig config) throws IOException {
    if (tls == null || !isUsable(tlsMadeNanos)) {
      tls = TlsContext.of(config);
      tlsMadeNanos = clock.nanos();
    }
    return tls;
  }

  /// Starts the lifetime of a connection that has just been opened.
  Established adopt(Connection connection) {
    return new Established(connection, clock.nanos());
  }

  /// Removes the idle connection for one request, or returns null if it needs a new one. The agent
  /// may have closed it meanwhile.
  ///
  /// @param timeout of that request; null for no limit
  synchronized @Nullable Established take(Request request, @Nullable Duration timeout) {
    Established taken = idle;
    if (taken == null || !isUsable(taken.sinceNanos())) {
      closeIdle();
      return null;
    }
    if (!request.isRepeatable() && !request.isInSeries()) {
      return null;
    }
    idle = null;
    taken.connection().startRequest(timeout, System.nanoTime());
    return taken;
  }

  /// Takes over a connection whose response has been read completely.
  synchronized void offer(Established finished) {
    if (finished.connection().endRequest() && isUsable(finished.sinceNanos())) {
      closeIdle();
      idle = finished;
    } else {
      finished.connection().close();
    }
  }

  private boolean isUsable(long madeNanos) {
    return isOn && clock.nanos() - madeNanos < LIFETIME_NANOS;
  }

  private void closeIdle() {
    if (idle != null) {
      idle.connection().close();
      idle = null;
    }
  }
}
