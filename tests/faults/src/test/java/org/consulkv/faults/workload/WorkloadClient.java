package org.consulkv.faults.workload;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Kv.ReadResult;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Client;

/// A client that runs one operation at a time and checks that indexes never decrease.
///
/// Threading: confined to its own thread.
public final class WorkloadClient {
  private final String name;
  private final Client client;
  private final Kv kv;
  private final Observations observations;
  private final Random random;
  private final AtomicLong done;
  private final Map<String, Long> indexes = new HashMap<>();
  private long values;
  private boolean takeFailed;

  /// @param done counts the successful operations of all clients
  WorkloadClient(
      String name, Client client, Observations observations, Random random, AtomicLong done) {
    this.name = name;
    this.client = client;
    this.kv = new Kv(client);
    this.observations = observations;
    this.random = random;
    this.done = done;
  }

  String name() {
    return name;
  }

  Random random() {
    return random;
  }

  Observations observations() {
    return observations;
  }

  /// Returns a value that no other client writes.
  String uniqueValue() {
    return name + ":" + ++values;
  }

  /// Returns a long unique value, which makes the log grow fast enough to be truncated.
  String longUniqueValue() {
    return uniqueValue() + Observations.PADDING;
  }

  Outcome<ReadResult> get(String key, ReadConsistency reading) {
    return checked(key, kv.get(key, reading));
  }

  Outcome<ReadResult> list(String prefix, ReadConsistency reading) {
    return checked(prefix, kv.list(prefix, reading));
  }

  Outcome<Boolean> put(String key, String value) {
    return record(kv.put(key, value));
  }

  Outcome<Boolean> cas(String key, String value, long index) {
    return record(kv.cas(key, value, index));
  }

  Outcome<Boolean> delete(String key) {
    return record(kv.delete(key));
  }

  Outcome<Boolean> deleteCas(String key, long index) {
    return record(kv.deleteCas(key, index));
  }

  Outcome<List<Entry>> setAll(Map<String, String> values) {
    Outcome<List<Entry>> outcome = record(kv.setAll(values));
    outcome.done().ifPresent(entries -> entries.forEach(this::checkIndexes));
    return outcome;
  }

  Client client() {
    return client;
  }

  /// Whether an operation failed since the last call.
  boolean takeFailed() {
    boolean was = takeFailed;
    takeFailed = false;
    return was;
  }

  // The response to a transaction omits the values that were set.
  private void checkIndexes(Entry entry) {
    if (entry.modifyIndex() < entry.createIndex()) {
      observations.violation("changed before it was created: %s", entry);
    }
  }

  private Outcome<ReadResult> checked(String query, Outcome<ReadResult> outcome) {
    outcome
        .done()
        .ifPresent(found -> {
          observations.addAll(found);
          Long before = indexes.put(query, found.index());
          if (before != null && before > found.index()) {
            observations.violation(
                "%s: X-Consul-Index of %s went back from %d to %d",
                name, query, before, found.index());
          }
        });
    return record(outcome);
  }

  /// Counts a successful operation, or records a failure.
  <T> Outcome<T> record(Outcome<T> outcome) {
    if (outcome instanceof Outcome.Done) {
      done.incrementAndGet();
    } else {
      takeFailed = true;
    }
    return outcome;
  }
}
