package org.consulkv.server.keyvalue.session;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.time.Duration;
import java.util.Objects;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.LockSessionNames;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateVersion;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOwner;
import org.jspecify.annotations.Nullable;

/// Validates new sessions, with Consul's error messages.
final class SessionValidator {
  private static final Duration MAX_TTL = Duration.ofHours(24);
  private static final Duration MIN_TTL = Duration.ofSeconds(10);
  private static final Duration MIN_SELF_FENCING_TTL = Duration.ofSeconds(2);
  private static final Duration MAX_STOP_TIME = Duration.ofMinutes(1);

  private SessionValidator() {}

  /// @param minTtl zero unless the operator has set one
  /// @param version that of the state, below which a session may only be an ordinary one
  /// @throws ApiException if the request is invalid
  static Session check(
      NewSession request,
      SessionId id,
      @Nullable SessionOwner owner,
      Duration minTtl,
      int version) {
    if (request.node().isEmpty()) {
      throw refused("Must provide Node");
    }
    Duration stopTime = version >= StateVersion.FAIR_LOCKS ? request.stopTime() : null;
    Duration usualMin = stopTime == null ? MIN_TTL : MIN_SELF_FENCING_TTL;
    checkTtl(request.ttl(), minTtl.isZero() ? usualMin : minTtl);
    if (stopTime != null
        && (!hasTtl(request) || stopTime.isNegative() || stopTime.compareTo(MAX_STOP_TIME) > 0)) {
      throw invalidTtl("Invalid StopTime: give a time from 0s to 60s, together with a TTL");
    }
    return new Session(
        id,
        LockSessionNames.withoutArguments(request.name()),
        request.node(),
        Objects.requireNonNullElse(
            request.lockDelay(), stopTime == null ? NewSession.DEFAULT_LOCK_DELAY : Duration.ZERO),
        behavior(request.behavior()),
        request.ttl(),
        request.checks(),
        request.nodeChecks(),
        request.serviceChecks(),
        owner,
        0,
        0,
        stopTime);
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
