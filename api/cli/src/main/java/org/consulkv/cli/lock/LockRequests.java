package org.consulkv.cli.lock;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consulkv.cli.client.Client;
import org.consulkv.process.NodeNames;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.Retry;

/// The requests that locks consist of. Reads are consistent, so that the answer of a former leader
/// is never used.
///
/// Each request is repeated briefly if its agent fails, because a load balancer may have chosen one
/// that is restarting. That is safe also after a lost response: a session can acquire and release
/// twice, a compare-and-set fails and its caller reads again, and an unused session expires.
///
/// Threading: thread-safe.
final class LockRequests {
  /// The time for an answer, in addition to the wait of a blocking query. It exceeds the time for
  /// which an agent holds a request during an election.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RETRIES = Duration.ofSeconds(1);

  /// Leaves time for further attempts if the connection of a renewal hangs.
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(5);

  private final Client client;
  private final boolean agentless;
  private volatile Supplier<Duration> refusalWait = () -> TIMEOUT;

  /// @param agentless whether sessions belong to the virtual node, whatever the agent's setting
  LockRequests(Client client, boolean agentless) {
    this.agentless = agentless;
    this.client = client.withTimeout(TIMEOUT);
  }

  /// Sets how long each further request waits while a rate limit refuses it.
  void waitOutRefusals(Supplier<Duration> limit) {
    refusalWait = limit;
  }

  private Response send(Request request, int... statuses) {
    return repeat(request.waitingAtMost(refusalWait.get()), statuses);
  }

  private Response sendOk(Request request) {
    return send(request, 200);
  }

  private static Response repeat(Request request, int... statuses) {
    return Retry.during(RETRIES, () -> sendOnce(request, statuses));
  }

  private static Response sendOnce(Request request, int... statuses) {
    Response response = request.send();
    response.expect(statuses);
    return response;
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
    return found(key, false, index, wait);
  }

  /// Reads all keys under a prefix like [#read].
  ReadResult list(String prefix, long index, Duration wait) {
    return found(prefix, true, index, wait);
  }

  private Request get(String key, boolean recurse, Duration wait) {
    Request request =
        client.withTimeout(TIMEOUT.plus(wait)).get("/v1/kv/" + PercentEncoding.key(key));
    request.paramIf(recurse, "recurse", "");
    return request.param("consistent", "");
  }

  private Response await(String key, boolean recurse, long index, Duration wait) {
    if (index > 0 && wait.isPositive()) {
      Request blocking =
          get(key, recurse, wait)
              .param("index", Long.toUnsignedString(index))
              .param("wait", Math.max(1, wait.toMillis()) + "ms");
      try {
        return sendOnce(blocking.waitingAtMost(refusalWait.get()), 200, 404);
      } catch (ClientError e) {
        if (!e.isTransient()) {
          throw e;
        }
        // The retries do not wait, because the time may be used up.
      }
    }
    return send(get(key, recurse, Duration.ZERO), 200, 404);
  }

  private ReadResult found(String key, boolean recurse, long index, Duration wait) {
    Response response = await(key, recurse, index, wait);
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
    Response response =
        send(client.put("/v1/txn").param("consistent", "").jsonBody(parts), 200, 409);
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
    if (agentless) {
      session.put("Node", NodeNames.VIRTUAL);
    }
    Response response = sendOk(client.put("/v1/session/create").jsonBody(session));
    if (response.json() instanceof JsonObject created && !created.text("ID").isEmpty()) {
      return created.text("ID");
    }
    throw new ClientError("the agent returned no session ID");
  }

  /// @return false if the session no longer exists
  boolean renewSession(String session) {
    Request request = client.withTimeout(RENEWAL_TIMEOUT).put("/v1/session/renew/" + session);
    Response response = repeat(request.waitingAtMost(Duration.ZERO), 200, 404);
    response.close();
    return response.status() == 200;
  }

  void destroySession(String session) {
    repeat(client.put("/v1/session/destroy/" + session), 200).close();
  }
}
