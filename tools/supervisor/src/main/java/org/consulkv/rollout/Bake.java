package org.consulkv.rollout;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.text.GoDuration;
import org.consulkv.rollout.Instance.State;
import org.jspecify.annotations.Nullable;

/// Judges one write by its effect on the instances of one service. It has no clock and does no I/O:
/// the writer shows it lists of instances, and says for how long it has watched them.
///
/// A reader is an instance that publishes a folder with a written key. The bake time starts when
/// all readers have loaded the write and have finished starting. Without readers, that is at once.
///
/// The write has failed if an instance that passed before it warns or fails, if a reader refuses
/// it, or if no instance passes or is about to. An instance that was failing or in maintenance
/// before the write decides nothing, and is not waited for.
///
/// Threading: confined to one thread.
public final class Bake {

  /// How long, beyond the bake time, it waits for the next reader to load the write or to start.
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);

  /// The judgement after one list.
  public sealed interface Verdict {}

  /// Nothing is wrong so far.
  ///
  /// @param remaining the time that is left at least
  /// @param isWaiting whether it waits for instances, and not only for time to pass
  public record Healthy(
      Duration remaining, boolean isWaiting, int loaded, int readers, int passing, int instances)
      implements Verdict {

    public boolean isBaked() {
      return remaining.isZero() && !isWaiting;
    }
  }

  /// The write must be undone.
  public record Failed(String reason) implements Verdict {}

  /// The write does not reach all readers, but nothing speaks against it.
  ///
  /// @param prefix the folder of a reader that lacks it
  public record Stopped(String reason, String prefix) implements Verdict {}

  private final Map<String, State> before = new HashMap<>();
  private final Collection<String> keys;
  private final long index;
  private final Duration time;
  private final Map<String, Boolean> isAffectedByPrefix = new HashMap<>();

  /// The readers that were seen to run the write.
  private final Set<String> arrived = new HashSet<>();

  /// The readers that were seen to start with the write.
  private final Set<String> restarted = new HashSet<>();

  private boolean awaitsReaders;
  private Duration baked = Duration.ZERO;
  private Duration stalled = Duration.ZERO;

  /// @param instances those before the write
  /// @param keys those that were written or deleted
  /// @param index that of the write
  public Bake(List<Instance> instances, Collection<String> keys, long index, Duration time) {
    instances.forEach(instance -> before.put(instance.name(), instance.state()));
    this.keys = keys;
    this.index = index;
    this.time = time;
  }

  /// @param watched the time since the last list, without any in which the cluster was lost
  public Verdict observe(List<Instance> instances, Duration watched) {
    List<Reader> readers = instances.stream().flatMap(it -> asReader(it).stream()).toList();
    Optional<Verdict> end =
        first(readers, this::refusal)
            .or(() -> first(instances, this::failure))
            .or(() -> first(readers, reader -> stop(reader, true)))
            .or(() -> outage(instances))
            .or(() -> first(readers, reader -> stop(reader, false)));
    return end.orElseGet(
        () -> advance(instances, readers.stream().filter(Reader::isAlive).toList(), watched));
  }

  private record Reader(Instance instance, Publication published, boolean hasLoaded) {
    boolean isAlive() {
      return instance.state() != State.FAILING && instance.state() != State.MAINTENANCE;
    }

    boolean runsWrite() {
      return hasLoaded && instance.state() != State.STARTING;
    }
  }

  private Optional<Reader> asReader(Instance instance) {
    Publication published = instance.publication();
    State former = before.get(instance.name());
    if (published == null
        || former == State.FAILING
        || former == State.MAINTENANCE
        || published
            .prefixes()
            .noneMatch(it -> isAffectedByPrefix.computeIfAbsent(it, this::hasWrittenKey))) {
      return Optional.empty();
    }
    return Optional.of(new Reader(instance, published, published.loaded().index() >= index));
  }

  private boolean hasWrittenKey(String prefix) {
    return keys.stream().anyMatch(key -> key.startsWith(prefix));
  }

  private static <T> Optional<Verdict> first(
      List<T> candidates, Function<T, Optional<Verdict>> judge) {
    return candidates.stream().flatMap(it -> judge.apply(it).stream()).findFirst();
  }

  /// A later revision contains this write too. But a reader that runs this write, and objects to a
  /// later revision, objects to somebody else's change.
  private boolean concernsWrite(long revision, Reader reader) {
    return revision == index || (revision > index && !reader.hasLoaded());
  }

  private Optional<Verdict> refusal(Reader reader) {
    Publication.Refusal refusal = reader.published().refusal();
    return refusal != null && concernsWrite(refusal.revision().index(), reader)
        ? failed(reader.instance().name() + " has refused the change: " + refusal.reason())
        : Optional.empty();
  }

  private Optional<Verdict> failure(Instance instance) {
    boolean warns = instance.state() == State.WARNING;
    return passedBefore(instance) && (warns || instance.state() == State.FAILING)
        ? failed(instance.name() + (warns ? " has a warning: " : " fails: ") + instance.problem())
        : Optional.empty();
  }

  private Optional<Verdict> stop(Reader reader, boolean isFailure) {
    Publication.Stop stop = reader.published().stop();
    if (stop == null || stop.isFailure() != isFailure || !concernsWrite(stop.index(), reader)) {
      return Optional.empty();
    }
    return isFailure
        ? failed(stop.reason())
        : Optional.of(new Stopped(stop.reason(), reader.published().prefix()));
  }

  private static Optional<Verdict> outage(List<Instance> instances) {
    if (count(instances, State.PASSING) + count(instances, State.STARTING) > 0) {
      return Optional.empty();
    }
    return failed(
        "no instance is passing any more"
            + instances.stream()
                .findFirst()
                .map(instance -> "; " + instance.name() + ": " + instance.problem())
                .orElse("; all have deregistered"));
  }

  private Verdict advance(List<Instance> instances, List<Reader> readers, Duration watched) {
    // The time since the last list counts only if the readers ran the write at both of its ends.
    boolean awaited = awaitsReaders;
    awaitsReaders = false;
    boolean hasArrivals = false;
    for (Reader reader : readers) {
      String name = reader.instance().name();
      // A reader publishes a revision just before it restarts, so it may have arrived too early.
      // Only its first restart counts, or else other writes could prolong the time without end.
      if (reader.hasLoaded() && !reader.runsWrite() && restarted.add(name)) {
        arrived.remove(name);
      }
      if (reader.runsWrite()) {
        hasArrivals |= arrived.add(name) && before.containsKey(name);
      } else if (!reader.hasLoaded() || (before.containsKey(name) && !arrived.contains(name))) {
        awaitsReaders = true;
      }
    }
    baked = awaited || awaitsReaders || hasArrivals ? Duration.ZERO : baked.plus(watched);

    int passing = count(instances, State.PASSING);
    Instance starting =
        find(instances, it -> it.state() == State.STARTING && (passedBefore(it) || passing == 0));
    boolean isWaiting = awaitsReaders || starting != null;
    stalled = isWaiting && !hasArrivals ? stalled.plus(watched) : Duration.ZERO;
    if (stalled.compareTo(time.plus(STALL_TIMEOUT)) >= 0) {
      return stall(starting, readers);
    }
    return new Healthy(
        baked.compareTo(time) < 0 ? time.minus(baked) : Duration.ZERO,
        isWaiting,
        (int) readers.stream().filter(Reader::hasLoaded).count(),
        readers.size(),
        passing,
        instances.size());
  }

  private Verdict stall(@Nullable Instance starting, List<Reader> readers) {
    String limit = GoDuration.format(time.plus(STALL_TIMEOUT));
    if (starting != null) {
      return new Failed(
          starting.name() + " is still starting after " + limit + ": " + starting.problem());
    }
    Reader late = readers.stream().filter(it -> !it.runsWrite()).findFirst().orElseThrow();
    return new Stopped(
        late.instance().name() + " does not run the change after " + limit,
        late.published().prefix());
  }

  private boolean passedBefore(Instance instance) {
    return before.get(instance.name()) == State.PASSING;
  }

  private static @Nullable Instance find(List<Instance> instances, Predicate<Instance> test) {
    return instances.stream().filter(test).findFirst().orElse(null);
  }

  private static int count(List<Instance> instances, State state) {
    return (int) instances.stream().filter(instance -> instance.state() == state).count();
  }

  private static Optional<Verdict> failed(String reason) {
    return Optional.of(new Failed(reason));
  }
}
