package org.consulkv.state.kv;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;

/// A change to the key-value table. Session ids are kept as the client wrote them, because Consul's
/// error messages depend on that.
public sealed interface KvCommand extends Command {
  /// Writes the value of one key and removes its TTL.
  sealed interface ValueWrite extends KvCommand {
    Key key();
  }

  /// Writes a value. A lock keeps its holder.
  record Set(Key key, Bytes value, long flags) implements ValueWrite {}

  /// Writes a value if the entry's ModifyIndex is `expectedIndex`, or if that is 0 and the key does
  /// not exist.
  record CompareAndSet(Key key, Bytes value, long flags, long expectedIndex)
      implements ValueWrite {}

  /// Removes a key, whether it is locked or not.
  record Delete(Key key) implements KvCommand {}

  /// Removes a key if its ModifyIndex is `expectedIndex`. Succeeds if the key does not exist.
  record DeleteCas(Key key, long expectedIndex) implements KvCommand {}

  /// Removes all keys that start with the prefix; the empty prefix removes all keys.
  record DeleteTree(Key prefix) implements KvCommand {}

  /// Writes a value and acquires the lock for the session, unless another session holds it.
  record Lock(Key key, Bytes value, long flags, String session) implements ValueWrite {}

  /// Writes a value and releases the lock, if the session holds it.
  record Unlock(Key key, Bytes value, long flags, String session) implements ValueWrite {}

  /// Removes the tombstones up to and including this index.
  record ReapTombstones(long upToIndex) implements KvCommand {}
}
