package org.consulkv.protocol.lock;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;

/// The requests that locks consist of. Reads are consistent, so that the answer of a former leader
/// is never used.
///
/// Each may be repeated, also after a lost response: a session can acquire and release twice, a
/// compare-and-set fails and its caller reads again, and an unused session expires.
///
/// Threading: thread-safe.
public final class LockRequests {
  private final Transport transport;
  private final Sender sender;

  /// Sends a request, perhaps repeatedly, and throws unless its status is one of these.
  public interface Sender {
    Response send(Request request, int... statuses);
  }

  /// @param flags unsigned, in the API's notation
  /// @param session the id of the session that holds it; empty if there is none
  /// @param value in Base64
  /// @param fence 0 if it was not requested, and on Consul
  record Pair(
      String key, String flags, String session, String value, long modifyIndex, long fence) {
    static final Pair ABSENT = new Pair("", "", "", "", 0, 0);

    static Pair of(JsonObject entry) {
      return new Pair(
          entry.text("Key"),
          entry.text("Flags"),
          entry.text("Session"),
          entry.text("Value"),
          entry.number("ModifyIndex"),
          entry.number("Fence"));
    }

    /// The fencing number of a held lock. Consul stores none, but there any index at which the
    /// session held the lock has the same order.
    long token() {
      return fence > 0 ? fence : modifyIndex;
    }
  }

  /// The result of a read, and the index for waiting for the next change.
  record Keys(List<Pair> pairs, long index) {
    Pair of(String key) {
      for (Pair pair : pairs) {
        if (pair.key().equals(key)) {
          return pair;
        }
      }
      return Pair.ABSENT;
    }
  }

  public LockRequests(Transport transport, Sender sender) {
    this.transport = transport;
    this.sender = sender;
  }

  /// A [Sender] for a caller that repeats whole steps.
  public static Response sendOnce(Request request, int... statuses) {
    Response response = request.send();
    response.expect(statuses);
    return response;
  }

  ClientClock clock() {
    return transport.clock();
  }

  LockRequests withTimeout(Duration limit) {
    return new LockRequests(transport.withTimeout(limit), sender);
  }

  Request get(String key) {
    return transport.get(path(key)).param("consistent", "");
  }

  /// Status 404 without an index comes from a proxy or a wrong address.
  Keys read(Request request) {
    try (Response response = sender.send(request, 200, 404)) {
      List<Pair> pairs = new ArrayList<>();
      if (response.status() == 200) {
        response.objects().forEach(entry -> pairs.add(Pair.of(entry)));
      } else if (response.header("X-Consul-Index").isEmpty()) {
        throw response.unexpected();
      }
      return new Keys(pairs, response.index());
    }
  }

  /// Reads a key that a session holds, and further keys. Unlike other reads, that of a lock's
  /// holder passes the limit of its token.
  ///
  /// @return no pairs if the session does not hold the key, or another key is missing
  Keys readHeld(String key, String session, String... further) {
    List<JsonObject> parts = new ArrayList<>();
    parts.add(operation("check-session", key).put("Session", session));
    for (String other : further) {
      parts.add(operation("get", other));
    }
    return results(transact(transport.put("/v1/txn").param("consistent", ""), parts).object());
  }

  /// Sets a key, or deletes it if the value is empty, unless it has changed.
  ///
  /// @param modifyIndex the key's index when it was read; 0 if it did not exist
  /// @return false if it had changed
  boolean replace(String key, long modifyIndex, String flags, String value) {
    JsonObject write = value.isEmpty() ? operation("delete", key) : write("set", key, flags, value);
    return writeIf(transport.put("/v1/txn"), key, List.of(unchanged(key, modifyIndex), write))
        .isPresent();
  }

  /// Sets a key as [#replace] does, and acquires a lock anew in the same transaction. Only an
  /// acquisition gets a fencing number, and this one is in the order of the key's changes.
  ///
  /// @return the lock; empty if the key had changed, or the session has lost the lock
  Optional<Pair> replaceAndRelock(
      String key, long modifyIndex, String flags, String value, Held lock) {
    List<JsonObject> operations =
        List.of(
            unchanged(key, modifyIndex),
            write("set", key, flags, value),
            operation("check-session", lock.key()).put("Session", lock.session()),
            write("unlock", lock.key(), flags, lock.value()).put("Session", lock.session()),
            write("lock", lock.key(), flags, lock.value()).put("Session", lock.session()));
    return writeIf(transport.put("/v1/txn").param("details", ""), key, operations)
        .map(keys -> keys.pairs().getLast());
  }

  /// A key that a session has locked.
  record Held(String key, String session, String value) {}

  private static JsonObject unchanged(String key, long modifyIndex) {
    return modifyIndex == 0
        ? operation("check-not-exists", key)
        : operation("check-index", key).put("Index", modifyIndex);
  }

  private static JsonObject write(String verb, String key, String flags, String value) {
    return operation(verb, key)
        .put("Flags", new JsonNumber(flags))
        .put("Value", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
  }

  /// Runs a transaction, and returns its results; empty if a check has failed.
  private Optional<Keys> writeIf(Request request, String key, List<JsonObject> operations) {
    Response response = transact(request, operations);
    JsonObject result = response.requiredObject();
    // Only checks fail because of another contender. Writes that follow a lost session fail with
    // it.
    for (JsonObject error : result.objects("Errors")) {
      String verb = operations.get((int) error.number("OpIndex")).text("Verb");
      if (verb.equals("check-session")) {
        break;
      } else if (!verb.startsWith("check-")) {
        String reason = error.text("What");
        String message = "cannot write " + key + ": " + reason;
        throw transport.unexpected(
            response, ClientError.ofOperation(message, response.status(), reason));
      }
    }
    return response.status() == 200 ? Optional.of(results(result)) : Optional.empty();
  }

  private static JsonObject operation(String verb, String key) {
    return new JsonObject().put("Verb", verb).put("Key", key);
  }

  private Response transact(Request request, List<JsonObject> operations) {
    List<JsonObject> parts = new ArrayList<>();
    operations.forEach(part -> parts.add(new JsonObject().put("KV", part)));
    return sender.send(request.jsonBody(parts), 200, 409);
  }

  private static Keys results(JsonObject transaction) {
    List<Pair> pairs = new ArrayList<>();
    transaction.objects("Results").forEach(it -> pairs.add(Pair.of(it.object("KV"))));
    return new Keys(pairs, 0);
  }

  Request put(String key, String flags, String value) {
    return transport.put(path(key)).param("flags", flags).body(value.getBytes(UTF_8));
  }

  Request delete(String key) {
    return transport.delete(path(key));
  }

  Request session(String action) {
    return transport.put("/v1/session/" + action);
  }

  Response send(Request request, int... statuses) {
    return sender.send(request, statuses);
  }

  /// Sends a write, and returns whether it has had its effect.
  boolean write(Request request) {
    return sender.send(request, 200).text().strip().equals("true");
  }

  private static String path(String key) {
    return "/v1/kv/" + PercentEncoding.key(key);
  }
}
