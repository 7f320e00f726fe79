package org.consulkv.protocol.http;

import java.util.Locale;
import java.util.stream.Stream;

/// Why a request has failed, as far as commands distinguish the causes. An agent names the kind in
/// the header `X-Consul-Error-Kind`, whose values are those of `docs/reference/errors.md`.
///
/// Consul lacks the header. Only [ErrorsWithoutKind] knows the texts of its errors.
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
  BEFORE_ACCESS,
  BLOCKED,
  ACL_DISABLED,
  DISABLED,
  TLS_REQUIRED,
  LOCKED,
  NO_UNDO,
  MISDIRECTED,
  /// Consul does not know a field of the body.
  UNKNOWN_FIELD,
  /// The connection has failed, or timed out.
  NO_RESPONSE,
  /// Any other cause, also one within the command.
  OTHER;

  public static final String HEADER = "X-Consul-Error-Kind";

  /// @param header the value of [#HEADER]
  public static FailureKind of(int status, String header) {
    String name = header.toUpperCase(Locale.ROOT).replace('-', '_');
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

  static FailureKind ofStatus(int status) {
    return switch (status) {
      case 400 -> BAD_REQUEST;
      case 403 -> FORBIDDEN;
      case 409 -> CONFLICT;
      case 429 -> TOO_MANY_REQUESTS;
      case 500 -> INTERNAL;
      default -> status > 501 ? OVERLOADED : OTHER;
    };
  }
}
