package org.consulkv.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.json.JsonObject;

/// Reads the history of keys. The servers need `kv_history`, which `-dev` enables. A call fails
/// with status 400 without it, and with 410 if the history does not reach back far enough.
///
/// ```java
/// for (KvHistory.Change change : consul.kv().history().changes("shop/", 10)) {
///   System.out.println(change.time() + " " + change.key() + " by " + change.accessorId());
/// }
/// Optional<KvEntry> before = consul.kv().history().get("shop/limit", Duration.ofHours(1));
/// ```
///
/// Threading: thread-safe.
public final class KvHistory {
  private final Reads reads;

  KvHistory(Reads reads) {
    this.reads = reads.requiring("the history of keys");
  }

  /// One change of a key.
  ///
  /// @param accessorId of the token that made the change; empty if there was none
  /// @param message the reason that the writer gave, as with [Kv#withMessage]; otherwise empty
  /// @param created whether the key did not exist before
  /// @param entry the result; empty if the key was deleted
  /// @param key the whole key
  /// @param index the index of the write
  /// @param time when it was written
  public record Change(
      String key,
      long index,
      Instant time,
      String accessorId,
      String message,
      boolean created,
      Optional<KvEntry> entry) {}

  /// Returns the latest changes of the keys that start with the prefix, the newest first.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public List<Change> changes(String prefix, int limit) {
    return readChanges(prefix, limit).list(KvHistory::change);
  }

  /// Returns the names of the tokens that made the same [#changes], by [Change#index]. A name is
  /// stored with its change, so it outlives the token. The map is empty without `acl:read`, and
  /// lacks changes that were stored without one.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public Map<Long, String> authors(String prefix, int limit) {
    return readChanges(prefix, limit)
        .list(json -> Map.entry(json.number("Index"), json.text("Author")))
        .stream()
        .filter(author -> !author.getValue().isEmpty())
        .collect(
            Collectors.collectingAndThen(
                Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, _) -> first),
                Collections::unmodifiableMap));
  }

  private Answer readChanges(String prefix, int limit) {
    Request read = KvCalls.history(reads.transport(), Kv.validPrefix(prefix));
    return reads.get(read.param("recurse", "").param("limit", Integer.toString(limit)));
  }

  /// Returns the entry of a key as it was this long ago, if it existed.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the key is invalid, or the age is not positive
  /// @throws IllegalStateException if the client is closed
  public Optional<KvEntry> get(String key, Duration age) {
    String point = Durations.format(Arguments.requirePositive("age", age));
    return Kv.entry(reads.get(reads.key(key).param("at", point)));
  }

  /// Returns the entry of a key as it was at an index, if it existed.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<KvEntry> get(String key, long index) {
    return Kv.entry(reads.get(reads.key(key).param("at", Long.toString(index))));
  }

  private static Change change(JsonObject json) {
    return new Change(
        json.text("Key"),
        json.number("Index"),
        KvHealth.time(json.text("Time")).orElse(Instant.EPOCH),
        json.text("AccessorID"),
        json.text("Message"),
        json.text("Change").equals("created"),
        json.isTrue("Deleted") ? Optional.empty() : Optional.of(new KvEntry(json.object("KV"))));
  }
}
