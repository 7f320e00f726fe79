package org.consulkv.rollout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.consulkv.base.text.Quoting;
import org.consulkv.rollout.Instance.State;
import org.jspecify.annotations.Nullable;

/// Decides when one instance may load one change. It has no clock and does no I/O: the caller shows
/// it lists of instances until the decision is no longer [Wait].
///
/// Each instance decides alone, from a list that it reads at its own time. They still agree:
///
/// - Those that lack the change form a queue in the order of registration. One that has got its
///   turn stays in the queue until it publishes the change, so those behind it count it all along.
/// - The order changes with the health of the instances. So one goes only on a list that has its
///   own claim, and counts all claims as ahead of it. Of any two, at least one sees the other.
/// - What counts is versions, not writes. So a further write makes no further canary.
/// - Only an instance that failed before the files changed skips the queue, because they may be its
///   repair. A later failure puts it at the end, so an outage that hits all opens no wave.
///
/// Threading: confined to one thread.
public final class Turn {

  /// How long, beyond the bake time, it waits for a peer that may never act: one with a fault, and
  /// one on probation in maintenance.
  static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Comparator<Peer> ORDER =
      Comparator.comparing((Peer peer) -> peer.is(State.FAILING))
          .thenComparing(Peer::standsAside)
          .thenComparing(Peer::hasFault)
          .thenComparing(peer -> !peer.restartsInWave())
          .thenComparing(peer -> !peer.restartsAtRisk())
          .thenComparingLong(peer -> peer.instance().createIndex())
          .thenComparing(Peer::name);

  /// What the instance does next.
  public sealed interface Decision {}

  /// A decision that ends the waiting.
  public sealed interface Verdict extends Decision {}

  /// It loads the change.
  public record Go(int wave) implements Verdict {}

  /// It looks again when the list changes, or else after some time.
  ///
  /// @param remaining the time after which it may go if nothing changes; null if that is unknown
  public record Wait(String reason, @Nullable Duration remaining) implements Decision {}

  /// It publishes its [#claim], and looks again when the list changes.
  public record Claim() implements Decision {}

  /// It never loads this change.
  public record Halt(Publication.Stop stop) implements Verdict {}

  private final Publication own;
  private final Revision change;
  private final long filesIndex;
  private final Revision retry;

  private final Duration patience;

  /// The wave that was open in the last list; [Waves#NONE] without one.
  private int wave = Waves.NONE;

  private long waveSinceNanos;
  private String claim = "";

  /// The turn for a folder without a retry.
  public Turn(Publication own, Revision change, Duration bake) {
    this(own, change, Revision.NONE, bake);
  }

  /// The turn for a write that has changed the files.
  public Turn(Publication own, Revision change, Revision retry, Duration bake) {
    this(own, change, change.index(), retry, bake);
  }

  /// @param own the publication of the instance, in the cluster of the change
  /// @param filesIndex the index since which the folder has had the files of the change
  /// @param retry that of the folder, or [Revision#NONE]
  public Turn(Publication own, Revision change, long filesIndex, Revision retry, Duration bake) {
    this.filesIndex = filesIndex;
    this.own = own;
    this.change = change;
    this.retry = retry;

    patience = bake.plus(PATIENCE);
  }

  /// Records that the list could not be read. What happened meanwhile is unknown, so the patience
  /// starts again.
  public void loseSight() {
    wave = Waves.NONE;
  }

  /// What the instance must publish as its claim after the last decision; empty for none.
  public String claim() {
    return claim;
  }

  /// May be called after [Go], to learn whether that still holds.
  ///
  /// @param instances all of the service, read after the change was
  public Decision observe(List<Instance> instances, long nowNanos) {
    List<Peer> peers = peers(instances, nowNanos);
    Decision decision = decide(peers, nowNanos);
    if (!(decision instanceof Go go) || go.wave() == Waves.NONE) {
      claim = "";
      return decision;
    }
    if (claim.isEmpty()) {
      claim = Long.toHexString(nowNanos); // a list may still have one that it has withdrawn
    }
    boolean isListed =
        first(peers, it -> isSelf(it) && it.published().claim().equals(claim)).isPresent();
    return isListed ? go : new Claim();
  }

  private boolean isSelf(Peer peer) {
    return peer.published().process().equals(own.process());
  }

