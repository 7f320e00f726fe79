package org.consulkv.simulator.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.simulator.cluster.SimulatedCluster;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.World;

/// Shows how often each write is applied. A write is a transaction that locks and unlocks a key of
/// its own, so the key's `LockIndex` counts its applications. The caller never repeats it.
///
/// No counter may exceed 1. It is 1 if the write was acknowledged, with the index that the response
/// named, and 0 if the write was reported to have had no effect.
public final class Counters implements Workload {
  private final List<Increment> increments = new ArrayList<>();
  private String session = "";
  private int keys;

  private enum Situation {
    /// The caller got an error or no response, and the write was applied.
    UNKNOWN_WRITE_APPLIED,
    UNKNOWN_WRITE_LOST
  }

  /// @param restoreIndex that of the cluster before the request
  private record Increment(String key, long restoreIndex, Reply reply) {}

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return "key_prefix \"counter/\" { policy = \"write\" }";
  }

  @Override
  public Enum<?>[] situations() {
    return Situation.values();
  }

  @Override
  public void start(Callers callers, Caller operator) {
    operator.require(
        Request.put("/v1/catalog/register", "{\"Node\": \"counters\", \"Address\": \"10.1.0.1\"}"));
    session =
        operator
            .require(
                Request.put("/v1/session/create", "{\"Node\": \"counters\", \"NodeChecks\": []}"))
            .json()
            .path("ID")
            .asString();
    callers.repeat("counter", operator.random().between(1, 4), this::increment);
  }

  private void increment(Caller caller) {
    String key = "counter/" + ++keys;
    String transaction = "[" + operation("lock", key) + ", " + operation("unlock", key) + "]";
    long restoreIndex = caller.cluster().restoreIndex();
    increments.add(
        new Increment(key, restoreIndex, caller.send(Request.put("/v1/txn", transaction))));
  }

  private String operation(String verb, String key) {
    return "{\"KV\": {\"Verb\": \"%s\", \"Key\": \"%s\", \"Session\": \"%s\"}}"
        .formatted(verb, key, session);
  }

  @Override
  public void judge(Caller operator) {
    Map<String, KeyValue> counters = new HashMap<>();
    Reply listed = operator.retry(Request.get("/v1/kv/counter/?recurse"));
    if (listed.status() != 404) {
      listed
          .json()
          .forEach(entry -> counters.put(entry.path("Key").asString(), KeyValue.of(entry)));
    }
    increments.forEach(
        it -> judge(it, counters.getOrDefault(it.key(), KeyValue.ABSENT), operator.cluster()));
  }

  private static void judge(Increment increment, KeyValue counter, SimulatedCluster cluster) {
    World world = cluster.world();
    Reply reply = increment.reply();
    String key = increment.key();
    long count = counter.lockIndex();
    world.check(count <= 1, "%s was applied %d times; its reply: %s", key, count, reply);
    world.check(
        reply.status() / 100 != 4 || reply.status() == 429, "%s was refused: %s", key, reply);
    if (count == 0 && increment.restoreIndex() != cluster.restoreIndex()) {
      return; // a restore may have undone it
    }
    if (reply.isOk()) {
      world.check(
          KeyValue.of(reply.json().path("Results").path(1).path("KV")).equals(counter),
          "%s is %s after the reply %s",
          key,
          counter,
          reply.text());
    } else if (reply.hadNoEffect()) {
      world.check(count == 0, "%s was applied despite the reply %s", key, reply);
    } else {
      world.reached(count == 0 ? Situation.UNKNOWN_WRITE_LOST : Situation.UNKNOWN_WRITE_APPLIED);
    }
  }
}
