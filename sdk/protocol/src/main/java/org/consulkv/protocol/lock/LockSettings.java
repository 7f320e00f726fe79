package org.consulkv.protocol.lock;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a contender takes part in a lock.
///
/// @param name that of its session
/// @param node the session's node; empty for the agent's choice
/// @param nodeChecks null for the default, with which a failed node ends the session
/// @param value is written to the keys that it locks
/// @param isStrict as `consul lock`, which refuses a key that was left with other flags or another
///   limit, and gets no fencing number
public record LockSettings(
    String name,
    Duration ttl,
    Duration lockDelay,
    String node,
    @Nullable List<String> nodeChecks,
    String value,
    boolean isStrict) {}
