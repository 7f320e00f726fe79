package org.consulkv.alert;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.text.WatchKeyNames;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.api.KvPair;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// The keys of one shared watch, below `_watches/NAME/`:
///
/// - `lock` names the sender, and expires unless that renews it;
/// - `position` is an [AlertProgress], which only the holder of the lock writes;
/// - `test` is the ID of the last test alert that somebody has asked for.
///
/// The lock is an expiring key, and has no session. So it adds no row to the activity log, and only
/// a token that may write these keys can disturb it.
///
/// Threading: thread-safe; methods block, and throw a [ClientError].
public record WatchKeys(Transport transport, String name) {
  static final Duration LOCK_TTL = Duration.ofSeconds(10);

  /// For each request of a shared watch, including the wait of a blocking query.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The keys at one time.
  ///
  /// @param holder the value of the lock; empty if it is free
  /// @param lockExpires only [#read] finds that out
  /// @param position null if the key is missing, or has another value
  /// @param test 0 for none
  public record Content(
      long index,
      String holder,
      long lockIndex,
      boolean lockExpires,
      @Nullable AlertProgress position,
      long test) {
    /// The node of the sender; empty for none.
    public String sender() {
      return holder.substring(0, Math.max(0, holder.lastIndexOf(' ')));
    }
  }

  public static String prefix(String name) {
    return WatchKeyNames.FOLDER + name + "/";
  }

  /// A read from it is never stale, whatever the transport does by default.
  static Request request(Transport transport, String method, String path) {
    return transport.withTimeout(TIMEOUT).request(method, path);
  }

  static Request blocking(Transport transport, String path, BlockingQuery query) {
    return transport
        .withTimeout(TIMEOUT.minus(query.longest()))
        .request("GET", path)
        .blocking(query);
  }

  private Request request(String method, String key) {
    return request(transport, method, KvCalls.path(prefix(name) + key));
  }

  /// Returns false if the key is missing, or a transaction is rolled back.
  private static boolean send(Request write) {
    try (Response response = write.sendExpecting(200, 404, 409)) {
      var _ = response.bytes();
      return response.status() == 200;
    }
  }

  public Content read() {
    return read(request("GET", "").param("details", ""));
  }

  /// Returns after a change, or after the wait.
  public Content await(long index, Duration wait) {
    return read(
        blocking(transport, KvCalls.path(prefix(name)), BlockingQuery.afterIndex(index, wait)));
  }

  private Content read(Request request) {
    try (Response response = KvCalls.read(request.param("recurse", ""))) {
      JsonObject entries = new JsonObject();
      if (response.status() == 200) {
        response.objects().forEach(entry -> entries.put(entry.text("Key"), entry));
      }
      JsonObject lock = entries.object(prefix(name) + "lock");
      String test = value(entries.object(prefix(name) + "test"));
      return new Content(
          response.index(),
          value(lock),
          lock.number("ModifyIndex"),
          !lock.text("TTL").isEmpty(),
          AlertProgress.parse(value(entries.object(prefix(name) + "position"))),
          test.matches("[0-9]{1,18}") ? Long.parseLong(test) : 0);
    }
  }

  private static String value(JsonObject entry) {
    return new String(KvPair.of(entry).value(), StandardCharsets.UTF_8);
  }

  /// Takes the lock, unless another agent was faster.
  ///
  /// @param holder the node's name, a space, and a word that identifies the process
  void tryLock(String holder) {
    Request put = request("PUT", "lock").param("cas", "0").param("ttl", LOCK_TTL.toSeconds() + "s");
    var _ = send(put.body(holder.getBytes(StandardCharsets.UTF_8)));
  }

  /// Also has priority under overload.
  void renewLock() {
    var _ = send(KvCalls.renew(transport.withTimeout(TIMEOUT), prefix(name) + "lock"));
  }

  void unlock(long lockIndex) {
    var _ = send(request("DELETE", "lock").param("cas", Long.toString(lockIndex)));
  }

  /// Returns false, and writes nothing, if the lock has another index by now.
  boolean write(AlertProgress position, long lockIndex) {
    byte[] value = position.json().getBytes(StandardCharsets.UTF_8);
    JsonObject check =
        KvCalls.operation("check-index", prefix(name) + "lock").put("Index", lockIndex);
    JsonObject set = KvCalls.operation("set", prefix(name) + "position", value);
    return send(KvCalls.transaction(transport.withTimeout(TIMEOUT), List.of(check, set)));
  }

  public void requestTest(long id) {
    var _ = send(request("PUT", "test").jsonBody(id));
  }
}
