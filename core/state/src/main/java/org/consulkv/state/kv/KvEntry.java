package org.consulkv.state.kv;

import java.util.Optional;
import org.consulkv.ports.Bytes;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// A key with its value and lock.
///
/// @param flags an unsigned 64-bit number that only the client interprets
/// @param lockIndex how often the lock was acquired since the last plain write
/// @param holder the session that holds the lock; null if none does
/// @param createIndex the index at which the key was created
/// @param modifyIndex the index at which the entry last changed
public record KvEntry(
    Key key,
    Bytes value,
    long flags,
    long lockIndex,
    @Nullable SessionId holder,
    long createIndex,
    long modifyIndex) {

  public Optional<SessionId> session() {
    return Optional.ofNullable(holder);
  }

  public boolean hasContent(Bytes otherValue, long otherFlags) {
    return flags == otherFlags && value.equals(otherValue);
  }

  /// The entry without its value, as transactions report what they wrote.
  public KvEntry withoutValue() {
    return value.isEmpty()
        ? this
        : new KvEntry(key, Bytes.EMPTY, flags, lockIndex, holder, createIndex, modifyIndex);
  }
}
