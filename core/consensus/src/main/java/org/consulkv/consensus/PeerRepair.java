package org.consulkv.consensus;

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

/// Replaces the files of a damaged server by the leader's state (ADR 0611). Ratis is stopped
/// meanwhile, so the server neither votes nor acknowledges.
///
/// The leader must have a later term than this server ever had. It has then never counted this
/// server, and its state has all that this server helped to commit.
///
/// Threading: thread-safe. Attempts run on the thread of the supervisor, which owns the fields that
/// are not volatile.
final class PeerRepair {
  private static final Logger LOG = LoggerFactory.getLogger(PeerRepair.class);
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration FIRST_REPORTS = Duration.ofSeconds(3);

  /// The files are checked again, because errors of reads may end or the operator may restore them.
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
  interface Reopener {
    /// @throws DamagedLogException if the files are still damaged
    void reopen() throws IOException;
  }

  PeerRepair(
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
  ServerCondition condition() {
    return condition;
  }

  /// See [HealthReport#staleTerm].
  long staleTerm() {
    return staleTerm;
  }

  String ticketHash() {
    return ticketHash;
  }

  /// Reports the damage, while Ratis may still be closing.
  void announce(ServerCondition found) {
    damage = found;
    condition = found;
  }

  /// Starts to repair. Ratis must be closed.
  ///
  /// @param term the latest term of this server; empty if that is lost
  void start(ServerCondition found, OptionalLong term) {
    announce(found);
    ownTerm = term;
    ticket = new SystemRandomSource().uuid().toString();
    ticketHash = StateTransfer.hash(ticket);
    startedNanos = System.nanoTime();
    checkedNanos = startedNanos;
    fetches = 0;
    task.startAfter(POLL);
  }

  void close() {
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

  /// Returns the leader, if it may repair this server now.
  private Optional<String> source() throws IOException {
    Optional<String> refusal = directory.quarantine().refusal();
    if (refusal.isPresent()) {
      return waitBecause(refusal.get(), List.of());
    }
    staleTerm = ownTerm.orElse(0);
    Map.Entry<String, HealthReport> leader = rpc.reports().leader().orElse(null);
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
      ownTerm = electorate.reports().values().stream().mapToLong(HealthReport::term).max();
      return Optional.empty();
    }
    return leader.getValue().term() > staleTerm ? Optional.of(leader.getKey()) : Optional.empty();
  }

  private Optional<String> waitBecause(String reason, List<String> awaited) {
    condition = new ServerCondition(damage.cause(), damage.detail() + "; " + reason, awaited);
    return Optional.empty();
  }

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
        .log("replaced the damaged files by the state of the leader");
  }

  private void finish() {
    task.stop();
    staleTerm = 0;
    ticketHash = "";
    announce(ServerCondition.HEALTHY);
  }
}
