package org.consulkv.rpc;

import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.consulkv.net.AddressFormat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// Logs failed TLS handshakes with their reason. Anybody can cause them, so there is one warning a
/// minute for each host and reason, and at most [#MAX_WARNINGS] a minute; the rest is logged at
/// debug level.
///
/// Threading: guarded by its own lock.
public final class HandshakeFailures {
  public static final HandshakeFailures HTTPS = new HandshakeFailures("https", System::nanoTime);
  static final HandshakeFailures INCOMING = new HandshakeFailures("rpc-in", System::nanoTime);
  static final HandshakeFailures OUTGOING = new HandshakeFailures("rpc-out", System::nanoTime);

  static final int MAX_WARNINGS = 20;
  private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();
  private static final String FAILED = "TLS handshake failed";
  private static final int MAX_REASON_CHARS = 400;
  private static final Logger LOG = LoggerFactory.getLogger("agent.tls");

  private final String connection;
  private final LongSupplier nanoTime;
  private final Set<String> warned = new HashSet<>();
  private long windowStartNanos;

  HandshakeFailures(String connection, LongSupplier nanoTime) {
    this.connection = connection;
    this.nanoTime = nanoTime;
    windowStartNanos = nanoTime.getAsLong();
  }

  /// Logs the failure of a handshake.
  public void log(@Nullable SocketAddress peer, Throwable cause) {
    // Port checks of load balancers connect and close.
    boolean portCheck = cause instanceof ClosedChannelException && !connection.equals("rpc-out");
    log(FAILED, peer, reason(cause), !portCheck);
  }

  /// Logs that a handshake did not take place.
  public void log(@Nullable SocketAddress peer, String reason) {
    log(FAILED, peer, reason, true);
  }

  /// Logs that a connection was closed before its handshake.
  public void logRefusal(String message, @Nullable SocketAddress peer, String reason) {
    log(message, peer, reason, true);
  }

  /// Logs that a [CertificateGuard] closes a connection.
  void logDistrust(@Nullable SocketAddress peer, CertificateException cause) {
    log("closing TLS connection: the certificate is no longer trusted", peer, reason(cause), true);
  }

  private void log(String message, @Nullable SocketAddress peer, String reason, boolean notable) {
    Object address =
        peer instanceof InetSocketAddress inet
            ? AddressFormat.hostPort(inet.getHostString(), inet.getPort())
            : peer;
    LOG.atLevel(notable ? level(peer, reason) : Level.DEBUG)
        .addKeyValue("connection", connection)
        .addKeyValue("address", address)
        .addKeyValue("error", reason)
        .log(message);
  }

  /// Counts a message about a refused connection, and returns the level at which to log it.
  Level level(@Nullable SocketAddress peer, String reason) {
    String host = peer instanceof InetSocketAddress inet ? inet.getHostString() : "";
    return mayWarn(host, reason) ? Level.WARN : Level.DEBUG;
  }

  synchronized boolean mayWarn(String host, String reason) {
    long nowNanos = nanoTime.getAsLong();
    if (nowNanos - windowStartNanos >= WINDOW_NANOS) {
      windowStartNanos = nowNanos;
      warned.clear();
    }
    return warned.size() < MAX_WARNINGS && warned.add(host + " " + reason);
  }

  static String reason(Throwable failure) {
    String reason = "the peer closed the connection";
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < 8; depth++, cause = cause.getCause()) {
      if (cause instanceof NotSslRecordException) {
        return "the peer does not use TLS"; // the message has the request, with its token
      }
      String message = cause.getMessage();
      reason = message == null ? reason : message;
      if (cause instanceof CertificateException) {
        break;
      }
    }
    return reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
  }
}
