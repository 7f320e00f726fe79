package org.consulkv.faults.workload;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.faults.kv.Entry;
import org.consulkv.faults.kv.Kv;
import org.consulkv.faults.kv.Kv.ReadConsistency;
import org.consulkv.faults.kv.Kv.ReadResult;
import org.consulkv.faults.kv.Outcome;
import org.consulkv.faults.node.Client;
import org.consulkv.testkit.linearizability.Linearizability;
import org.consulkv.testkit.linearizability.Operation;
import org.consulkv.testkit.linearizability.Operation.Action;

/// Keys that all clients read, write, swap and delete concurrently. The responses must be
/// linearizable. After some hundred operations a key is replaced by a new one, so that histories
/// stay short enough to check.
final class Registers implements Workload {
  private static final int OPERATIONS_PER_KEY = 300;
  private static final int EXCERPT = 12;

  private final AtomicInteger[] counts;
  private final AtomicInteger values = new AtomicInteger();
  private final ConcurrentMap<String, Queue<Operation>> histories = new ConcurrentHashMap<>();
  private final ConcurrentMap<String, Map<String, Entry>> lastRead = new ConcurrentHashMap<>();

  /// @param keys number of keys in use at a time
  Registers(int keys) {
    counts = new AtomicInteger[keys];
    for (int i = 0; i < keys; i++) {
      counts[i] = new AtomicInteger();
    }
  }

  @Override
  public void step(WorkloadClient caller) {
    int slot = caller.random().nextInt(counts.length);
    int age = counts[slot].getAndIncrement() / OPERATIONS_PER_KEY;
    String key = "register/" + slot + "-" + age;
    Optional<Entry> read = Optional.ofNullable(readBy(caller).get(key));
    switch (caller.random().nextInt(8)) {
      case 0 -> put(caller, key);
      case 1 -> delete(caller, key);
      case 2 -> read.ifPresent(entry -> deleteCas(caller, key, entry));
      case 3, 4 -> cas(caller, key, read);
      case 5 -> get(caller, key, ReadConsistency.CONSISTENT);
      default -> get(caller, key, ReadConsistency.DEFAULT);
    }
  }

  private void get(WorkloadClient caller, String key, ReadConsistency reading) {
    long start = System.nanoTime();
    Outcome<ReadResult> outcome = caller.get(key, reading);
    outcome
        .done()
        .ifPresent(found -> {
          found.entry().ifPresent(entry -> readBy(caller).put(key, entry));
          record(caller, key, start, outcome, new Operation.Read(valueOf(found.value())));
        });
  }

  private void put(WorkloadClient caller, String key) {
    int value = values.incrementAndGet();
    long start = System.nanoTime();
    record(caller, key, start, caller.put(key, text(value)), new Operation.Write(value));
  }

  private void delete(WorkloadClient caller, String key) {
    long start = System.nanoTime();
    record(caller, key, start, caller.delete(key), new Operation.Write(Operation.ABSENT));
  }

  private void cas(WorkloadClient caller, String key, Optional<Entry> read) {
    int expected = valueOf(read.map(Entry::value));
    int value = values.incrementAndGet();
    long start = System.nanoTime();
    Outcome<Boolean> outcome =
        caller.cas(key, text(value), read.map(Entry::modifyIndex).orElse(0L));
    record(caller, key, start, outcome, swap(outcome, expected, value));
  }

  private void deleteCas(WorkloadClient caller, String key, Entry read) {
    int expected = valueOf(Optional.of(read.value()));
    long start = System.nanoTime();
    Outcome<Boolean> outcome = caller.deleteCas(key, read.modifyIndex());
    Action action =
        outcome.done().orElse(true)
            ? new Operation.Clear(expected)
            : new Operation.RefusedSwap(expected);
    record(caller, key, start, outcome, action);
  }

  private static Action swap(Outcome<Boolean> outcome, int expected, int value) {
    return outcome.done().orElse(true)
        ? new Operation.Swap(expected, value)
        : new Operation.RefusedSwap(expected);
  }

  private void record(
      WorkloadClient caller, String key, long start, Outcome<?> outcome, Action action) {
    long end =
        switch (outcome) {
          case Outcome.Done<?> _ -> System.nanoTime();
          case Outcome.Unknown<?> _ -> Operation.NEVER;
          case Outcome.Never<?> _ -> start;
        };
    if (end > start) {
      histories
          .computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>())
          .add(new Operation(caller.name(), action, start, end));
    }
  }

  @Override
  public void check(Client client, Observations observations) {
    var kv = new Kv(client);
    histories.forEach((key, queue) -> {
      var history = new ArrayList<Operation>(queue);
      long start = System.nanoTime();
      int last = valueOf(kv.get(key, ReadConsistency.DEFAULT).get().value());
      history.add(new Operation("check", new Operation.Read(last), start, System.nanoTime() + 1));
      Linearizability.firstUnexplained(history)
          .ifPresent(unexplained ->
              observations.violation(
                  "%s is not linearizable at %s; before it: %s",
                  key, unexplained, before(history, unexplained)));
    });
  }

  private static List<Operation> before(List<Operation> history, Operation unexplained) {
    List<Operation> before =
        history.stream()
            .filter(operation -> operation.startNanos() < unexplained.endNanos())
            .sorted(java.util.Comparator.comparingLong(Operation::startNanos))
            .toList();
    return before.subList(Math.max(0, before.size() - EXCERPT), before.size());
  }

  private Map<String, Entry> readBy(WorkloadClient caller) {
    return lastRead.computeIfAbsent(caller.name(), _ -> new ConcurrentHashMap<>());
  }

  private static String text(int value) {
    return "r" + value;
  }

  private static int valueOf(Optional<String> text) {
    return text.map(written -> Integer.parseInt(written.substring(1))).orElse(Operation.ABSENT);
  }
}
