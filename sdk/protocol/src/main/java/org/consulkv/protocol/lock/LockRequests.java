package org.consulkv.protocol.lock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.protocol.api.KvCalls.operation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;

/// The requests that locks consist of. Reads are consistent, so that the answer of a former leader
/// is never used.
///
/// Each may be repeated, also after a lost response: a session can acquire and release twice, a
/// compare-and-set fails and its caller reads again, and an unused session expires.
///
/// Threading: thread-safe.
public record LockRequests(Transport transport, Sender sender) {
  static final KvPair ABSENT = KvPair.of(new JsonObject());

  /// Sends a request, perhaps repeatedly, and throws unless its status is one of these.
  public interface Sender {
    Response send(Request request, int... statuses);
  }

  /// The result of a read, and the index for waiting for the next change.
  record Keys(List<KvPair> pairs, long index) {
    KvPair of(String key) {
      for (KvPair pair : pairs) {
        if (pair.key().equals(key)) {
          return pair;
        }
      }
      return ABSENT;
    }
  }

  ClientClock clock() {
    return transport.clock();
  }

  LockRequests withTimeout(Duration limit) {
    return new LockRequests(transport.withTimeout(limit), sender);
  }

  Request get(String key) {
    return KvCalls.get(transport, key).param("consistent", "");
  }

  /// Status 404 without an index comes from a proxy or a wrong address.
  Keys read(Request request) {
    try (Response response = sender.send(request, 200, 404)) {
      List<KvPair> pairs = new ArrayList<>();
      if (response.status() == 200) {
        response.objects().forEach(entry -> pairs.add(KvPair.of(entry)));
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
    Request request = KvCalls.transaction(transport, parts).param("consistent", "");
    return results(sender.send(request, 200, 409).object());
  }

  /// Sets a key, or deletes it if the value is empty, unless it has changed.
  ///
  /// @param modifyIndex the key's index when it was read; 0 if it did not exist
  /// @return false if it had changed
  boolean replace(String key, long modifyIndex, long flags, String value) {
    JsonObject write = value.isEmpty() ? operation("delete", key) : write("set", key, flags, value);
    return writeIf(key, List.of(unchanged(key, modifyIndex), write), false).isPresent();
  }

  /// Sets a key as [#replace] does, and acquires a lock anew in the same transaction. Only an
  /// acquisition gets a fencing number, and this one is in the order of the key's changes.
  ///
  /// @return the lock; empty if the key had changed, or the session has lost the lock
  Optional<KvPair> replaceAndRelock(
      String key, long modifyIndex, long flags, String value, Held lock) {
    List<JsonObject> operations =
        List.of(
            unchanged(key, modifyIndex),
            write("set", key, flags, value),
            operation("check-session", lock.key()).put("Session", lock.session()),
            write("unlock", lock.key(), flags, lock.value()).put("Session", lock.session()),
            write("lock", lock.key(), flags, lock.value()).put("Session", lock.session()));
    return writeIf(key, operations, true).map(keys -> keys.pairs().getLast());
  }

  /// A key that a session has locked.
  record Held(String key, String session, String value) {}

  private static JsonObject unchanged(String key, long modifyIndex) {
    return modifyIndex == 0
        ? operation("check-not-exists", key)
        : operation("check-index", key).put("Index", modifyIndex);
  }

  private static JsonObject write(String verb, String key, long flags, String value) {
    return operation(verb, key)
        .put("Flags", flags)
        .put("Value", Base64.getEncoder().encodeToString(value.getBytes(UTF_8)));
  }

  /// Runs a transaction, and returns its results; empty if a check has failed.
  private Optional<Keys> writeIf(String key, List<JsonObject> operations, boolean withDetails) {
    Request request = KvCalls.transaction(transport, operations);
    request.paramIf(withDetails, "details", "");
    Response response = sender.send(request, 200, 409);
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

  private static Keys results(JsonObject transaction) {
    return new Keys(
        transaction.objects("Results").stream().map(it -> KvPair.of(it.object("KV"))).toList(), 0);
  }

  Request put(String key, long flags, String value) {
    return transport
        .put(KvCalls.path(key))
        .param("flags", Long.toUnsignedString(flags))
        .body(value.getBytes(UTF_8));
  }

  Request delete(String key) {
    return KvCalls.delete(transport, key);
  }

  /// Whether the rules of fair locks have applied to a request.
  static boolean isFair(Response response) {
    return response.header("X-Consul-Fair-Locks").equals("true");
  }

  /// Sends a write, and returns whether it has had its effect.
  boolean write(Request request) {
    return sender.send(request, 200).text().strip().equals("true");
  }
}
