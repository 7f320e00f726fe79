package org.consulkv.consensus.repair;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.ratis.server.protocol.TermIndex;
import org.consulkv.consensus.peer.Electorate;
import org.consulkv.consensus.peer.PeerHealth;
import org.consulkv.consensus.ratis.RaftRpc;
import org.consulkv.consensus.replica.SnapshotScheduler;
import org.consulkv.consensus.storage.DamagedLogException;
import org.consulkv.consensus.storage.LogDirectory;
import org.consulkv.ports.Invariant;
import org.consulkv.ports.LogException;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.ServerCondition.Cause;
import org.consulkv.ports.SystemRandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.consulkv.ports.rpc.RpcException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the files of a damaged server with the leader's state (ADR 0611).
///
/// The server cannot start empty and catch up through Raft. It would forget the entries that it
/// acknowledged and the votes that it gave, and would pass through old configurations in which it
/// may be the only voter. So Ratis stays stopped, and the repair goes through these states:
///
/// - Waiting for a leader, which the other servers must elect. `PeerReports` names it.
/// - Recovering the term, only if that is lost: waits until every other voter reports a term, and
///   takes the highest. Two voters that have both lost theirs therefore wait for the operator.
/// - Waiting for a later term. The server reports its own as [#staleTerm], and a leader of that
///   term gives up leadership (see `StepDownPolicy`).
/// - Fetching: [StateTransfer] copies the leader's state into a separate directory and verifies it.
/// - Replacing: [LogDirectory] swaps the directories, and Ratis starts again.
///
/// A failed attempt is retried with backoff. Before each fetch, and every 15 seconds while waiting,
/// the existing files are tried again, and the repair ends if they can be used. Nothing is fetched
/// while the `Quarantine` counts too many recent repairs.
///
/// Invariants:
///
/// - The server neither votes nor acknowledges until Ratis starts again.
/// - The old files stay in place until the copy is synced and verified.
/// - The last entry of the copy has a later term than any in which this server voted or
///   acknowledged. That also holds for a recovered term, because each candidate and leader stores
///   its term before it contacts others.
///
/// The last invariant makes the repair safe. The leader of such a term has never counted an
/// acknowledgement of this server. A state that includes an entry of that term includes all entries
/// committed in earlier terms, so the server regains all that it helped to commit. It restarts in
/// that term with a vote for that leader, so it cannot vote twice in any term.
///
/// Threading: thread-safe. Attempts run on the thread of the supervisor, which owns the fields that
/// are not volatile.
public final class PeerRepair {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRepair.class);
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration FIRST_REPORTS = Duration.ofSeconds(3);

  /// Interval at which the existing files are checked again: a read error may be temporary, or the
  /// operator may have restored them.
  private static final Duration RECHECK = Duration.ofSeconds(15);

  /// Each attempt may cost the leader a whole snapshot.
  private static final Backoff BACKOFF =
      Backoff.doubling(Duration.ofMillis(500), Duration.ofMinutes(1));

  private final String self;
  private final LogDirectory directory;
  private final SnapshotScheduler<?> snapshots;
  private final RaftRpc rpc;
  private final Reopener log;
  private final PeriodicTask task;
  private volatile ServerCondition damage = ServerCondition.HEALTHY;
  private volatile ServerCondition condition = ServerCondition.HEALTHY;
  private volatile long staleTerm;
  private volatile String ticketHash = "";
  private String ticket = "";
  private OptionalLong ownTerm = OptionalLong.empty();
  private long startedNanos;
  private long checkedNanos;
  private int fetches;

  /// Starts Ratis again.
  public interface Reopener {
    /// @throws DamagedLogException if the files are still damaged
    void reopen() throws IOException;
  }

  public PeerRepair(
      String self,
      LogDirectory directory,
      SnapshotScheduler<?> snapshots,
      RaftRpc rpc,
      Reopener log,
      Timers timers,
      Executor thread) {
    this.self = self;
    this.directory = directory;
    this.snapshots = snapshots;
    this.rpc = rpc;
    this.log = log;
    this.task =
        new PeriodicTask(
                "log_repair", timers, BACKOFF, _ -> CompletableFuture.completedFuture(attempt()))
            .on(thread);
  }

  /// Healthy unless the server needs a repair.
  public ServerCondition condition() {
    return condition;
  }

  /// See [PeerHealth#staleTerm].
  public long staleTerm() {
    return staleTerm;
  }

  /// Returns the hash of the secret with which this server requests the state; empty outside a
  /// repair. The leader reads it from this server's [PeerHealth] to authenticate the request.
  public String ticketHash() {
    return ticketHash;
  }

  /// Reports the damage, while Ratis may still be closing.
  public void announce(ServerCondition found) {
    damage = found;
    condition = found;
  }

  /// Starts to repair. Ratis must be closed.
  ///
  /// @param term the latest term of this server; empty if that is lost
  public void start(ServerCondition found, OptionalLong term) {
    announce(found);
    ownTerm = term;
    ticket = new SystemRandomSource().uuid().toString();
    ticketHash = StateTransfer.hash(ticket);
    startedNanos = System.nanoTime();
    checkedNanos = startedNanos;
    fetches = 0;
    task.startAfter(POLL);
  }

  public void close() {
    task.close();
  }

  private Duration attempt() {
    try {
      Optional<String> source = source();
      boolean recheck = source.isPresent() || System.nanoTime() - checkedNanos > RECHECK.toNanos();
      if (recheck && reopensAsItIs()) {
        finish();
      } else if (source.isPresent()) {
        fetches++;
        replaceFiles(source.get());
        log.reopen();
        finish();
      }
      return POLL;
    } catch (IOException | RpcException | LogException e) {
      waitBecause("the repair failed: " + e.getMessage(), List.of());
      return BACKOFF.pause(fetches + 1);
    }
  }

  /// Returns the leader to fetch the state from; empty while the repair must wait. Also recovers a
  /// lost term, and updates [#staleTerm] and the reported reason for waiting.
  private Optional<String> source() throws IOException {
    Optional<String> refusal = directory.quarantine().refusal();
    if (refusal.isPresent()) {
      return waitBecause(refusal.get(), List.of());
    }
    staleTerm = ownTerm.orElse(0);
    Map.Entry<String, PeerHealth> leader = rpc.reports().leader().orElse(null);
    if (leader == null) {
      // The reports of the others need a moment to arrive.
      boolean justStarted = System.nanoTime() - startedNanos < FIRST_REPORTS.toNanos();
      return justStarted
          ? Optional.empty()
          : waitBecause("the repair needs a leader, elected by the other servers", List.of());
    }
    if (ownTerm.isEmpty()) {
      // Every candidate for which this server voted has stored that term or a later one.
      var electorate = new Electorate(leader.getValue().voters(), rpc.reports().all());
      List<String> silent = electorate.without(self, peer -> peer.term() > 0);
      if (!silent.isEmpty()) {
        return waitBecause("the repair needs the terms of all voters", silent);
      }
      ownTerm = electorate.reports().values().stream().mapToLong(PeerHealth::term).max();
      return Optional.empty();
    }
    return leader.getValue().term() > staleTerm ? Optional.of(leader.getKey()) : Optional.empty();
  }

  private Optional<String> waitBecause(String reason, List<String> awaited) {
    condition = new ServerCondition(damage.cause(), damage.detail() + "; " + reason, awaited);
    return Optional.empty();
  }

  /// Tries to start Ratis on the existing files. Returns false if they are still damaged.
  private boolean reopensAsItIs() throws IOException {
    try {
      log.reopen();
      return true;
    } catch (DamagedLogException still) {
      checkedNanos = System.nanoTime();
      return false;
    }
  }

  private void replaceFiles(String leader) throws IOException {
    Invariant.check(ownTerm.orElse(-1) == staleTerm, "fetching before the own term is known");
    condition = new ServerCondition(Cause.FETCHING_STATE, damage.detail());
    TermIndex at = StateTransfer.fetch(rpc, self, leader, ticket, directory.newReplacement());
    if (at.getTerm() <= staleTerm) {
      throw new IOException("the leader sent the state of an earlier term");
    }
    snapshots.suspend();
    Path aside = directory.replace();
    LOG.atInfo()
        .addKeyValue("leader", leader)
        .addKeyValue("index", at.getIndex() + 1)
        .addKeyValue("damaged_files", aside)
        .log("replaced the corrupt files with the leader's state");
  }

  private void finish() {
    task.stop();
    staleTerm = 0;
    ticketHash = "";
    announce(ServerCondition.HEALTHY);
  }
}
