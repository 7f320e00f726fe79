package org.consulkv.protocol.api;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// Requests to the key-value store.
public final class KvCalls {
  private KvCalls() {}

  public static String path(String key) {
    return "/v1/kv/" + PercentEncoding.key(key);
  }

  /// Whether the key is unchanged when the agent cleans the path of a URL.
  public static boolean fitsInPath(String key) {
    String segments = "/" + key + "/";
    return !segments.contains("/./") && !segments.contains("/../") && !("/" + key).contains("//");
  }

  public static Request get(Transport agent, String key) {
    return agent.get(path(key));
  }

  /// Reads the entries below a prefix.
  public static Request list(Transport agent, String prefix) {
    return get(agent, prefix).param("recurse", "");
  }

  /// Reads the names below a prefix.
  public static Request keys(Transport agent, String prefix) {
    return get(agent, prefix).param("keys", "");
  }

  /// @param flags unsigned
  public static Request put(Transport agent, String key, byte[] value, long flags) {
    if (key.startsWith("/")) {
      throw new ClientError("Invalid key. Key must not begin with a '/': " + key);
    }
    Request request = agent.put(path(key)).body(value);
    return flags == 0 ? request : request.param("flags", Long.toUnsignedString(flags));
  }

  /// @param modifyIndex that of the key; 0 if it must not exist
  public static Request compareAndSet(
      Transport agent, String key, byte[] value, long flags, long modifyIndex) {
    return put(agent, key, value, flags).param("cas", Long.toString(modifyIndex));
  }

  public static Request delete(Transport agent, String key) {
    return agent.delete(path(key));
  }

  public static Request history(Transport agent, String key) {
    return agent.get("/v1/kv-history/" + PercentEncoding.key(key));
  }

  public static Request locks(Transport agent, String prefix) {
    return agent.get("/v1/kv-locks/" + PercentEncoding.key(prefix));
  }

  /// The path that reads (`GET`), binds (`PUT`) and unbinds (`DELETE`) the checks of a key.
  public static String healthPath(String key) {
    return "/v1/kv-health/" + PercentEncoding.key(key);
  }

  public static Request heartbeat(Transport agent, String key, String status) {
    return agent.put("/v1/kv-heartbeat/" + PercentEncoding.key(key)).param("status", status);
  }

  public static Request renew(Transport agent, String key) {
    return agent.put("/v1/kv-renew/" + PercentEncoding.key(key));
  }

  public static Request purge(Transport agent, String key) {
    return agent.put("/v1/kv-purge/" + PercentEncoding.key(key));
  }

  /// @param isPreview whether it only reads what would change
  public static Request rollback(Transport agent, String key, String point, boolean isPreview) {
    String path = rollbackPath(key);
    return (isPreview ? agent.get(path) : agent.put(path)).param("at", point);
  }

  public static String rollbackPath(String key) {
    return "/v1/kv-rollback/" + PercentEncoding.key(key);
  }

  public static Request sync(Transport agent, String key) {
    return agent.put("/v1/kv-sync/" + PercentEncoding.key(key));
  }

  public static Request secret(Transport agent, String key) {
    return agent.put("/v1/kv-secret/" + PercentEncoding.key(key));
  }

  /// An operation of a transaction. It accepts keys that do not fit in a path.
  public static JsonObject operation(String verb, String key) {
    return new JsonObject().put("Verb", verb).put("Key", key);
  }

  /// An operation that writes a value.
  public static JsonObject operation(String verb, String key, byte[] value) {
    return operation(verb, key).put("Value", Base64.getEncoder().encodeToString(value));
  }

  /// @param operations each from [#operation]
  public static Request transaction(Transport agent, List<JsonObject> operations) {
    return transaction(agent).jsonBody(parts(operations));
  }

  /// A transaction without its body.
  public static Request transaction(Transport agent) {
    return agent.put("/v1/txn");
  }

  /// Operations as they stand in the body of a transaction.
  public static List<JsonObject> parts(List<JsonObject> operations) {
    List<JsonObject> parts = new ArrayList<>();
    for (JsonObject operation : operations) {
      parts.add(new JsonObject().put("KV", operation));
    }
    return parts;
  }

  /// Sends a read. See [#orMissing].
  public static Response read(Request request) {
    return orMissing(request.send());
  }

  /// Accepts the statuses 200 and 404, and closes a response with the latter.
  public static Response orMissing(Response response) {
    response.expect(200, KvPair.NOT_FOUND);
    if (response.status() == KvPair.NOT_FOUND) {
      response.close();
    }
    return response;
  }

  /// Sends a write that the agent answers with `true` or `false`.
  public static boolean write(Request request) {
    String outcome = request.sendOk().text().strip();
    if (!outcome.equals("true") && !outcome.equals("false")) {
      throw new ClientError("the response is neither true nor false, so it is not from an agent");
    }
    return outcome.equals("true");
  }
}
