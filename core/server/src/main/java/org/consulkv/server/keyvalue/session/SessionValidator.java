package org.consulkv.server.keyvalue.session;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.time.Duration;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.LockSessionNames;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOwner;
import org.jspecify.annotations.Nullable;

/// Validates new sessions, with Consul's error messages.
final class SessionValidator {
  private static final Duration MAX_TTL = Duration.ofHours(24);

  private SessionValidator() {}

  /// @throws ApiException if the request is invalid
  static Session check(
      NewSession request, SessionId id, @Nullable SessionOwner owner, Duration minTtl) {
    if (request.node().isEmpty()) {
      throw refused("Must provide Node");
    }
    checkTtl(request.ttl(), minTtl);
    return new Session(
        id,
        LockSessionNames.withoutArguments(request.name()),
        request.node(),
        request.lockDelay(),
        behavior(request.behavior()),
        request.ttl(),
        request.checks(),
        request.nodeChecks(),
        request.serviceChecks(),
        owner,
        0,
        0);
  }

  /// The TTL of a stored session; zero if it does not expire.
  static Duration ttl(Session session) {
    return session.ttl().isEmpty() ? Duration.ZERO : GoDuration.parse(session.ttl());
  }

  /// Whether the request has a TTL other than zero, or a malformed one that [#check] refuses.
  static boolean hasTtl(NewSession request) {
    try {
      return !request.ttl().isEmpty() && !GoDuration.parse(request.ttl()).isZero();
    } catch (IllegalArgumentException malformed) {
      return true;
    }
  }

  private static void checkTtl(String text, Duration minTtl) {
    if (text.isEmpty()) {
      return;
    }
    Duration ttl;
    try {
      ttl = GoDuration.parse(text);
    } catch (IllegalArgumentException malformed) {
      throw invalidTtl("Session TTL '" + text + "' invalid: " + malformed.getMessage());
    }
    boolean inBounds = ttl.compareTo(minTtl) >= 0 && ttl.compareTo(MAX_TTL) <= 0;
    if (!ttl.isZero() && !inBounds) {
      throw invalidTtl(
          "Invalid Session TTL '"
              + ttl.toNanos()
              + "', must be between ["
              + GoDuration.format(minTtl)
              + "="
              + GoDuration.format(MAX_TTL)
              + "]");
    }
  }

  private static Session.Behavior behavior(String word) {
    return switch (word) {
      case "", "release" -> Session.Behavior.RELEASE;
      case "delete" -> Session.Behavior.DELETE;
      default -> throw refused("Invalid Behavior setting '" + word + "'");
    };
  }

  /// Clients repeat other refusals of a session, because its node or checks may be about to appear.
  private static ApiException invalidTtl(String message) {
    return new ApiException(ErrorKind.REFUSED, ErrorKind.BAD_REQUEST, message);
  }
}
