package org.consulkv.state.kv;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// A key with its value and lock.
///
/// It holds the arrays of its key and value without wrappers, because a store has millions of
/// entries and the garbage collector visits every object. Use [#key] and [#value].
///
/// @param flags an unsigned 64-bit number that only the client interprets
/// @param lockIndex how often the lock was acquired since the last plain write
/// @param holder the session that holds the lock; null if none does
/// @param createIndex the index at which the key was created
/// @param modifyIndex the index at which the entry last changed
@SuppressWarnings("ArrayRecordComponent") // the arrays never change, and are compared by content
public record KvEntry(
    byte[] keyBytes,
    byte[] valueBytes,
    long flags,
    long lockIndex,
    @Nullable SessionId holder,
    long createIndex,
    long modifyIndex) {

  public KvEntry(
      Key key,
      Bytes value,
      long flags,
      long lockIndex,
      @Nullable SessionId holder,
      long createIndex,
      long modifyIndex) {
    this(
        key.encoded().shared(), value.shared(), flags, lockIndex, holder, createIndex, modifyIndex);
  }

  public Key key() {
    return new Key(Bytes.owning(keyBytes));
  }

  public Bytes value() {
    return Bytes.owning(valueBytes);
  }

  public Optional<SessionId> session() {
    return Optional.ofNullable(holder);
  }

  public boolean hasContent(Bytes otherValue, long otherFlags) {
    return flags == otherFlags && Arrays.equals(valueBytes, otherValue.shared());
  }

  /// The entry without its value, as transactions report what they wrote.
  public KvEntry withoutValue() {
    return valueBytes.length == 0
        ? this
        : new KvEntry(key(), Bytes.EMPTY, flags, lockIndex, holder, createIndex, modifyIndex);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KvEntry that
        && modifyIndex == that.modifyIndex
        && createIndex == that.createIndex
        && lockIndex == that.lockIndex
        && flags == that.flags
        && Objects.equals(holder, that.holder)
        && Arrays.equals(keyBytes, that.keyBytes)
        && Arrays.equals(valueBytes, that.valueBytes);
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(keyBytes) + Long.hashCode(modifyIndex);
  }

  @Override
  public String toString() {
    return "KvEntry"
        + Arrays.asList(key(), value(), flags, lockIndex, holder, createIndex, modifyIndex);
  }
}
