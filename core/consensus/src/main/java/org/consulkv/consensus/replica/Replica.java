package org.consulkv.consensus.replica;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consensus.batch.Batch;
import org.consulkv.consensus.storage.SnapshotFiles;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.StateMachine;
import org.consulkv.ports.StateMachine.SnapshotImage;
import org.jspecify.annotations.Nullable;

/// The state machine and the index of its last applied entry. It outlives the Ratis server: a
/// restarted server applies the same entries again, which are skipped here, so that readers never
/// see an older state.
///
/// Threading: thread-safe; `lock` separates applying and capturing.
public final class Replica<R> {
  private static final CompletableFuture<Void> REACHED = CompletableFuture.completedFuture(null);

  private final StateMachine<R> machine;
  private final Consumer<? super Throwable> fatal;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile TermIndex applied = TermIndex.INITIAL_VALUE;
  private volatile long commands;
  private volatile @Nullable Restored restored;
  private final AtomicLong restoredBytes = new AtomicLong();
  private volatile Runnable onErasure = () -> {};
  private volatile Erasure erasure = new Erasure(0, -1);
  private final AppliedBytes bytes = new AppliedBytes();

  /// Futures that complete when an entry is applied, by its index.
  private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting =
      new ConcurrentSkipListMap<>();

  public Replica(StateMachine<R> machine, Consumer<? super Throwable> fatal) {
    this.machine = machine;
    this.fatal = fatal;
  }

  /// The state after an entry.
  ///
  /// @param commands number of commands applied since this process started
  /// @param bytes total length of these commands
  public record Captured(SnapshotImage image, TermIndex at, long commands, long bytes) {}

  /// @param index see [StateMachine#erasureIndex]
  /// @param entry no later entry has the erased data, nor does a snapshot that covers this one
  public record Erasure(long index, long entry) {}

  /// A snapshot that has replaced the state, with the counts of [Captured] at that time.
  record Restored(SnapshotFiles.Snapshot snapshot, long commands, long bytes) {}

  /// The snapshot that was restored last; null if there is none.
  @Nullable Restored restored() {
    return restored;
  }

  /// How much of its file the current or last restore has read.
  public long restoredBytes() {
    return restoredBytes.get();
  }

  /// Changes while entries are applied or a snapshot is restored. The value has no other meaning.
  public long progress() {
    return applied.getIndex() + restoredBytes.get();
  }

  /// The last applied entry.
  public TermIndex applied() {
    return applied;
  }

  /// Number of commands applied since this process started.
  long commands() {
    return commands;
  }

  /// Whether the state has no command yet.
  public boolean isEmpty() {
    return commands == 0 && restored == null;
  }

  /// See [StateMachine#stagedBytes].
  long stagedBytes() {
    return machine.stagedBytes();
  }

  /// Sizes of the applied entries.
  public AppliedBytes bytes() {
    return bytes;
  }

  /// The last erasure of the state.
  public Erasure erasure() {
    return erasure;
  }

  /// Sets the action that follows a change of the [#erasure]. It runs on the apply thread, and must
  /// not block.
  public void onErasure(Runnable action) {
    onErasure = action;
  }

  /// Applies an entry.
  ///
  /// @param local the batch of the entry, if its commands were proposed on this server
  public void apply(TermIndex at, @Nullable Batch<R> local, Supplier<List<Bytes>> commandsOfEntry) {
    if (local != null) {
      local.applying();
    }
    List<R> outcomes;
    lock.lock();
    try {
      if (!advances(at)) {
        return;
      }
      List<Bytes> entry = local == null ? commandsOfEntry.get() : local.commands();
      machine.enterTerm(at.getTerm());
      outcomes = machine.apply(entry);
      bytes.add(at.getIndex(), length(entry));
      long total = commands + entry.size();
      commands = total;
      applied = at;
      noteErasure();
    } catch (Throwable broken) { // an Error as well: nothing more may be applied
      fatal.accept(broken);
      throw broken;
    } finally {
      lock.unlock();
    }
    if (local != null) {
      local.complete(outcomes);
    }
    completeWaiting();
  }

  /// Completes when the entry with this index and all earlier ones are applied.
  public CompletableFuture<Void> reached(long index) {
    if (applied.getIndex() >= index) {
      return REACHED;
    }
    CompletableFuture<Void> here = waiting.computeIfAbsent(index, _ -> new CompletableFuture<>());
    if (applied.getIndex() >= index) {
      completeWaiting();
    }
    return here;
  }

  private void completeWaiting() {
    long index = applied.getIndex();
    Map.Entry<Long, CompletableFuture<Void>> first = waiting.firstEntry();
    while (first != null && first.getKey() <= index) {
      // Another thread may have removed it, and a new future may wait for the same index.
      if (waiting.remove(first.getKey(), first.getValue())) {
        first.getValue().complete(null);
      }
      first = waiting.firstEntry();
    }
  }

  /// Records an entry without commands as applied.
  public void skip(TermIndex at) {
    lock.lock();
    try {
      if (advances(at)) {
        machine.enterTerm(at.getTerm());
        applied = at;
      }
    } finally {
      lock.unlock();
    }
    completeWaiting();
  }

  public Captured capture() {
    lock.lock();
    try {
      return new Captured(machine.capture(), applied, commands, bytes.total());
    } finally {
      lock.unlock();
    }
  }

  public void restore(SnapshotFiles.Snapshot snapshot) throws IOException {
    restoredBytes.set(0);
    lock.lock();
    try (var in = snapshot.open(restoredBytes::addAndGet)) {
      machine.restore(in);
      machine.enterTerm(snapshot.at().getTerm());
      applied = snapshot.at();
      restored = new Restored(snapshot, commands, bytes.total());
      noteErasure();
    } finally {
      lock.unlock();
    }
    completeWaiting();
  }

  private void noteErasure() {
    long index = machine.erasureIndex();
    if (index != erasure.index()) {
      erasure = new Erasure(index, applied.getIndex());
      onErasure.run();
    }
  }

  private static long length(List<Bytes> commands) {
    long length = 0;
    for (Bytes command : commands) {
      length += command.length();
    }
    return length;
  }

  private boolean advances(TermIndex at) {
    long last = applied.getIndex();
    Invariant.check(
        at.getIndex() <= last + 1, "entry %d is applied after entry %d", at.getIndex(), last);
    return at.getIndex() > last;
  }
}
