package org.consulkv.protocol.lock;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a contender takes part in a lock.
///
/// @param name that of its session
/// @param lockDelay that of an ordinary session, unless the stop time is longer
/// @param isDelaySet whether a self-fencing session has it too, because the user has asked for it
/// @param stopTime the time that a holder needs to stop after its TTL; null for an ordinary session
/// @param node the session's node; empty for the agent's choice
/// @param nodeChecks null for the default, with which a failed node ends the session
/// @param value is written to the keys that it locks
/// @param isStrict as `consul lock`, which refuses a key that was left with other flags or another
///   limit
public record LockSettings(
    String name,
    Duration ttl,
    Duration lockDelay,
    boolean isDelaySet,
    @Nullable Duration stopTime,
    String node,
    @Nullable List<String> nodeChecks,
    String value,
    boolean isStrict) {
  /// The lock delay that servers give an ordinary session by default.
  public static final Duration DEFAULT_DELAY = Duration.ofSeconds(15);

  /// The same with an ordinary session.
  LockSettings ordinary() {
    Duration delay = stopTime != null && stopTime.compareTo(lockDelay) > 0 ? stopTime : lockDelay;
    return new LockSettings(name, ttl, delay, true, null, node, nodeChecks, value, isStrict);
  }

  /// Only what concerns the session.
  LockSettings ofSession() {
    return new LockSettings(
        name, ttl, lockDelay, isDelaySet, stopTime, node, nodeChecks, "", false);
  }
}
