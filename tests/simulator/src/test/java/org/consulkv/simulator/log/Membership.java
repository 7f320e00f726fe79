package org.consulkv.simulator.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.consulkv.consensus.batch.Batcher;
import org.consulkv.ports.LogException;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.ports.LogMembership;
import org.consulkv.ports.LogStatus.Peer;

/// Changes the members of a [LogGroup] and its leader, with the refusals and timeouts of
/// `RatisMembership`. A configuration differs from the previous one by one server, and counts as
/// soon as it is appended.
///
/// Threading: confined to the simulation's thread.
final class Membership implements LogMembership {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);

  private final Host host;
  private final Consensus consensus;
  private final Batcher<?> batcher;

  /// The term in which a change is running; 0 if there is none.
  private long changingInTerm;

  Membership(Host host, Consensus consensus, Batcher<?> batcher) {
    this.host = host;
    this.consensus = consensus;
    this.batcher = batcher;
  }

  @Override
  public CompletableFuture<Void> put(Peer peer) {
    return alone(() -> {
      List<Peer> before = host.disk.last.peers;
      if (before.contains(peer)) {
        return CompletableFuture.completedFuture(null);
      }
      if (!peer.voter() && peer.id().equals(host.id)) {
        return fail(Reason.REFUSED, "the leader must be a voter; transfer leadership first");
      }
      long term = consensus.term();
      boolean changesRole =
          before.stream().anyMatch(it -> it.id().equals(peer.id()) && it.voter() != peer.voter());
      return changesRole
          ? configure(without(peer.id())).thenCompose(_ -> add(peer, term))
          : add(peer, term);
    });
  }

  private CompletableFuture<Void> add(Peer peer, long term) {
    long needed = consensus.commitIndex();
    consensus.setJoining(peer.id());
    return await(
            () -> !leadsIn(term) || consensus.acknowledgedIndex(peer.id()) >= needed,
            CATCH_UP_TIMEOUT)
        .thenCompose(caughtUp -> {
          if (!leadsIn(term)) {
            return notLeader();
          }
          consensus.setJoining(null);
          if (!caughtUp) {
            return fail(
                Reason.REFUSED,
                "the server was not added, because it did not catch up with the log");
          }
          List<Peer> after = without(peer.id());
          after.add(peer);
          return configure(after);
        });
  }

  @Override
  public CompletableFuture<Void> remove(String id) {
    return alone(() -> configure(without(id)));
  }

  private List<Peer> without(String id) {
    var others = new ArrayList<>(host.disk.last.peers);
    others.removeIf(peer -> peer.id().equals(id));
    return others;
  }

  /// Like Ratis, it reports a lost leadership as `NO_LEADER` although the entry may still be
  /// committed.
  private CompletableFuture<Void> configure(List<Peer> members) {
    if (members.equals(host.disk.last.peers)) {
      return CompletableFuture.completedFuture(null);
    }
    if (members.stream().noneMatch(Peer::voter)) {
      return fail(Reason.REFUSED, "cannot remove the last voter");
    }
    Entry entry = host.disk.last.configure(consensus.term(), members);
    consensus.append(entry);
    BooleanSupplier isCommitted =
        () -> consensus.commitIndex() >= entry.index && host.disk.last.contains(entry);
    return await(() -> isCommitted.getAsBoolean() || !leadsIn(entry.term), Duration.ofDays(1))
        .thenCompose(_ ->
            isCommitted.getAsBoolean() ? CompletableFuture.completedFuture(null) : notLeader());
  }

  @Override
  public CompletableFuture<Void> transferLeadership(String id) {
    return alone(() -> {
      List<String> targets = new ArrayList<>(host.disk.last.voters());
      targets.remove(host.id);
      Duration recently = host.group.settings.electionTimeout();
      targets.removeIf(it -> id.isEmpty() ? !consensus.hasResponded(it, recently) : !it.equals(id));
      if (targets.isEmpty()) {
        return fail(
            Reason.REFUSED,
            id.isEmpty()
                ? "no other voter is reachable"
                : id + " is not another voter of this cluster");
      }
      return transfer(targets.get((int) host.random.below(targets.size())));
    });
  }

  /// Commands wait meanwhile, and are then refused without an effect.
  private CompletableFuture<Void> transfer(String target) {
    long term = consensus.term();
    CompletableFuture<Void> idle = batcher.pause();
    BooleanSupplier isUpToDate =
        () -> idle.isDone() && consensus.acknowledgedIndex(target) == host.disk.last.index;
    return await(() -> !leadsIn(term) || isUpToDate.getAsBoolean(), TRANSFER_TIMEOUT)
        .thenCompose(inTime -> {
          if (!inTime || !leadsIn(term)) {
            return CompletableFuture.completedFuture(false);
          }
          host.send(
              target,
              other -> {
                if (other.consensus.term() == term) {
                  other.consensus.stand();
                }
              });
          return await(() -> consensus.leader().equals(Optional.of(target)), TRANSFER_TIMEOUT);
        })
        .thenCompose(tookOver -> {
          batcher.resume();
          if (!tookOver) {
            return fail(Reason.REFUSED, "the chosen server did not take over the leadership");
          }
          host.report(LogEvent.LEADERSHIP_TRANSFERRED);
          return CompletableFuture.completedFuture(null);
        });
  }

  @Override
  public boolean isChanging() {
    return consensus.leads()
        && (changingInTerm == consensus.term()
            || host.disk.last.peersIndex > consensus.commitIndex());
  }

  private CompletableFuture<Void> alone(Supplier<CompletableFuture<Void>> change) {
    if (!consensus.leads() || host.isStopped()) {
      return notLeader();
    }
    if (isChanging()) {
      return fail(
          Reason.CHANGING, "another change of the Raft members or of the leader is in progress");
    }
    long term = consensus.term();
    changingInTerm = term;
    return change
        .get()
        .whenComplete((_, _) -> changingInTerm = changingInTerm == term ? 0 : changingInTerm);
  }

  private boolean leadsIn(long term) {
    return consensus.leads() && consensus.term() == term;
  }

  /// Completes with whether the condition became true in time. Changes are rare enough for polling.
  private CompletableFuture<Boolean> await(BooleanSupplier condition, Duration left) {
    var result = new CompletableFuture<Boolean>();
    check(condition, left, result);
    return result;
  }

  private void check(BooleanSupplier condition, Duration left, CompletableFuture<Boolean> result) {
    if (condition.getAsBoolean() || !left.isPositive()) {
      result.complete(condition.getAsBoolean());
    } else {
      host.after(CHECK_INTERVAL, () -> check(condition, left.minus(CHECK_INTERVAL), result));
    }
  }

  private static CompletableFuture<Void> notLeader() {
    return fail(Reason.NO_LEADER, "this server is not the leader");
  }

  private static CompletableFuture<Void> fail(Reason reason, String why) {
    return CompletableFuture.failedFuture(new LogException(reason, why));
  }
}
