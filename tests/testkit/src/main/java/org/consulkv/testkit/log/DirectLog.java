package org.consulkv.testkit.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogStatus;
import org.consulkv.ports.ReplicatedLog;
import org.consulkv.ports.StateMachine;
import org.jspecify.annotations.Nullable;

/// A log with one server that applies a command on the proposing thread before `propose` returns.
/// Tests control leadership and failures.
///
/// Threading: thread-safe; guarded by its own lock. Another one orders the calls of the listeners,
/// which may wait for a thread that proposes.
public final class DirectLog<R> implements ReplicatedLog<R> {
  private final StateMachine<R> machine;
  private final List<LeadershipListener> listeners = new ArrayList<>();
  private final List<LogStatus.Peer> peers =
      new ArrayList<>(List.of(new LogStatus.Peer("node", "127.0.0.1:8300", true)));
  private @Nullable LogException failure;
  private boolean leader;
  private @Nullable Duration sinceContact;
  private long entries;
  private long term;
  private long awaited;
  private final ScriptedHealth health = new ScriptedHealth();
  private Optional<String> otherLeader = Optional.empty();
  private volatile boolean behind;
  private Supplier<CompletableFuture<Void>> catchUp = () -> CompletableFuture.completedFuture(null);
  private @Nullable Bytes overtaking;
  private @Nullable CompletableFuture<?> held;
  private volatile BooleanSupplier readers = () -> true;
  private volatile CompletableFuture<Void> deferred = NOTHING_DEFERRED;

  public DirectLog(StateMachine<R> machine) {
    this.machine = machine;
  }

  @Override
  public void setReaders(BooleanSupplier hasReaders) {
    readers = hasReaders;
  }

  public boolean hasReaders() {
    return readers.getAsBoolean();
  }

  /// Acts like a follower that has put off entries, until the result is completed.
  public CompletableFuture<Void> defer() {
    deferred = new CompletableFuture<>();
    return deferred;
  }

  @Override
  public CompletableFuture<Void> deferredApplied() {
    return deferred;
  }

  /// Gains or loses leadership and notifies the listeners.
  public void lead(boolean leads) {
    change(leads, () -> {});
  }

  /// Gains leadership, and runs an action before it notifies the listeners. A real log serves the
  /// requests that have waited for a leader at that time.
  public void leadAfter(Runnable action) {
    change(true, action);
  }

  private void change(boolean leads, Runnable action) {
    synchronized (listeners) {
      synchronized (this) {
        leader = leads;
        term += leads ? 1 : 0;
      }
      action.run();
      List.copyOf(listeners).forEach(listener -> listener.leads(leads));
    }
  }

  /// Follows a leader on another server: reads still work, writes fail.
  ///
  /// @param lastContact time since the last contact with that leader
  public void follow(Duration lastContact) {
    synchronized (this) {
      sinceContact = lastContact;
    }
    lead(false);
  }

  /// Sets the leader that this log names while it follows.
  public synchronized void nameLeader(@Nullable String id) {
    otherLeader = Optional.ofNullable(id);
  }

  /// Makes barriers wait until a follower has applied what the leader has committed.
  public synchronized void beforeBarrier(Supplier<CompletableFuture<Void>> action) {
    catchUp = action;
  }

  /// Makes [#tryReadBarrier] report that entries are missing.
  public void fallBehind() {
    behind = true;
  }

  @Override
  public CompletableFuture<Boolean> tryReadBarrier() {
    return readBarrier().thenApply(_ -> !behind);
  }

  @Override
  public ScriptedHealth health() {
    return health;
  }

  /// Adds a member to the status; nothing is sent to it.
  public synchronized void addPeer(String id, boolean voter) {
    peers.add(new LogStatus.Peer(id, id + ":8300", voter));
  }

  /// Makes all proposals and barriers fail until it is called with null.
  public synchronized void failWith(@Nullable Reason reason) {
    failure = reason == null ? null : new LogException(reason, "as the test asked");
  }

  /// Applies this command just before the next one that is proposed.
  public synchronized void overtakeNext(Bytes command) {
    overtaking = command;
  }

  /// Holds the next command until the future completes, and loses it if that fails.
  public synchronized void holdNext(CompletableFuture<?> until) {
    held = until;
  }

  @Override
  public synchronized CompletableFuture<R> propose(Bytes command) {
    CompletableFuture<?> until = held;
    held = null;
    return until == null ? append(command) : until.thenCompose(_ -> append(command));
  }

  private synchronized CompletableFuture<R> append(Bytes command) {
    LogException refused = refusal();
    if (refused != null) {
      return CompletableFuture.failedFuture(refused);
    }
    Bytes first = overtaking;
    if (first != null) {
      overtaking = null;
      entries++;
      var _ = machine.apply(List.of(first));
    }
    entries++;
    return CompletableFuture.completedFuture(machine.apply(List.of(command)).getFirst());
  }

  @Override
  public synchronized CompletableFuture<Void> readBarrier() {
    LogException refused = sinceContact == null ? refusal() : failure;
    return refused == null ? catchUp.get() : CompletableFuture.failedFuture(refused);
  }

  private @Nullable LogException refusal() {
    if (failure != null) {
      return failure;
    }
    return leader ? null : new LogException(Reason.NO_LEADER, "not the leader");
  }

  @Override
  public synchronized LogStatus status() {
    return new LogStatus(
        "node",
        leader ? LogStatus.Role.LEADER : LogStatus.Role.FOLLOWER,
        leader ? Optional.of("node") : otherLeader,
        List.copyOf(peers),
        0,
        term,
        entries,
        term,
        entries,
        entries,
        0,
        0,
        0,
        sinceContact == null || leader ? Duration.ZERO : sinceContact);
  }

  @Override
  public synchronized CompletableFuture<Void> reached(long index) {
    awaited = Math.max(awaited, index);
    return CompletableFuture.completedFuture(null);
  }

  /// The greatest log index for which [#reached] was called.
  public synchronized long awaited() {
    return awaited;
  }

  @Override
  public void onLeadership(LeadershipListener listener) {
    synchronized (listeners) {
      listeners.add(listener);
      if (leader) {
        listener.leads(true);
      }
    }
  }

  @Override
  public CompletableFuture<Void> compact() {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public void close() {}
}
