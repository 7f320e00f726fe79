package org.consulkv.state.kv;

import java.time.Duration;

/// The attributes of a key in addition to Consul's fields.
///
/// @param ttl zero if the key does not expire
/// @param expiresIn the remaining time as of the last logged time
/// @param fence the fencing number of its lock; 0 if it has none
public record KvDetails(Duration ttl, Duration expiresIn, long fence) {
  public static final KvDetails NONE = new KvDetails(Duration.ZERO, Duration.ZERO, 0);
}
