package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// A key with its value. It is immutable. No method blocks or throws.
public final class KvEntry {
  private final String key;
  private final byte[] value;
  private final long flags;
  private final String session;
  private final long createIndex;
  private final long modifyIndex;

  KvEntry(JsonObject json) {
    KvPair pair = KvPair.of(json);
    key = pair.key();
    value = pair.value();
    flags = pair.flags();
    session = pair.session();
    createIndex = pair.createIndex();
    modifyIndex = pair.modifyIndex();
  }

  /// Returns the fields that the constructor reads.
  Map<String, Object> json() {
    return Map.of(
        "Key", key,
        "Value", value,
        "Flags", flags,
        "Session", session,
        "CreateIndex", createIndex,
        "ModifyIndex", modifyIndex);
  }

  /// The whole key.
  public String key() {
    return key;
  }

  /// A copy of the value.
  public byte[] bytes() {
    return value.clone();
  }

  /// The value, decoded as UTF-8.
  public String text() {
    return new String(value, UTF_8);
  }

  /// An unsigned number that the writer chose.
  public long flags() {
    return flags;
  }

  /// The id of the session that has locked the key.
  public Optional<String> session() {
    return session.isEmpty() ? Optional.empty() : Optional.of(session);
  }

  /// The index of the write that created the key.
  public long createIndex() {
    return createIndex;
  }

  /// The index of the last change, for compare-and-set.
  public long modifyIndex() {
    return modifyIndex;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KvEntry that
        && key.equals(that.key)
        && Arrays.equals(value, that.value)
        && flags == that.flags
        && session.equals(that.session)
        && createIndex == that.createIndex
        && modifyIndex == that.modifyIndex;
  }

  @Override
  public int hashCode() {
    return Objects.hash(key, modifyIndex);
  }

  /// Omits the value, which may be a secret.
  @Override
  public String toString() {
    return key + "@" + modifyIndex;
  }
}
