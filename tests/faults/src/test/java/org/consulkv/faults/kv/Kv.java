package org.consulkv.faults.kv;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Answer.Reply;
import org.consulkv.faults.node.Client;
import org.consulkv.faults.node.TimeLimits;

/// The key-value API of one node. Keys must not need escaping.
///
/// Threading: thread-safe.
public final class Kv {

  /// Consistency mode of a read.
  public enum ReadConsistency {
    DEFAULT(""),
    CONSISTENT("consistent"),
    STALE("stale");

    private final String parameter;

    ReadConsistency(String parameter) {
      this.parameter = parameter;
    }

    String parameter() {
      return parameter;
    }
  }

  /// Result of a read.
  ///
  /// @param index `X-Consul-Index`
  public record ReadResult(List<Entry> entries, long index) {
    public ReadResult {
      entries = List.copyOf(entries);
    }

    /// The entry of a read of a single key.
    public Optional<Entry> entry() {
      return entries.stream().findFirst();
    }

    /// The value of a read of a single key.
    public Optional<String> value() {
      return entry().map(Entry::value);
    }
  }

  /// A write by the holder of a lock.
  ///
  /// @param lockIndex `LockIndex` of the lock, used as a fencing number
  /// @param modifyIndex of the write
  public record FencedWrite(long lockIndex, long modifyIndex) {}

  private final Client client;

  public Kv(Client client) {
    this.client = client;
  }

  public Outcome<ReadResult> get(String key, ReadConsistency reading) {
    return found(client.get("/v1/kv/" + key + "?" + reading.parameter()));
  }

  public Outcome<ReadResult> list(String prefix, ReadConsistency reading) {
    return found(client.get("/v1/kv/" + prefix + "?recurse&" + reading.parameter()));
  }

  /// Runs a blocking query.
  ///
  /// @param what a key, or a prefix if it ends in a slash
  /// @param index of the previous answer, or 0
  public Outcome<ReadResult> await(String what, long index, Duration wait) {
    return await(what, "", index, wait);
  }

  /// @param parameters further ones, such as `&passing`
  public Outcome<ReadResult> await(String what, String parameters, long index, Duration wait) {
    String path =
        "/v1/kv/%s?index=%d&wait=%dms%s%s"
            .formatted(
                what, index, wait.toMillis(), what.endsWith("/") ? "&recurse" : "", parameters);
    // The API adds up to a sixteenth to the wait time.
    return found(client.get(path, wait.plus(wait.dividedBy(16)).plus(TimeLimits.RESPONSE)));
  }

  public Outcome<Boolean> put(String key, String value) {
    return decided(client.put("/v1/kv/" + key, value));
  }

  public Outcome<Boolean> put(String key, String value, Duration ttl) {
    return decided(client.put("/v1/kv/" + key + "?ttl=" + ttl.toMillis() + "ms", value));
  }

  /// Sets a key and replaces its checks.
  ///
  /// @param binding in JSON
  public Outcome<Boolean> putBound(String key, String value, String binding) {
    return outcome(client.put("/v1/txn", KvJson.boundSet(key, value, binding)), _ -> true);
  }

  public Outcome<Boolean> heartbeat(String key, boolean passing) {
    return decided(
        client.put(
            "/v1/kv-heartbeat/" + key + "?status=" + (passing ? "passing" : "critical"), ""));
  }

  /// Sets and deletes keys under a prefix at once.
  ///
  /// @param index of the list of the prefix
  /// @return the index of the change; empty if the prefix has changed since that list
  public Outcome<Optional<Long>> sync(
      String prefix, long index, Map<String, String> values, List<String> deleted) {
    Answer answer =
        client.put("/v1/kv-sync/" + prefix + "?cas=" + index, KvJson.sync(values, deleted));
    return answer instanceof Reply reply && reply.status() == 409
        ? new Outcome.Done<>(Optional.empty())
        : outcome(answer, reply -> Optional.of(Long.valueOf(KvJson.field(reply.body(), "Index"))));
  }

  public Outcome<Boolean> renew(String key) {
    return decided(client.put("/v1/kv-renew/" + key, ""));
  }

  public Outcome<Boolean> purge(String key) {
    return decided(client.put("/v1/kv-purge/" + key, ""));
  }

