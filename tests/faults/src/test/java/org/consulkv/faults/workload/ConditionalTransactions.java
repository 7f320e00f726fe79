package org.consulkv.faults.workload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Client;

/// All clients read the same keys, and write two of them if those and a third one are unchanged.
/// Each transaction also creates a receipt, whose index gives the order for the
/// [TransactionHistory].
///
/// Threading: thread-safe.
final class ConditionalTransactions implements Workload {
  private static final String PREFIX = "conditional/";
  private static final String KEYS = PREFIX + "key/";
  private static final String RECEIPTS = PREFIX + "receipt/";
  private static final int KEY_COUNT = 6;

  private final TransactionHistory history = new TransactionHistory();
  private final List<ReadConsistency> readings;
  private volatile String acknowledged = "";

  ConditionalTransactions(ReadConsistency... readings) {
    this.readings = List.of(readings);
  }

  @Override
  public void step(WorkloadClient caller) {
    ReadConsistency reading = readings.get(caller.random().nextInt(readings.size()));
    String after = reading == ReadConsistency.STALE ? "" : acknowledged;
    caller
        .record(new Kv(caller.client()).list(KEYS, reading))
        .done()
        .ifPresent(found -> {
          history.addRead(values(found.entries()), after);
          write(caller, found.entries());
        });
  }

  private void write(WorkloadClient caller, List<Entry> read) {
    List<String> keys =
        new ArrayList<>(IntStream.range(0, KEY_COUNT).mapToObj(i -> KEYS + i).toList());
    Collections.shuffle(keys, caller.random());
    List<Entry> expected = keys.stream().limit(3).map(key -> find(read, key)).toList();
    String id = caller.uniqueValue();
    Map<String, String> values = Map.of(keys.get(0), id, keys.get(1), id, RECEIPTS + id, id);
    Outcome<Boolean> outcome = caller.record(new Kv(caller.client()).setAllIf(expected, values));
    history.add(
        new TransactionHistory.Transaction(id, values(expected), keys.subList(0, 2), outcome));
    if (outcome.done().orElse(false)) {
      acknowledged = id;
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    List<Entry> all = new Kv(client).list(PREFIX, ReadConsistency.DEFAULT).get().entries();
    List<String> committed =
        all.stream()
            .filter(entry -> entry.key().startsWith(RECEIPTS))
            .sorted(Comparator.comparingLong(Entry::modifyIndex))
            .map(Entry::value)
            .toList();
    List<Entry> keys = all.stream().filter(entry -> entry.key().startsWith(KEYS)).toList();
    history
        .violations(committed, values(keys))
        .forEach(found -> observations.violation("%s", found));
  }

  private static Entry find(List<Entry> entries, String key) {
    return entries.stream()
        .filter(entry -> entry.key().equals(key))
        .findFirst()
        .orElse(new Entry(key, "", 0, 0));
  }

  private static Map<String, String> values(List<Entry> entries) {
    return entries.stream().collect(Collectors.toUnmodifiableMap(Entry::key, Entry::value));
  }
}
