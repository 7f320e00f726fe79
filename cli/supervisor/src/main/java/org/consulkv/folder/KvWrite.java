package org.consulkv.folder;

import java.util.Base64;
import java.util.List;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// Requests that write keys.
public final class KvWrite {
  public static final String CAS_HINT =
      "-modify-index must be the key's current ModifyIndex, which \"consul kv get -detailed KEY\""
          + " shows.";

  private KvWrite() {}

  public static Request put(Transport client, String key, byte[] value, long flags) {
    if (key.startsWith("/")) {
      throw new ClientError("Invalid key. Key must not begin with a '/': " + key);
    }
    Request request = client.put("/v1/kv/" + PercentEncoding.path(key)).body(value);
    return flags == 0 ? request : request.param("flags", Long.toUnsignedString(flags));
  }

  /// Whether the key is unchanged when the agent cleans the path of a URL.
  public static boolean fitsInPath(String key) {
    String segments = "/" + key + "/";
    return !key.startsWith("/")
        && !key.contains("//")
        && !segments.contains("/./")
        && !segments.contains("/../");
  }

  /// An operation of a transaction that writes a key. It accepts keys that do not fit in a path.
  ///
  /// @param ttl empty for none
  public static JsonObject operation(String key, byte[] value, long flags, String ttl) {
    JsonObject set =
        new JsonObject()
            .put("Verb", "set")
            .put("Key", key)
            .put("Value", Base64.getEncoder().encodeToString(value))
            .put("Flags", flags);
    if (!ttl.isEmpty()) {
      set.put("TTL", ttl);
    }
    return new JsonObject().put("KV", set);
  }

  public static Request transaction(Transport client, List<JsonObject> operations) {
    return client.put("/v1/txn").jsonBody(operations);
  }

  /// Sends a request to `/v1/kv`, which the agent answers with `true` or `false`.
  public static boolean send(Request request) {
    String outcome = request.sendOk().text().strip();
    if (!outcome.equals("true") && !outcome.equals("false")) {
      throw new ClientError("the response is neither true nor false, so it is not from an agent");
    }
    return outcome.equals("true");
  }
}
