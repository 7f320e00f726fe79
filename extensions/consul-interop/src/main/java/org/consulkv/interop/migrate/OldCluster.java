package org.consulkv.interop.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.consulkv.interop.migrate.OldServer.Raft;
import org.consulkv.process.CommandError;

/// Takes a snapshot with every acknowledged write from Consul, which has no read-only mode.
///
/// The followers stop one at a time, and the leader confirms its leadership before each, as long as
/// it has a quorum. At the last confirmation the running voters are a bare quorum, so no entry is
/// committed afterwards without reaching the leader's log. If that log ends in the leader's own
/// term, it has acknowledged all such entries itself, and it applies an entry before it does that.
///
/// Threading: confined to one thread.
final class OldCluster {
  private final OldServer leader;
  private final List<OldServer> running;
  private final Duration limit;
  private long term;
  private long votersAtConfirmation;
  private long pausedNanos;
  private long saved;

  /// @param limit for each wait
  OldCluster(List<OldServer> servers, Duration limit) {
    this.limit = limit;
    running = new ArrayList<>(servers);
    leader =
        servers.stream()
            .filter(server -> server.raft().leads())
            .findFirst()
            .orElseThrow(() ->
                new CommandError(
                    "None of the servers in -from is the leader. Start all Consul servers, and name"
                        + " them all."));
  }

  OldServer leader() {
    return leader;
  }

  /// When the stop began that ended the quorum.
  long pausedNanos() {
    return pausedNanos;
  }

  /// @param stop returns when the server has stopped
  void stopFollowers(Consumer<OldServer> stop) {
    Raft first = leader.raft();
    term = first.term();
    List<OldServer> followers =
        running.stream()
            .filter(server -> !server.id().equals(leader.id()))
            .sorted(Comparator.comparing(server -> first.voters().contains(server.id())))
            .toList();
    for (OldServer follower : followers) {
      Raft raft = leader.raft();
      long voters = running.stream().filter(it -> raft.voters().contains(it.id())).count();
      if (voters >= raft.quorum()) {
        confirmLeadership();
        votersAtConfirmation = voters;
        pausedNanos = System.nanoTime();
      }
      stop.accept(follower);
      running.removeIf(server -> server.id().equals(follower.id()));
    }
  }

  private void confirmLeadership() {
    leader.api().get("/v1/operator/raft/configuration").param("consistent", "").sendOk().close();
    Raft raft = leader.raft();
    if (!raft.leads() || raft.term() != term) {
      throw new CommandError(leader.name() + " is no longer the leader");
    }
  }

  /// Saves the state that is probably final, while the leader still waits for its followers.
  void saveState(FileChannel file) throws IOException {
    saved = save(file);
  }

  /// Waits until the leader can commit nothing more, and returns whether the last [#saveState] has
  /// all that it committed. If not, the next one will.
  ///
  /// @param requireStopped throws if a follower runs again, which could keep the quorum
  boolean awaitFinalState(Runnable requireStopped) {
    Requests.await(
        limit,
        "for " + leader.name() + " to lose its quorum",
        () -> {
          boolean lost = hasLostQuorum();
          if (!lost) {
            requireStopped.run();
          }
          return lost;
        });
    Raft last = leader.raft();
    if (last.lastTerm() != term || votersAtConfirmation > last.quorum()) {
      throw new CommandError(
          "The leader or the voters of Consul have changed, so "
              + leader.name()
              + " may lack acknowledged writes");
    }
    return last.committed() == saved;
  }

  /// Whether the former leader has committed nothing since [#saveState].
  boolean isUnchanged() {
    Raft raft = leader.raft();
    return !raft.leads() && raft.lastTerm() == term && raft.committed() == saved;
  }

  private boolean hasLostQuorum() {
    Raft raft = leader.raft();
    if (raft.voters().size() < 2) {
      throw new CommandError(
          "The followers have left the Raft group, so "
              + leader.name()
              + " accepts writes alone. Stop them without \"consul leave\" and leave_on_terminate");
    }
    return !raft.leads();
  }

  /// Returns an index up to which the file has all entries.
  private long save(FileChannel file) throws IOException {
    long[] committed = new long[1];
    Requests.await(
        limit,
        "for " + leader.name() + " to apply its log",
        () -> {
          Raft raft = leader.raft();
          committed[0] = raft.committed();
          return raft.applied();
        });
    String _ = Requests.download(leader.api().get("/v1/snapshot").param("stale", ""), file);
    return committed[0];
  }
}
