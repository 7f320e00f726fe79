package org.consulkv.protocol.socket;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLException;
import org.consulkv.net.CertificateRefusal;
import org.consulkv.net.ProxyException;
import org.consulkv.protocol.http.NetworkFault;
import org.jspecify.annotations.Nullable;

/// A network error, with a text in the wording of Go's `net` package, which scripts may compare.
public record NetError(NetworkFault fault, String text) {
  private static final String DENIED = "permission denied";

  public static NetError of(IOException error, AgentAddress target) {
    String message = String.valueOf(error.getMessage());
    if (error instanceof ProxyException) {
      return new NetError(NetworkFault.PROXY, message);
    }
    if (error instanceof UnknownHostException) {
      return new NetError(
          NetworkFault.UNREACHABLE, "dial tcp: lookup " + target.host() + ": no such host");
    }
    if (error instanceof EOFException) {
      return new NetError(NetworkFault.CLOSED, "EOF");
    }
    String peer = (target.unix() ? "unix " : "tcp ") + target.peer();
    if (error instanceof SocketTimeoutException) {
      return new NetError(NetworkFault.UNREACHABLE, "dial " + peer + ": i/o timeout");
    }
    String reason = reason(message);
    if (!reason.isEmpty()) {
      return new NetError(
          reason.equals(DENIED) ? NetworkFault.PERMISSION_DENIED : NetworkFault.UNREACHABLE,
          "dial " + peer + ": connect: " + reason);
    }
    if (NetworkFault.isClosed(error)) {
      return new NetError(NetworkFault.CLOSED, "read " + peer + ": connection reset by peer");
    }
    return new NetError(
        error instanceof SSLException tls ? tlsFault(tls) : NetworkFault.OTHER, message);
  }

  /// Wraps a failure to load the files for TLS, or of a handshake.
  public static IOException ofTls(@Nullable String reason, Exception cause) {
    return new SSLException("tls: " + reason, cause);
  }

  private static NetworkFault tlsFault(SSLException error) {
    if (!(error.getCause() instanceof SSLException handshake
        && handshake.getCause() instanceof CertificateException cause)) {
      return NetworkFault.TLS;
    }
    if (!(cause instanceof CertificateRefusal refusal)) {
      return NetworkFault.CERTIFICATE_UNTRUSTED;
    }
    return switch (refusal.reason()) {
      case EXPIRED -> NetworkFault.CERTIFICATE_EXPIRED;
      case WRONG_NAME -> NetworkFault.CERTIFICATE_NAME;
      case UNTRUSTED -> NetworkFault.CERTIFICATE_UNTRUSTED;
    };
  }

  private static String reason(String message) {
    if (message.contains("Connection refused")) {
      return "connection refused";
    }
    if (message.contains("No such file")) {
      return "no such file or directory";
    }
    if (message.contains("Permission denied")) {
      return DENIED;
    }
    if (message.contains("No route to host")) {
      return "no route to host";
    }
    return message.contains("Network is unreachable") ? "network is unreachable" : "";
  }
}
