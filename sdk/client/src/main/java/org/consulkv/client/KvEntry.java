package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A key with its value. It is immutable. No method blocks or throws.
public final class KvEntry {
  private final String key;
  private final byte[] value;
  private final long flags;
  private final String session;
  private final long createIndex;
  private final long modifyIndex;

  KvEntry(Json json) {
    key = json.get("Key").text();
    value = json.get("Value").bytes();
    flags = json.get("Flags").number();
    session = json.get("Session").text();
    createIndex = json.get("CreateIndex").number();
    modifyIndex = json.get("ModifyIndex").number();
  }

  /// Returns the fields that the constructor reads.
  Map<String, Object> json() {
    return Map.of(
        "Key", key,
        "Value", Base64.getEncoder().encodeToString(value),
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