  private Decision decide(List<Peer> peers, long nowNanos) {
    Peer self = first(peers, this::isSelf).orElse(null);
    if (self == null) {
      return new Wait(
          "this instance is not in the list of its service. Either it is not registered yet, or"
              + " the token lacks service:read or node:read",
          null);
    }
    Optional<Halt> refusal = refusal(peers);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    List<Peer> others = peers.stream().filter(it -> !it.equals(self)).toList();

    long proofs = count(others, this::vouches);
    int open = Waves.after(proofs, peers.size());
    if (open != wave) {
      wave = open;
      waveSinceNanos = nowNanos;
    }
    if (self.is(State.FAILING)) {
      if (self.instance().isOutOfContact()) {
        // After an outage of the network, many healthy instances are listed like this at once.
        return new Wait("the cluster misses the heartbeats or the agent of this instance", null);
      }
      boolean failedBefore = self.instance().failingIndex() <= filesIndex;
      if (failedBefore) {
        // With the wave, others know that its failure still comes from a version.
        return new Go(self.isHarmed() && wave == Waves.CANARY ? Waves.CANARY : Waves.NONE);
      }
      return failure(others, proofs).orElseGet(() -> takeLastPlace(self, others, nowNanos));
    }
    return failure(others, proofs)
        .or(() -> wave == Waves.CANARY ? otherCanary(self, others, nowNanos) : Optional.empty())
        .orElseGet(() -> takePlace(self, others, proofs, nowNanos));
  }

  private List<Peer> peers(List<Instance> instances, long nowNanos) {
    List<Peer> peers = new ArrayList<>();
    for (Instance instance : instances) {
      Publication published = instance.publication();
      if (published != null && published.prefix().equals(own.prefix())) {
        peers.add(new Peer(instance, published.inCluster(own.cluster())));
      }
    }
    List<Peer> listed = List.copyOf(peers);
    peers.replaceAll(it ->
        isResuming(it, listed, nowNanos)
            ? new Peer(it.instance().asStarting(), it.published())
            : it);
    peers.sort(ORDER);
    return peers;
  }

  /// A new process is critical until its probes pass. With files that any instance has proven, that
  /// is no reason to skip the queue. This has a limit, because an agent may discard the output of a
  /// real failure.
  private boolean isResuming(Peer peer, List<Peer> peers, long nowNanos) {
    return peer.instance().lacksVerdict()
        && peer.judgesItself()
        && !peer.hasLoadedInWave()
        && !peer.runs(change)
        && peers.stream()
            .map(it -> it.published().proven())
            .anyMatch(it -> it != null && peer.runs(it))
        && (wave == Waves.NONE || timesOutOfPatience(nowNanos) == 0);
  }

  private Optional<Halt> refusal(List<Peer> peers) {
    for (Peer peer : peers) {
      Publication.Refusal refusal = peer.published().refusal();
      if (refusal != null
          && refusal.revision().version().equals(change.version())
          && !retry.voids(refusal.revision())) {
        return Optional.of(halt(peer.name() + " has refused it: " + refusal.reason()));
      }
    }
    boolean isRefused =
        own.isRefused(change.version(), retry)
            || peers.stream().anyMatch(it -> it.published().isRefused(change.version(), retry));
    return isRefused ? Optional.of(halt("an instance has refused it before")) : Optional.empty();
  }

  /// An instance that fails with the change will refuse it, recover or be removed, so the others
  /// wait. They stop if a peer has stopped because of a failure.
  private Optional<Decision> failure(List<Peer> others, long proofs) {
    for (Peer peer : others) {
      Publication.Stop stop = peer.published().stop();
      if (stop != null
          && stop.isFailure()
          && stop.index() == change.index()
          && stop.version().equals(change.version())) {
        return Optional.of(halt(stop.reason()));
      }
    }
    List<Peer> failing =
        others.stream()
            .filter(it -> it.runs(change) && it.hasLoadedInWave() && it.is(State.FAILING))
            .toList();
    return first(failing, it -> it.published().isOnProbation() || failing.size() >= proofs)
        .map(it -> new Wait(Quoting.printable(it.name()) + " fails with it", null));
  }

  /// Finds an instance that is the canary already, for this version or another. Several that are
  /// stuck in a restart would wait for each other, so the queue decides among those.
  private Optional<Decision> otherCanary(Peer self, List<Peer> others, long nowNanos) {
    List<Peer> rivals =
        others.stream()
            .filter(it -> !self.restartsInWave() || !it.restartsInWave() || it.runs(change))
            .toList();
    return first(rivals, Peer::isHarmed)
        .<Decision>map(it -> waitFor(it, "has not recovered from a version", nowNanos))
        .or(() ->
            first(rivals, it -> isTrying(it, nowNanos))
                .map(it -> waitFor(it, "has not proven its version yet", nowNanos)));
  }

  private Decision takePlace(Peer self, List<Peer> others, long proofs, long nowNanos) {
    if (self.is(State.MAINTENANCE) && wave != Waves.CANARY) {
      return new Go(Waves.NONE);
    }
    int instances = others.size() + 1;
    List<Peer> ahead = ahead(self, others, nowNanos);
    List<Peer> inWave = new ArrayList<>(ahead);
    others.stream().filter(it -> it.runs(change) && isTrying(it, nowNanos)).forEach(inWave::add);
    if (!inWave.isEmpty() && proofs + inWave.size() >= Waves.reach(wave, instances)) {
      return waitFor(inWave.getFirst(), "has not proven it yet", nowNanos);
    }
    List<Peer> out = new ArrayList<>(ahead);
    others.stream()
        .filter(it -> it.instance().isRestarting() && !ahead.contains(it))
        .forEach(out::add);
    if (out.size() >= Waves.maxRestarting(instances) && self.serves()) {
      return waitFor(out.getFirst(), "does not pass with the change yet", nowNanos);
    }
    return new Go(wave);
  }

