package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.json.JsonObject;

/// One operation of a transaction. It is immutable.
///
/// No method blocks or contacts an agent. Pass the operations to [Kv#transaction(KvOperation...)].
///
/// ```java
/// KvEntry job = consul.kv().get("jobs/new/7").orElseThrow();
/// List<KvOperation> move =
///     List.of(
///         KvOperation.checkIndex(job.key(), job.modifyIndex()),
///         KvOperation.delete(job.key()),
///         KvOperation.put("jobs/taken/7", job.text()));
/// boolean taken = consul.kv().transaction(move).succeeded();
/// ```
public final class KvOperation {
  private final String verb;
  private final String key;
  private final Map<String, Object> fields;
  private final boolean dependsOnAgent;

  private KvOperation(String verb, String key, Map<String, Object> fields, boolean dependsOnAgent) {
    this.verb = verb;
    this.key = Objects.requireNonNull(key, "key");
    this.fields = fields;
    this.dependsOnAgent = dependsOnAgent;
  }

  private static KvOperation of(String verb, String key) {
    return new KvOperation(verb, key, Map.of(), false);
  }

  /// Reads a key; fails if it does not exist.
  public static KvOperation get(String key) {
    return of("get", key);
  }

  /// Reads all keys that start with the prefix.
  public static KvOperation list(String prefix) {
    return of("get-tree", prefix);
  }

  /// Writes text.
  public static KvOperation put(String key, String value) {
    return put(key, value.getBytes(UTF_8));
  }

  /// Writes bytes.
  public static KvOperation put(String key, byte[] value) {
    return of("set", key).with("Value", value.clone());
  }

  /// Replaces the checks of a key; fails if it does not exist. Consul does not support this.
  public static KvOperation bind(String key, KvBinding binding) {
    return of("bind", key).boundTo(binding);
  }

  /// Deletes a key if it exists.
  public static KvOperation delete(String key) {
    return of("delete", key);
  }

  /// Deletes all keys that start with the prefix.
  public static KvOperation deletePrefix(String prefix) {
    return of("delete-tree", prefix);
  }

  /// Fails unless the key has this [KvEntry#modifyIndex].
  public static KvOperation checkIndex(String key, long modifyIndex) {
    return of("check-index", key).with("Index", modifyIndex);
  }

  /// Fails if the key exists.
  public static KvOperation checkAbsent(String key) {
    return of("check-not-exists", key);
  }

  /// Fails unless the lock is still held.
  public static KvOperation checkHeld(FencedLock lock) {
    // Each acquisition has its own session, so this equals a check of the fence and also works with
    // Consul.
    return checkSession(lock.key(), lock.session());
  }

  /// Fails unless this session holds the key.
  static KvOperation checkSession(String key, String session) {
    return of("check-session", key).with("Session", session);
  }

  /// Fails unless the key is locked with this [FencedLock#fence]. Consul does not support this.
  public static KvOperation checkFence(String key, long fence) {
    return of("check-lock", key).with("Index", fence);
  }

  /// Returns this `put` with flags, an unsigned number of your choice.
  ///
  /// @throws IllegalStateException if this is not a `put`
  public KvOperation withFlags(long flags) {
    requirePut();
    return with("Flags", flags);
  }

  /// Returns this `put` with a time after which the key is deleted. Consul does not support this.
  ///
  /// @throws IllegalStateException if this is not a `put`
  /// @throws IllegalArgumentException unless the TTL is positive
  public KvOperation withTtl(Duration ttl) {
    requirePut();
    return with("TTL", Durations.format(Arguments.requirePositive("ttl", ttl)));
  }

  /// Returns this `put` with checks that replace those of the key. Consul does not support this.
  ///
  /// @throws IllegalStateException if this is not a `put`
  public KvOperation withBinding(KvBinding binding) {
    requirePut();
    return boundTo(binding);
  }

  JsonObject json() {
    JsonObject operation = KvCalls.operation(verb, key);
    fields.forEach(operation::put);
    return operation;
  }

  /// The extension of consul-kv that this operation needs.
  Optional<String> extension() {
    if (fields.containsKey("Binding")) {
      return Optional.of(KvBinding.FEATURE);
    }
    if (fields.containsKey("TTL")) {
      return Optional.of("expiring keys");
    }
    return verb.equals("check-lock") ? Optional.of("checks of fencing numbers") : Optional.empty();
  }

  boolean dependsOnAgent() {
    return dependsOnAgent;
  }

  private KvOperation boundTo(KvBinding binding) {
    return new KvOperation(
        verb, key, with("Binding", binding.json()).fields, binding.dependsOnAgent());
  }

  private void requirePut() {
    if (!verb.equals("set")) {
      throw new IllegalStateException("only a put has flags, a TTL and checks");
    }
  }

  private KvOperation with(String name, Object value) {
    Map<String, Object> changed = new HashMap<>(fields);
    changed.put(name, value);
    return new KvOperation(verb, key, changed, dependsOnAgent);
  }
}
