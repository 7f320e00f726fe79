package org.consulkv.alert;

import static org.consulkv.alert.AgentApi.parameters;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;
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
public record WatchKeys(AgentApi api, String name) {
  static final Duration LOCK_TTL = Duration.ofSeconds(10);

  /// The keys at one time.
  ///
  /// @param holder the value of the lock; empty if it is free
  /// @param lockExpires only [#read] finds that out
  /// @param position null if the key is missing, or has another value
  /// @param test 0 for none
  public record Content(
      String index,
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
    return "_watches/" + name + "/";
  }

  private String path(String endpoint, String key) {
    return "/v1/" + endpoint + "/" + prefix(name) + key;
  }

  public Content read() {
    return read(parameters("recurse", "", "details", ""));
  }

  /// Returns after a change, or after the wait.
  public Content await(String index, Duration wait) {
    return read(parameters("recurse", "", "index", index, "wait", wait.toMillis() + "ms"));
  }

  private Content read(SortedMap<String, String> parameters) {
    AgentApi.Reply reply = api.send("GET", path("kv", ""), parameters, "");
    Map<String, JsonObject> entries = new HashMap<>();
    if (reply.status() == 200) {
      JsonObject.objectsOf(reply.json()).forEach(entry -> entries.put(entry.text("Key"), entry));
    }
    Function<String, JsonObject> entry =
        key -> entries.getOrDefault(prefix(name) + key, new JsonObject());
    String test = value(entry.apply("test"));
    return new Content(
        reply.index(),
        value(entry.apply("lock")),
        entry.apply("lock").number("ModifyIndex"),
        !entry.apply("lock").text("TTL").isEmpty(),
        AlertProgress.parse(value(entry.apply("position"))),
        test.matches("[0-9]{1,18}") ? Long.parseLong(test) : 0);
  }

  private static String value(JsonObject entry) {
    return new String(Base64.getDecoder().decode(entry.text("Value")), StandardCharsets.UTF_8);
  }

  /// Takes the lock, unless another agent was faster.
  ///
  /// @param holder the node's name, a space, and a word that identifies the process
  void tryLock(String holder) {
    var _ = api.send("PUT", path("kv", "lock"), parameters("cas", "0", "ttl", ttl()), holder);
  }

  private static String ttl() {
    return LOCK_TTL.toSeconds() + "s";
  }

  /// Also has priority under overload.
  void renewLock() {
    var _ = api.send("PUT", path("kv-renew", "lock"), parameters(), "");
  }

  void unlock(long lockIndex) {
    var _ = api.send("DELETE", path("kv", "lock"), parameters("cas", Long.toString(lockIndex)), "");
  }

  /// Returns false, and writes nothing, if the lock has another index by now.
  boolean write(AlertProgress position, long lockIndex) {
    String value =
        Base64.getEncoder().encodeToString(position.json().getBytes(StandardCharsets.UTF_8));
    List<JsonObject> steps =
        List.of(
            step("check-index", "lock").put("Index", lockIndex),
            step("set", "position").put("Value", value));
    String body =
        JsonWriter.compact(steps.stream().map(it -> new JsonObject().put("KV", it)).toList());
    return api.send("PUT", "/v1/txn", parameters(), body).status() == 200;
  }

  private JsonObject step(String verb, String key) {
    return new JsonObject().put("Verb", verb).put("Key", prefix(name) + key);
  }

  public void requestTest(long id) {
    var _ = api.send("PUT", path("kv", "test"), parameters(), Long.toString(id));
  }
}
