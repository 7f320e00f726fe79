package org.consulkv.checks.probe.network;

import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.PortUnreachableException;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLException;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.net.AddressFormat;
import org.consulkv.net.Ascii;
import org.consulkv.net.CertificateRefusal;
import org.jspecify.annotations.Nullable;

/// Describes network errors in Go's words, which users know from the output of Consul's checks.
public final class GoErrorMessages {
  private GoErrorMessages() {}

  /// `dial tcp 127.0.0.1:1: connect: connection refused`
  static String dial(InetSocketAddress address, Throwable cause) {
    return "dial tcp " + target(address) + ": connect: " + reason(cause);
  }

  /// `dial tcp: lookup nosuch: no such host`
  static String lookup(String host) {
    return "dial tcp: lookup " + host + ": no such host";
  }

  /// Describes an error on a connection, or while connecting.
  public static String text(Throwable cause) {
    return switch (cause) {
      case ProbeException e -> String.valueOf(e.getMessage());
      case ClosedChannelException _ -> "EOF";
      case SSLException e -> tls(e);
      default -> cause.getCause() instanceof SSLException e ? tls(e) : reason(cause);
    };
  }

  static String reason(Throwable cause) {
    String message = message(cause);
    if (cause instanceof PortUnreachableException || message.contains("refused")) {
      return "connection refused";
    } else if (cause instanceof NoRouteToHostException || message.contains("No route")) {
      return "no route to host";
    } else if (message.contains("unreachable")) {
      return "network is unreachable";
    } else if (message.contains("reset")) {
      return "connection reset by peer";
    } else if (cause instanceof ConnectException && message.contains("timed out")) {
      return "i/o timeout";
    }
    return message;
  }

  @SuppressWarnings("ReferenceEquality") // an exception may name itself as its cause
  private static String tls(SSLException e) {
    Throwable root = e;
    for (Throwable next = e.getCause(); next != null && next != root; next = root.getCause()) {
      root = next;
    }
    String message = message(root);
    if (root instanceof CertificateRefusal) {
      return message;
    } else if (Ascii.lower(message).contains("not an ssl/tls record")) {
      return "tls: first record does not look like a TLS handshake";
    }
    return "tls: " + message;
  }

  private static String target(InetSocketAddress address) {
    return AddressFormat.hostPort(address);
  }

  private static String message(Throwable cause) {
    @Nullable String message = cause.getMessage();
    return message == null ? cause.getClass().getSimpleName() : message;
  }
}
