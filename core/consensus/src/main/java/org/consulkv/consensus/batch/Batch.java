package org.consulkv.consensus.batch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.RequestTrace.Phase;

/// The commands that share one log entry.
///
/// Threading: thread-safe. A batch completes once, on any thread; later calls of [#complete] and
/// [#fail] have no effect.
public final class Batch<R> {
  private final Batcher<R> owner;
  private final List<Proposal<R>> proposals;
  private final long startNanos;

  /// As `startNanos`, by the clock of traces.
  private final long formedNanos = RequestTrace.nowNanos();

  private final AtomicBoolean done = new AtomicBoolean();

  /// Set when the entry may be in the log: a later failure leaves the outcome unknown.
  private volatile boolean appended;

  /// Returns the index of the entry; greater than any index until it has one.
  private volatile LongSupplier index = () -> Long.MAX_VALUE;

  /// When the entry was on this server's disk, and when applying it began; 0 until then.
  private volatile long syncedNanos;

  private volatile long applyingNanos;

  /// A command and the future of its outcome, in one object because every write allocates one.
  static final class Proposal<R> extends CompletableFuture<R> {
    private final Bytes command;
    final RequestTrace trace = RequestTrace.current();

    Proposal(Bytes command) {
      this.command = command;
    }

    Bytes command() {
      return command;
    }

    /// Dependent stages need no command, so they are plain futures.
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
      return new CompletableFuture<>();
    }
  }

  Batch(Batcher<R> owner, List<Proposal<R>> proposals, long startNanos) {
    this.startNanos = startNanos;
    this.owner = owner;
    this.proposals = proposals;
  }

  public List<Bytes> commands() {
    var commands = new ArrayList<Bytes>(proposals.size());
    for (Proposal<R> proposal : proposals) {
      commands.add(proposal.command());
    }
    return commands;
  }

  /// When the batch was formed.
  long startNanos() {
    return startNanos;
  }

  int size() {
    return proposals.size();
  }

  /// Total length of the commands.
  public long bytes() {
    long bytes = 0;
    for (Proposal<R> proposal : proposals) {
      bytes += proposal.command().length();
    }
    return bytes;
  }

  public void appended(LongSupplier indexOfEntry) {
    index = indexOfEntry;
    appended = true;
  }

  /// Notes that the entries up to this index are on this server's disk.
  public void synced(long lastIndex) {
    if (syncedNanos == 0 && index.getAsLong() <= lastIndex) {
      syncedNanos = RequestTrace.nowNanos();
    }
  }

  public void applying() {
    applyingNanos = RequestTrace.nowNanos();
  }

  List<Proposal<R>> proposals() {
    return proposals;
  }

  /// Attributes the time of this entry to a request that has waited for it. The leader syncs an
  /// entry while it replicates it, and a commit needs both. So replication is the time that a
  /// majority needed beyond the leader's own sync.
  ///
  /// @param next the phase of the request from now on
  void attribute(RequestTrace trace, Phase next) {
    trace.enter(Phase.DISK, formedNanos);
    if (syncedNanos != 0) {
      trace.enter(Phase.REPLICATION, syncedNanos);
    }
    if (applyingNanos != 0) {
      trace.enter(Phase.APPLY, applyingNanos);
    }
    trace.enter(next);
  }

  public boolean mayBeApplied() {
    return appended;
  }

  public boolean isDone() {
    return done.get();
  }

  /// Completes every proposal with its outcome. The next entry is appended first, so that the disk
  /// is busy while responses are written.
  public void complete(List<R> outcomes) {
    Invariant.check(
        outcomes.size() == proposals.size(),
        "%d outcomes for %d commands",
        outcomes.size(),
        proposals.size());
    if (done.compareAndSet(false, true)) {
      owner.completed(this);
      for (int i = 0; i < outcomes.size(); i++) {
        attribute(
            proposals.get(i).trace, Phase.APPLY); // a large command continues in the background
        proposals.get(i).complete(outcomes.get(i));
      }
    }
  }

  public void fail(LogException reason) {
    if (done.compareAndSet(false, true)) {
      owner.completed(this);
      for (Proposal<R> proposal : proposals) {
        attribute(proposal.trace, Phase.QUEUE);
        proposal.completeExceptionally(reason);
      }
    }
  }
}
