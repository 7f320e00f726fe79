package org.consulkv.state.kv;

import java.time.Duration;
import org.consulkv.state.Command;

/// Commands for expiring keys and fencing numbers. Each needs a [org.consulkv.state.Stamp] with a
/// clock reading.
public sealed interface ExtendedKvCommand extends Command {
  /// Writes a value with a TTL. The outcome of a successful lock is [KvOutcome.Acquired].
  ///
  /// @param ttl zero for none
  record Write(KvCommand.ValueWrite write, Duration ttl) implements ExtendedKvCommand {}

  /// Restarts the TTL of a key without changing its entry.
  ///
  /// @param ttl zero for the one that the key has
  record Renew(Key key, Duration ttl) implements ExtendedKvCommand {}

  /// Deletes keys that are due, the earliest first.
  record Expire(int limit) implements ExtendedKvCommand {}
}
