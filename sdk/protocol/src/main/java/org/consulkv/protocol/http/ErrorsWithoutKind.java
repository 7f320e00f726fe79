package org.consulkv.protocol.http;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Guesses the cause of an error response that lacks the header `X-Consul-Error-Kind`: one of
/// Consul or of a proxy. No other class of a client knows such texts.
final class ErrorsWithoutKind {
  /// In the result of a transaction. A key in another reason cannot match: its quotes are escaped.
  private static final Pattern DENIED_OPERATION = Pattern.compile("\"What\": ?\"Permission denied");

  private ErrorsWithoutKind() {}

  /// A proxy that verifies clients only says so in its body.
  static NetworkFault fault(String text) {
    return text.matches("(?is).*(tls|x509|certificate|handshake).*")
        ? NetworkFault.TLS
        : NetworkFault.OTHER;
  }

  static boolean isConnectionLimit(int status, String text) {
    return status == 429 && says(text, "concurrent connections");
  }

  static boolean isDenial(String text) {
    return says(text, "Permission denied");
  }

  static FailureKind kind(int status, String text) {
    if (status == 403) {
      return denial(text);
    } else if (status == 409 && DENIED_OPERATION.matcher(text).find()) {
      return FailureKind.FORBIDDEN;
    } else if (says(text, "ACL support disabled")) {
      return FailureKind.ACL_DISABLED;
    } else if (says(text, "Connect must be enabled")) {
      return FailureKind.DISABLED;
    } else if (says(text, "invalid config entry kind")) {
      return FailureKind.EXCLUDED;
    } else if (says(text, "HTTP request to an HTTPS server")) {
      return FailureKind.TLS_REQUIRED;
    } else if (says(text, "unknown field \"")) {
      return FailureKind.UNKNOWN_FIELD;
    } else if (status == 500 && says(text, "Session TTL '")) {
      return FailureKind.BAD_REQUEST;
    } else if (says(text, "No cluster leader")) {
      return FailureKind.NO_LEADER;
    } else if (says(text, "No known Consul servers", "No path to datacenter")) {
      return FailureKind.NO_SERVER;
    } else if ((status == 404 || status == 500) && says(text, "Unknown", "associated TTL")) {
      return FailureKind.NOT_FOUND; // old releases of Consul use status 500
    } else if (status != 500) {
      return FailureKind.ofStatus(status);
    }
    return says(text, "rpc error", "timed out", "leader", "may have been")
        ? FailureKind.UNKNOWN_OUTCOME
        : FailureKind.REFUSED;
  }

  private static FailureKind denial(String text) {
    if (says(text, "bootstrap no longer allowed")) {
      return FailureKind.CONFLICT;
    } else if (text.endsWith("ACL not found")) {
      return FailureKind.UNKNOWN_TOKEN;
    }
    return text.isEmpty() || isDenial(text) ? FailureKind.FORBIDDEN : FailureKind.BLOCKED;
  }

  private static boolean says(String text, String... phrases) {
    return Stream.of(phrases).anyMatch(text::contains);
  }
}