  /// Decides for an instance that began to fail after the change. It follows the healthy ones. If
  /// none is left to try the change, the failing ones do, one at a time.
  private Decision takeLastPlace(Peer self, List<Peer> others, long nowNanos) {
    if (wave != Waves.CANARY) {
      return ahead(self, others, nowNanos).stream()
          .findFirst()
          .<Decision>map(it -> waitFor(it, "has not loaded it yet", nowNanos))
          .orElse(new Go(Waves.NONE));
    }
    // All others wait for a harmed instance, so it waits only for those that are harmed too.
    boolean isHarmed = self.isHarmed();
    List<Peer> rivals =
        others.stream()
            .filter(it -> !isHarmed || it.runs(change) || it.claimsTurn())
            .filter(it -> it.isHarmed() || isTrying(it, nowNanos) || it.claimsTurn())
            .filter(
                it -> it.runs(change) || !it.is(State.FAILING) || !isHarmed || isBefore(it, self))
            .toList();
    List<Peer> ahead = new ArrayList<>(rivals);
    if (!isHarmed) {
      ahead.addAll(ahead(self, others, nowNanos));
    }
    // The process of a failing peer may be gone, so each holds the queue up only for a time.
    others.stream()
        .filter(it -> it.is(State.FAILING) && !it.instance().isOutOfContact() && !it.hasFault())
        .filter(it -> isBefore(it, self) && lacksChange(it) && (!isHarmed || it.isHarmed()))
        .skip(timesOutOfPatience(nowNanos))
        .forEach(ahead::add);
    return ahead.isEmpty()
        ? new Go(Waves.CANARY)
        : waitFor(ahead.getFirst(), "has not proven it yet", nowNanos);
  }

  private static boolean isBefore(Peer one, Peer other) {
    return ORDER.compare(one, other) < 0;
  }

  /// Returns those before this instance in the queue. Peers with a fault are passed one at a time,
  /// because several may recover at once.
  private List<Peer> ahead(Peer self, List<Peer> others, long nowNanos) {
    long passes = timesOutOfPatience(nowNanos);
    List<Peer> ahead = new ArrayList<>();
    for (Peer peer : others) {
      if (peer.claimsTurn()) {
        ahead.add(peer);
      } else if (isBefore(peer, self) && lacksChange(peer) && !peer.is(State.FAILING)) {
        if (peer.hasFault() && passes > 0) {
          passes--;
        } else {
          ahead.add(peer);
        }
      }
    }
    return ahead;
  }

  private boolean lacksChange(Peer peer) {
    Publication.Stop stop = peer.published().stop();
    return peer.published().takesTurns()
        && !peer.runs(change)
        && (stop == null || stop.index() != change.index());
  }

  /// Whether a peer runs a version of which it will soon be known if it is good. One that has got
  /// another version outside of the waves, as at its start, holds nobody up.
  private boolean isTrying(Peer peer, long nowNanos) {
    if (peer.is(State.FAILING)
        || (peer.is(State.MAINTENANCE) && timesOutOfPatience(nowNanos) > 0)) {
      return false;
    }
    return peer.published().isOnProbation()
        && (peer.hasLoadedInWave()
            || (peer.runs(change) && peer.serves() && peer.published().takesTurns()));
  }

  /// A proof from before a retry does not count, so that one canary tries the version again.
  private boolean vouches(Peer peer) {
    boolean isCurrent =
        !retry.version().equals(change.version())
            || (peer.hasLoadedInWave() && peer.published().loaded().index() >= retry.index());
    return isCurrent && !peer.is(State.FAILING) && peer.hasProven(change);
  }

  private long timesOutOfPatience(long nowNanos) {
    return (nowNanos - waveSinceNanos) / patience.toNanos();
  }

  private Wait waitFor(Peer peer, String predicate, long nowNanos) {
    Duration remaining = patience.minusNanos((nowNanos - waveSinceNanos) % patience.toNanos());
    return new Wait(Quoting.printable(peer.name()) + " " + predicate, remaining);
  }

  private Halt halt(String reason) {
    return new Halt(
        new Publication.Stop(
            change.version(), change.index(), Publication.shortened(reason), true));
  }

  private static Optional<Peer> first(List<Peer> peers, Predicate<Peer> test) {
    return peers.stream().filter(test).findFirst();
  }

  private static long count(List<Peer> peers, Predicate<Peer> test) {
    return peers.stream().filter(test).count();
  }
}
