package org.consulkv.protocol.api;

import java.util.Base64;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// An entry of the key-value store, as returned by the HTTP API.
///
/// @param base64 the encoded value
/// @param flags unsigned
/// @param session the id of the session that holds the lock; empty if there is none
/// @param ttl empty if there is none, or the request did not ask for details
/// @param health null if the key has no checks, or the request did not ask for details
/// @param fence the fencing number of its lock; 0 if it was not requested, and on Consul
public record KvPair(
    String key,
    String base64,
    long flags,
    long lockIndex,
    String session,
    long createIndex,
    long modifyIndex,
    String ttl,
    @Nullable JsonObject health,
    long fence) {

  public static final int NOT_FOUND = 404;

  /// The fencing number of a held lock. Consul stores none, but there any index at which the
  /// session held the lock has the same order.
  public long token() {
    return fence > 0 ? fence : modifyIndex;
  }

  /// The decoded value.
  public byte[] value() {
    return Base64.getDecoder().decode(base64);
  }

  /// The remaining elements of a response with the status 200 or 404, read on demand.
  public static Iterator<Object> elements(Response response) {
    return new Iterator<>() {
      private @Nullable Object ahead =
          response.status() == NOT_FOUND ? null : response.nextElement();

      @Override
      public boolean hasNext() {
        return ahead != null;
      }

      @Override
      public Object next() {
        Object element = ahead;
        if (element == null) {
          throw new NoSuchElementException();
        }
        ahead = response.nextElement();
        return element;
      }
    };
  }

  /// Reads the next entry of a response with the status 200 or 404; null after the last one.
  public static @Nullable KvPair next(Response response) {
    return response.status() != NOT_FOUND && response.nextElement() instanceof JsonObject entry
        ? of(entry)
        : null;
  }

  public static KvPair of(JsonObject entry) {
    return new KvPair(
        entry.text("Key"),
        entry.text("Value"),
        entry.number("Flags"),
        entry.number("LockIndex"),
        entry.text("Session"),
        entry.number("CreateIndex"),
        entry.number("ModifyIndex"),
        entry.text("TTL"),
        entry.get("Health") instanceof JsonObject health ? health : null,
        entry.number("Fence"));
  }
}
