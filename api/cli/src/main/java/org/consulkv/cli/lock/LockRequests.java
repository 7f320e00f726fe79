package org.consulkv.cli.lock;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientError;
import org.consulkv.cli.client.PercentEncoding;
import org.consulkv.cli.client.Request;
import org.consulkv.cli.client.Response;
import org.consulkv.cli.json.JsonObject;

/// The requests that locks consist of. Reads are consistent, so that the answer of a former leader
/// is never used.
///
/// Threading: thread-safe.
final class LockRequests {
  /// The time for an answer, in addition to the wait of a blocking query. It exceeds the time for
  /// which an agent holds a request during an election.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Client client;
  private volatile Supplier<Duration> refusalWait = () -> TIMEOUT;

  LockRequests(Client client) {
    this.client = client.withTimeout(TIMEOUT);
  }

  /// Sets how long each further request waits while a rate limit refuses it.
  void waitOutRefusals(Supplier<Duration> limit) {
    refusalWait = limit;
  }

  private Response send(Request request) {
    return request.waitingAtMost(refusalWait.get()).send();
  }

  private Response sendOk(Request request) {
    return request.waitingAtMost(refusalWait.get()).sendOk();
  }

  /// The fields of a key that locks need.
  ///
  /// @param flags unsigned, in the API's notation
  /// @param session the id of the session that holds it; empty if there is none
  /// @param value in Base64
  record Pair(String key, String flags, String session, String value, long modifyIndex) {}

  /// The result of a read, and the index for waiting for the next change.
  record ReadResult(List<Pair> pairs, long index) {
    /// @return the pair of a key; if the key does not exist, a pair with index 0 and empty fields
    Pair of(String key) {
      for (Pair pair : pairs) {
        if (pair.key().equals(key)) {
          return pair;
        }
      }
      return new Pair(key, "", "", "", 0);
    }
  }

  /// Reads a key when its index is above the given one, or when the time is up. With index 0 or no
  /// time, returns at once.
  ReadResult read(String key, long index, Duration wait) {
    return found(get(key, wait), index, wait);
  }

  /// Reads all keys under a prefix like [#read].
  ReadResult list(String prefix, long index, Duration wait) {
    return found(get(prefix, wait).param("recurse", ""), index, wait);
  }

  private Request get(String key, Duration wait) {
    return client.withTimeout(TIMEOUT.plus(wait)).get("/v1/kv/" + PercentEncoding.key(key));
  }

  private ReadResult found(Request request, long index, Duration wait) {
    request.param("consistent", "");
    if (index > 0 && wait.isPositive()) {
      request.param("index", Long.toUnsignedString(index));
      request.param("wait", Math.max(1, wait.toMillis()) + "ms");
    }
    Response response = send(request);
    response.expect(200, 404);
    long answered = Response.parseIndex(response.header("X-Consul-Index"));
    List<Pair> pairs = new ArrayList<>();
    if (response.status() == 200) {
      for (JsonObject entry : response.objects()) {
        pairs.add(pair(entry));
      }
    } else {
      response.close();
    }
    return new ReadResult(pairs, answered < index ? 0 : answered);
  }

  /// Reads a key that a session holds, and further keys. Unlike other reads, that of a lock's
  /// holder passes the limit of its token.
  ///
  /// @return no pairs if the session does not hold the key, or another key is missing
  ReadResult readHeld(String key, String session, String... further) {
    List<JsonObject> parts = new ArrayList<>();
    parts.add(
        new JsonObject().put("Verb", "check-session").put("Key", key).put("Session", session));
    for (String other : further) {
      parts.add(new JsonObject().put("Verb", "get").put("Key", other));
    }
    parts.replaceAll(part -> new JsonObject().put("KV", part));
    Response response = send(client.put("/v1/txn").param("consistent", "").jsonBody(parts));
    response.expect(200, 409);
    List<Pair> pairs = new ArrayList<>();
    response.object().objects("Results").forEach(it -> pairs.add(pair(it.object("KV"))));
    return new ReadResult(pairs, 0);
  }

  private static Pair pair(JsonObject entry) {
    return new Pair(
        entry.text("Key"),
        entry.text("Flags"),
        entry.text("Session"),
        entry.text("Value"),
        entry.number("ModifyIndex"));
  }

  /// Writes a key and locks it for a session.
  ///
  /// @return false if the key is locked, or the lock delay of its last holder has not passed
  boolean acquire(String key, String session, String flags, String value) {
    return isTrue(write(key, flags, value).param("acquire", session));
  }

  boolean release(String key, String session, String flags) {
    return isTrue(write(key, flags, "").param("release", session));
  }

  /// @param modifyIndex the key's index when it was read; 0 if it did not exist
  boolean compareAndSet(String key, String flags, String value, long modifyIndex) {
    return isTrue(write(key, flags, value).param("cas", Long.toUnsignedString(modifyIndex)));
  }

  boolean compareAndDelete(String key, long modifyIndex) {
    Request request = client.delete("/v1/kv/" + PercentEncoding.key(key));
    return isTrue(request.param("cas", Long.toUnsignedString(modifyIndex)));
  }

  void delete(String key) {
    sendOk(client.delete("/v1/kv/" + PercentEncoding.key(key))).close();
  }

  private Request write(String key, String flags, String value) {
    return client
        .put("/v1/kv/" + PercentEncoding.key(key))
        .param("flags", flags)
        .body(value.getBytes(StandardCharsets.UTF_8));
  }

  private boolean isTrue(Request request) {
    return sendOk(request).text().strip().equals("true");
  }

  /// @param behavior what happens to the session's keys when it ends: `release` or `delete`
  /// @return the session's id
  String createSession(String name, Duration ttl, Duration lockDelay, String behavior) {
    JsonObject session =
        new JsonObject()
            .put("Name", name)
            .put("TTL", ttl.toSeconds() + "s")
            .put("LockDelay", lockDelay.toSeconds() + "s")
            .put("Behavior", behavior);
    Response response = sendOk(client.put("/v1/session/create").jsonBody(session));
    if (response.json() instanceof JsonObject created && !created.text("ID").isEmpty()) {
      return created.text("ID");
    }
    throw new ClientError("the agent returned no session ID");
  }

  /// @return false if the session no longer exists
  boolean renewSession(String session) {
    Response response =
        client.put("/v1/session/renew/" + session).waitingAtMost(Duration.ZERO).send();
    response.expect(200, 404);
    response.close();
    return response.status() == 200;
  }

  void destroySession(String session) {
    client.put("/v1/session/destroy/" + session).sendOk().close();
  }
}
