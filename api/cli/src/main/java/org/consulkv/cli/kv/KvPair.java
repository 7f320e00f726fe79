package org.consulkv.cli.kv;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.json.JsonObject;

/// An entry of the key-value store, as returned by the HTTP API.
///
/// @param base64 the encoded value
/// @param flags unsigned
/// @param session the id of the session that holds the lock; empty if there is none
/// @param ttl empty if there is none, or the request did not ask for details
record KvPair(
    String key,
    String base64,
    long flags,
    long lockIndex,
    String session,
    long createIndex,
    long modifyIndex,
    String ttl) {

  static final int NOT_FOUND = 404;
  private static final int OK = 200;

  /// The decoded value.
  byte[] value() {
    return Base64.getDecoder().decode(base64);
  }

  /// Returns the entries in a response, and closes it.
  static List<KvPair> read(Response response) {
    List<KvPair> pairs = new ArrayList<>();
    for (JsonObject entry : JsonObject.objectsOf(response.json())) {
      pairs.add(
          new KvPair(
              entry.text("Key"),
              entry.text("Value"),
              entry.number("Flags"),
              entry.number("LockIndex"),
              entry.text("Session"),
              entry.number("CreateIndex"),
              entry.number("ModifyIndex"),
              entry.text("TTL")));
    }
    return pairs;
  }

  /// Returns the keys in a response to `?keys`, and closes it.
  static List<String> keys(Response response) {
    List<String> keys = new ArrayList<>();
    for (Object key : JsonObject.listOf(response.json())) {
      keys.add(JsonObject.textOf(key));
    }
    return keys;
  }

  /// Accepts the statuses 200 and 404. As in Consul, the error for any other status does not
  /// include the body.
  static Response orNotFound(Response response) {
    if (response.status() == OK) {
      return response;
    }
    response.close();
    if (response.status() != NOT_FOUND) {
      throw new ClientError("Unexpected response code: " + response.status());
    }
    return response;
  }

  /// Like [#orNotFound], but the error includes the agent's explanation.
  static Response orExplained(Response response) {
    if (response.status() != OK && response.status() != NOT_FOUND) {
      throw response.unexpected();
    }
    return orNotFound(response);
  }
}
