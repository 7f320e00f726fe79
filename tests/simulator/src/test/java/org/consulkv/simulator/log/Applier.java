package org.consulkv.simulator.log;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.StateMachine;

/// Applies the committed entries of one server, each in an event of its own, and takes and restores
/// its snapshots.
///
/// Threading: confined to the simulation's thread.
final class Applier<R> {
  private final Host host;
  private final StateMachine<R> machine;
  private final BiConsumer<Entry, List<R>> listener;
  private final NavigableMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();

  /// Committed, and not applied yet.
  private final Deque<Entry> backlog = new ArrayDeque<>();

  private long commitIndex = -1;
  private long appliedIndex = -1;
  private boolean isEmpty = true;
  private boolean isScheduled;
  private long stalledUntilNanos;

  /// @param listener receives each applied entry, and the outcomes of its commands
  Applier(Host host, StateMachine<R> machine, BiConsumer<Entry, List<R>> listener) {
    this.host = host;
    this.machine = machine;
    this.listener = listener;
    this.stalledUntilNanos = host.clock.nanos();
  }

  long commitIndex() {
    return commitIndex;
  }

  long appliedIndex() {
    return appliedIndex;
  }

  /// Whether the state has no command yet.
  boolean isEmpty() {
    return isEmpty;
  }

  void commit(Entry entry) {
    if (entry.index > commitIndex) {
      backlog.addAll(entry.after(Math.max(commitIndex, host.disk.snapshotIndex())));
      commitIndex = entry.index;
      schedule();
    }
  }

  void stall(Duration time) {
    stalledUntilNanos = host.clock.nanos() + time.toNanos();
  }

  CompletableFuture<Void> reached(long index) {
    return index <= appliedIndex
        ? CompletableFuture.completedFuture(null)
        : waiting.computeIfAbsent(index, _ -> new CompletableFuture<>());
  }

  private void schedule() {
    if (!isScheduled && appliedIndex < commitIndex) {
      isScheduled = true;
      int commands = backlog.isEmpty() ? 0 : backlog.getFirst().commands.size();
      Duration cost = host.group.commandCost().multipliedBy(commands);
      if (cost.isPositive()) {
        host.after(cost, this::step);
      } else {
        host.soon(this::step);
      }
    }
  }

  private void step() {
    long stalledNanos = stalledUntilNanos - host.clock.nanos();
    if (stalledNanos > 0) {
      host.after(Duration.ofNanos(stalledNanos), this::step);
      return;
    }
    isScheduled = false;
    if (!restoreSnapshot()) {
      apply(backlog.remove());
    }
    schedule();
  }

  private void apply(Entry entry) {
    Invariant.check(
        entry.index == appliedIndex + 1, "%s is applied after entry %d", entry, appliedIndex);
    machine.enterTerm(entry.term);
    List<R> outcomes = entry.commands.isEmpty() ? List.of() : machine.apply(entry.commands);
    isEmpty &= entry.commands.isEmpty();
    appliedIndex = entry.index;
    listener.accept(entry, outcomes);
    applied();
    if (appliedIndex - host.disk.snapshotIndex() >= host.group.settings.snapshotEntries()) {
      takeSnapshot();
    }
  }

  /// Replaces the state by the snapshot on the disk, and returns true, if that is newer.
  boolean restoreSnapshot() {
    Disk.Snapshot snapshot = host.disk.snapshot;
    if (snapshot == null || snapshot.at().index <= appliedIndex) {
      return false;
    }
    try {
      machine.restore(new ByteArrayInputStream(snapshot.state().shared()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot restore the snapshot at " + snapshot.at(), e);
    }
    machine.enterTerm(snapshot.at().term);
    isEmpty = false;
    appliedIndex = snapshot.at().index;
    commitIndex = Math.max(commitIndex, appliedIndex);
    backlog.removeIf(entry -> entry.index <= appliedIndex);
    applied();
    return true;
  }

  void takeSnapshot() {
    if (isEmpty || appliedIndex <= host.disk.snapshotIndex()) {
      return;
    }
    var out = new ByteArrayOutputStream();
    try {
      machine.capture().writeTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write a snapshot at entry " + appliedIndex, e);
    }
    host.disk.snapshot =
        new Disk.Snapshot(host.disk.last.upTo(appliedIndex), Bytes.owning(out.toByteArray()));
  }

  private void applied() {
    host.disk.highestAppliedIndex = Math.max(host.disk.highestAppliedIndex, appliedIndex);
    while (!waiting.isEmpty() && waiting.firstKey() <= appliedIndex) {
      waiting.pollFirstEntry().getValue().complete(null);
    }
  }
}