  /// Reads a key as of an index; the result is empty if that is no longer retained.
  public Outcome<Optional<Entry>> getAt(String key, long index) {
    Answer answer = client.get("/v1/kv/" + key + "?at=" + index);
    return answer instanceof Reply reply && reply.status() == 410
        ? new Outcome.Done<>(Optional.empty())
        : outcome(answer, reply -> Optional.of(KvJson.entries(reply.body()).getFirst()));
  }

  /// The retained versions of a key that was never deleted, the newest first.
  public Outcome<List<Entry>> versions(String key) {
    return outcome(client.get("/v1/kv-history/" + key), reply -> KvJson.versions(reply.body()));
  }

  /// @param index the expected ModifyIndex; 0 if the key must not exist
  public Outcome<Boolean> cas(String key, String value, long index) {
    return decided(client.put("/v1/kv/" + key + "?cas=" + index, value));
  }

  public Outcome<Boolean> delete(String key) {
    return decided(client.delete("/v1/kv/" + key));
  }

  /// Deletes the key if its ModifyIndex is this one.
  ///
  /// @param index not 0
  public Outcome<Boolean> deleteCas(String key, long index) {
    return decided(client.delete("/v1/kv/" + key + "?cas=" + index));
  }

  /// Sets all keys in one transaction.
  public Outcome<List<Entry>> setAll(Map<String, String> values) {
    Answer answer = client.put("/v1/txn", KvJson.sets(values));
    return outcome(answer, reply -> KvJson.transactionResults(reply.body()));
  }

  /// Sets all keys in one transaction, if other entries are unchanged.
  ///
  /// @param expected a ModifyIndex of 0 means that the key must not exist
  public Outcome<Boolean> setAllIf(List<Entry> expected, Map<String, String> values) {
    Answer answer = client.put("/v1/txn", KvJson.conditionalSets(expected, values));
    return answer instanceof Reply reply && reply.status() == 409
        ? new Outcome.Done<>(false)
        : outcome(answer, _ -> true);
  }

  private static Outcome<ReadResult> found(Answer answer) {
    return answer instanceof Reply reply && reply.status() == 404 && reply.index() > 0
        ? new Outcome.Done<>(new ReadResult(List.of(), reply.index()))
        : outcome(answer, reply -> new ReadResult(KvJson.entries(reply.body()), reply.index()));
  }

  /// Acquires the key as a lock.
  public Outcome<Boolean> acquire(String key, String session, String value) {
    return decided(client.put("/v1/kv/" + key + "?acquire=" + session, value));
  }

  /// Like [#acquire], but waits briefly in the queue of the lock.
  public Outcome<Boolean> queue(String key, String session, String value) {
    return decided(client.put("/v1/kv/" + key + "?queue&wait=100ms&acquire=" + session, value));
  }

  /// Releases the lock.
  public Outcome<Boolean> release(String key, String session, String value) {
    return decided(client.put("/v1/kv/" + key + "?release=" + session, value));
  }

  /// Sets a key in a transaction that succeeds only if the session holds the lock.
  ///
  /// @return the fencing number and the ModifyIndex of the write; empty if the session does not
  ///   hold the lock
  public Outcome<Optional<FencedWrite>> setFenced(
      String lock, String session, String key, String value) {
    Answer answer = client.put("/v1/txn", KvJson.fenced(lock, session, key, value));
    return answer instanceof Reply reply && reply.status() == 409
        ? new Outcome.Done<>(Optional.empty())
        : outcome(answer, reply -> Optional.of(KvJson.fencedResult(reply.body())));
  }

  private static Outcome<Boolean> decided(Answer answer) {
    return outcome(answer, reply -> Boolean.parseBoolean(reply.body().strip()));
  }

  static <T> Outcome<T> outcome(Answer answer, Function<Reply, T> read) {
    return switch (answer) {
      case Reply reply when reply.status() == 200 -> new Outcome.Done<>(read.apply(reply));
      // An error may be returned after the command was proposed.
      case Reply reply when reply.status() >= 500 || reply.status() == 429 ->
          new Outcome.Unknown<>(reply.toString());
      case Reply reply -> throw new AssertionError("refused: " + reply);
      case Answer.NotSent(String why) -> new Outcome.Never<>(why);
      case Answer.Unknown(String why) -> new Outcome.Unknown<>(why);
    };
  }
}
