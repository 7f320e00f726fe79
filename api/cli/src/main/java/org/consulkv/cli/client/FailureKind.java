package org.consulkv.cli.client;

import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;

/// Why a request has failed, as far as commands tell causes apart. An agent names the kind in the
/// header `X-Consul-Error-Kind`, whose values are those of `docs/reference/errors.md`.
///
/// Consul and release 2.1 lack the header. Only [#guess] knows the texts of their errors.
public enum FailureKind {
  BAD_REQUEST,
  FORBIDDEN,
  NOT_FOUND,
  CONFLICT,
  TOO_MANY_REQUESTS,
  OVERLOADED,
  UNREACHABLE,
  NO_SERVER,
  NO_LEADER,
  STORAGE,
  UNKNOWN_OUTCOME,
  REFUSED,
  INTERNAL,
  EXCLUDED,
  UNKNOWN_TOKEN,
  UNVERIFIED_TOKEN,
  BLOCKED,
  ACL_DISABLED,
  DISABLED,
  TLS_REQUIRED,
  /// An older agent does not know a field of the body.
  UNKNOWN_FIELD,
  /// The connection has failed, or timed out.
  NO_RESPONSE,
  /// Any other cause, also one within the command.
  OTHER;

  static final String HEADER = "X-Consul-Error-Kind";

  /// @param header the value of [#HEADER]; empty if it is missing
  static FailureKind of(int status, String header, String body) {
    if (header.isEmpty()) {
      return guess(status, body.strip());
    }
    String name = Ascii.upper(header).replace('-', '_');
    return Stream.of(values())
        .filter(kind -> kind.name().equals(name))
        .findAny()
        .orElseGet(() -> ofStatus(status));
  }

  /// Whether the agent or its cluster is down, busy or failing, so that the request is not to
  /// blame.
  public boolean isOutage() {
    return switch (this) {
      case NO_RESPONSE,
          TOO_MANY_REQUESTS,
          OVERLOADED,
          UNREACHABLE,
          NO_SERVER,
          NO_LEADER,
          STORAGE,
          UNKNOWN_OUTCOME,
          INTERNAL,
          UNVERIFIED_TOKEN ->
          true;
      default -> false;
    };
  }

  private static FailureKind ofStatus(int status) {
    return switch (status) {
      case 400 -> BAD_REQUEST;
      case 403 -> FORBIDDEN;
      case 409 -> CONFLICT;
      case 429 -> TOO_MANY_REQUESTS;
      case 500 -> INTERNAL;
      default -> status > 501 ? OVERLOADED : OTHER;
    };
  }

  private static FailureKind guess(int status, String text) {
    if (status == 403) {
      return guessDenial(text);
    } else if (says(text, "ACL support disabled")) {
      return ACL_DISABLED;
    } else if (says(text, "Connect must be enabled")) {
      return DISABLED;
    } else if (says(text, "invalid config entry kind")) {
      return EXCLUDED;
    } else if (says(text, "HTTP request to an HTTPS server")) {
      return TLS_REQUIRED;
    } else if (says(text, "unknown field \"")) {
      return UNKNOWN_FIELD;
    } else if (says(text, "No cluster leader")) {
      return NO_LEADER;
    } else if (says(text, "No known Consul servers", "No path to datacenter")) {
      return NO_SERVER;
    } else if ((status == 404 || status == 500) && says(text, "Unknown", "associated TTL")) {
      return NOT_FOUND; // old releases of Consul use status 500
    } else if (status != 500) {
      return ofStatus(status);
    }
    return says(text, "rpc error", "timed out", "leader", "may have been")
        ? UNKNOWN_OUTCOME
        : REFUSED;
  }

  private static FailureKind guessDenial(String text) {
    if (says(text, "bootstrap no longer allowed")) {
      return CONFLICT;
    } else if (text.endsWith("ACL not found")) {
      return UNKNOWN_TOKEN;
    } else if (says(text, "no server can check the token")) {
      return UNVERIFIED_TOKEN;
    }
    return text.isEmpty() || says(text, "Permission denied") ? FORBIDDEN : BLOCKED;
  }

  private static boolean says(String text, String... phrases) {
    return Stream.of(phrases).anyMatch(text::contains);
  }
}
