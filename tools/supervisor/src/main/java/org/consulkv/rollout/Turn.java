package org.consulkv.rollout;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consulkv.base.text.Quoting;
import org.jspecify.annotations.Nullable;

/// Decides when one instance may load one change. It has no clock and does no I/O: the caller shows
/// it lists of instances until the decision is no longer [Wait].
///
/// The [Waves] are fixed at the first list that has the instance itself. Its turn comes when all
/// instances of earlier waves have run the change for the bake time without failing. A warning is
/// no failure, because such an instance is still in discovery.
///
/// An instance that had failed before the change looks like any other while it restarts, and may so
/// get into an earlier wave. It must gate nothing. So the waves are fixed again when it publishes
/// that it has tried the change outside of the waves, or ends its start failing without the change.
///
/// Threading: confined to one thread.
public final class Turn {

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

  /// It never loads this change.
  public record Halt(Publication.Stop stop) implements Verdict {}

  private final String prefix;
  private final String process;
  private final Revision change;
  private final Duration bake;

  /// The instances of earlier waves by name, as they were when the waves were fixed; null before.
  private @Nullable SortedMap<String, Instance> earlier;

  private int wave;

  /// Since when all earlier instances have run the change; null if one does not.
  private @Nullable Long bakingSinceNanos;

  /// @param own the publication of the instance
  public Turn(Publication own, Revision change, Duration bake) {
    prefix = own.prefix();
    process = own.process();
    this.change = change;
    this.bake = bake;
  }

  /// Records that the list could not be read. What happened meanwhile is unknown, so the bake time
  /// starts again.
  public void loseSight() {
    bakingSinceNanos = null;
  }

  /// @param instances all of the service, read after the change was
  public Decision observe(List<Instance> instances, long nowNanos) {
    Map<String, Instance> byName = new HashMap<>();
    instances.forEach(instance -> byName.put(instance.name(), instance));
    if (earlier != null
        && earlier.entrySet().removeIf(it -> stoodAside(byName.get(it.getKey()), it.getValue()))
        && findStop(earlier.keySet(), byName).isEmpty()) {
      earlier = null;
      bakingSinceNanos = null;
    }
    if (earlier == null) {
      fixWaves(instances);
    }
    if (earlier == null) {
      return new Wait(
          "this instance is not in the list of its service. Either it is not registered yet, or"
              + " the token lacks service:read or node:read",
          null);
    }
    Optional<Publication.Stop> stop = findStop(earlier.keySet(), byName);
    if (stop.isPresent() && wave != Waves.NONE) {
      return new Halt(stop.get());
    } else if (earlier.isEmpty()) {
      return new Go(wave);
    }
    Optional<String> late =
        earlier.keySet().stream().filter(name -> !runsChange(byName.get(name))).findFirst();
    if (late.isPresent()) {
      bakingSinceNanos = null;
      return new Wait(
          waitingForWaves()
              + ", and "
              + Quoting.printable(late.get())
              + " does not pass with the change yet",
          null);
    }
    bakingSinceNanos = Objects.requireNonNullElse(bakingSinceNanos, nowNanos);
    Duration remaining = bake.minusNanos(nowNanos - bakingSinceNanos);
    return remaining.isPositive() ? new Wait(waitingForWaves(), remaining) : new Go(wave);
  }

  private String waitingForWaves() {
    return "this instance is in wave " + wave;
  }

  private void fixWaves(List<Instance> instances) {
    for (Instance instance : instances) {
      Publication published = instance.publication();
      if (published != null
          && published.process().equals(process)
          && published.prefix().equals(prefix)) {
        Map<String, Integer> waves = Waves.assign(prefix, change, instances);
        wave = waves.getOrDefault(instance.name(), Waves.NONE);
        waves.values().removeIf(other -> other == Waves.NONE || other >= wave);
        SortedMap<String, Instance> members = new TreeMap<>();
        instances.forEach(other -> members.put(other.name(), other));
        members.keySet().retainAll(waves.keySet());
        earlier = members;
        return;
      }
    }
  }

  /// Another process has started with the change, and says nothing about the end of the former one.
  private boolean stoodAside(@Nullable Instance now, Instance before) {
    Publication published = now == null ? null : now.publication();
    Publication former = before.publication();
    if (now == null
        || published == null
        || former == null
        || !published.process().equals(former.process())) {
      return false;
    }
    OptionalInt known =
        before.state() == Instance.State.STARTING
            ? Waves.knownWave(now.state(), published, change)
            : Waves.publishedWave(published, change);
    return known.equals(OptionalInt.of(Waves.NONE));
  }

  /// The stop that another instance has published counts too: it may have seen a failure that was
  /// over before this instance looked.
  private Optional<Publication.Stop> findStop(Set<String> names, Map<String, Instance> byName) {
    Stream<Publication.Stop> seenHere =
        names.stream().flatMap(name -> stopBy(name, byName.get(name)).stream());
    Stream<Publication.Stop> seenByOthers =
        byName.values().stream()
            .map(Instance::publication)
            .filter(published -> published != null && published.prefix().equals(prefix))
            .map(Publication::stop)
            .filter(stop -> stop != null && stop.index() == change.index());
    return Stream.concat(seenHere, seenByOthers)
        .max(Comparator.comparing(Publication.Stop::isFailure));
  }

  private Optional<Publication.Stop> stopBy(String name, @Nullable Instance instance) {
    Publication published = instance == null ? null : instance.publication();
    if (instance == null || published == null || !published.prefix().equals(prefix)) {
      return stop(name + " has disappeared", false);
    }
    Publication.Refusal refusal = published.refusal();
    if (refusal != null && refusal.revision().covers(change)) {
      return stop(name + " has refused it: " + refusal.reason(), true);
    }
    return instance.state() == Instance.State.FAILING
        ? stop(name + " fails: " + instance.problem(), true)
        : Optional.empty();
  }

  private Optional<Publication.Stop> stop(String reason, boolean isFailure) {
    return Optional.of(
        new Publication.Stop(change.index(), Publication.shortened(reason), isFailure));
  }

  private boolean runsChange(@Nullable Instance instance) {
    Publication published = instance == null ? null : instance.publication();
    return instance != null
        && published != null
        && published.loaded().version().equals(change.version())
        && (instance.state() == Instance.State.PASSING
            || instance.state() == Instance.State.WARNING);
  }
}
