package org.consulkv.rollout;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.text.GoDuration;
import org.consulkv.rollout.Instance.State;

/// Judges one write by its effect on the instances of one service. It has no clock and does no I/O:
/// the writer shows it lists of instances, and says for how long it has watched them.
///
/// A reader is an instance that publishes a folder with a written key. The write has baked when the
/// readers have run it for the bake time, no instance that served before has failed, and at least
/// half as many serve. If none passed before, the write is a repair, and one must come to pass.
///
/// Threading: confined to one thread.
public final class Bake {

  /// How long, beyond the bake time, it waits for the next reader to load the write or to start.
  static final Duration STALL_TIMEOUT = Duration.ofMinutes(15);

  /// How long it waits for instances that are out of discovery or have a local fault.
  static final Duration PATIENCE = Duration.ofSeconds(30);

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

  /// The readers of a folder do not try its version because of something before this run. The
  /// caller writes the retry key, and calls [Bake#retried].
  ///
  /// @param version empty if the readers do not say it
  public record Retry(String prefix, String version) implements Verdict {}

  private enum Phase {
    /// A reader that serves or starts does not run the write yet.
    LOADING,
    /// No instance passes, and none is about to.
    RECOVERING,
    /// The bake time runs.
    BAKING
  }

  private record Reader(Instance instance, Publication published, long awaited, boolean hasLoaded) {
    boolean runsWrite() {
      return hasLoaded && instance.state() != State.STARTING;
    }

    /// Whether it may never load anything, because its process may be gone or its disk full.
    boolean standsAside() {
      return isOut(instance) || (!hasLoaded && !published.fault().isEmpty());
    }

    /// A later revision contains this write too. But a reader that runs this write, and objects to
    /// a later revision, objects to somebody else's change.
    boolean isAboutWrite(long revision) {
      return revision == awaited || (revision > awaited && !hasLoaded);
    }
  }

  private final Set<String> known = new HashSet<>();
  private final Collection<String> keys;
  private final long index;
  private final Duration time;
  private final boolean isRepair;
  private final int servedBefore;
  private final Map<String, Boolean> isAffectedByPrefix = new HashMap<>();

  /// The instances that must not fail, with the state that they must keep.
  private final Map<String, State> served = new TreeMap<>();

  /// What was published before the write with a later index, and so belongs to another cluster.
  private final Set<Revision> foreign = new HashSet<>();

  /// The folders in which the readers must reach something else than the index of the write.
  private final Map<String, Revision> targets = new HashMap<>();

  private final Set<String> retried = new HashSet<>();

  /// The readers that were seen to run the write.
  private final Set<String> arrived = new HashSet<>();

  /// The readers that were seen to start with the write.
  private final Set<String> restarted = new HashSet<>();

  private Map<String, State> lastSeen;
  private Phase phase;
  private Duration baked = Duration.ZERO;
  private Duration sinceProgress = Duration.ZERO;

  /// @param instances those before the write
  /// @param keys those that were written or deleted
  /// @param index that of the write; no folder had reached it when the instances were read
  public Bake(List<Instance> instances, Collection<String> keys, long index, Duration time) {
    this.keys = keys;
    this.index = index;
    this.time = time;
    for (Instance instance : instances) {
      known.add(instance.name());
      if (serves(instance)) {
        served.put(instance.name(), instance.state());
      }
      Publication published = instance.publication();
      if (published != null) {
        FolderRollout.revisions(published).filter(it -> it.index() >= index).forEach(foreign::add);
      }
    }
    servedBefore = served.size();
    isRepair = !served.containsValue(State.PASSING);
    lastSeen = states(instances);
    phase = isRepair ? Phase.RECOVERING : Phase.BAKING;
  }

  /// For a run that has written nothing: the readers of a folder must reach an earlier write.
  public void follow(String prefix, Revision target) {
    targets.put(prefix, target);
  }

  /// Records the write of the retry key. Only what the readers say after it counts.
  public void retried(String prefix, Revision retry) {
    retried.add(prefix);
    targets.put(prefix, retry);
  }

  /// @param watched the time since the last list, without any in which the cluster was lost
  /// @param hasGap whether it may have missed a failure since the last list
  public Verdict observe(List<Instance> instances, Duration watched, boolean hasGap) {
    List<Reader> readers = instances.stream().flatMap(it -> asReader(it).stream()).toList();
    Map<String, State> states = states(instances);
    Optional<Verdict> end =
        first(readers, this::refusal)
            .or(() -> first(instances, this::failure))
            .or(() -> first(readers, reader -> stop(reader, readers)))
            .or(() -> shortage(instances))
            .or(() -> hasGap ? unseenEnd(states) : Optional.empty());
    lastSeen = states;
    return end.orElseGet(() -> advance(instances, readers, watched));
  }

  private Optional<Reader> asReader(Instance instance) {
    Publication published = instance.publication();
    if (published == null
        || published
            .prefixes()
            .noneMatch(it -> isAffectedByPrefix.computeIfAbsent(it, this::hasWrittenKey))) {
      return Optional.empty();
    }
    Revision target = targets.getOrDefault(published.prefix(), new Revision("", index));
    Revision loaded = published.loaded();
    boolean hasLoaded =
        (loaded.index() >= target.index() && !foreign.contains(loaded))
            || (!target.version().isEmpty() && target.version().equals(loaded.version()));
    return Optional.of(new Reader(instance, published, target.index(), hasLoaded));
  }

  private boolean hasWrittenKey(String prefix) {
    return keys.stream().anyMatch(key -> key.startsWith(prefix));
  }

  private Optional<Verdict> refusal(Reader reader) {
    Publication.Refusal refusal = reader.published().refusal();
    return refusal != null
            && !foreign.contains(refusal.revision())
            && reader.isAboutWrite(refusal.revision().index())
        ? failed(reader.instance().name() + " has refused the change: " + refusal.reason())
        : Optional.empty();
  }

  private Optional<Verdict> failure(Instance instance) {
    State former = served.get(instance.name());
    if (former != null && instance.state() == State.FAILING) {
      return failed(instance.name() + " fails: " + instance.problem());
    }
    return former == State.PASSING && instance.state() == State.WARNING
        ? failed(instance.name() + " has a warning: " + instance.problem())
        : Optional.empty();
  }

  private Optional<Verdict> stop(Reader reader, List<Reader> readers) {
    Publication.Stop stop = reader.published().stop();
    if (stop == null
        || foreign.contains(new Revision(stop.version(), stop.index()))
        || !reader.isAboutWrite(stop.index())) {
      return Optional.empty();
    }
    List<Revision> refusals =
        readers.stream()
            .flatMap(it -> it.published().refused())
            .filter(it -> it.version().equals(stop.version()))
            .toList();
    boolean isFromBefore =
        !refusals.isEmpty()
            && refusals.stream()
                .allMatch(it -> it.index() < reader.awaited() || foreign.contains(it));
    String prefix = reader.published().prefix();
    return isFromBefore && !retried.contains(prefix)
        ? Optional.of(new Retry(prefix, stop.version()))
        : failed("The rollout has stopped: " + stop.reason());
  }

  private Optional<Verdict> shortage(List<Instance> instances) {
    int starting = count(instances, it -> it.state() == State.STARTING);
    if (!isRepair && starting + count(instances, Bake::passes) == 0) {
      return failed("no instance is passing any more" + example(instances));
    }
    int left = starting + count(instances, Bake::serves);
    return 2 * left < servedBefore
        ? failed("only " + left + " of the former " + servedBefore + " instances still serve")
        : Optional.empty();
  }

  /// An instance that has failed and was removed looks like one that has deregistered.
  private Optional<Verdict> unseenEnd(Map<String, State> states) {
    return served.keySet().stream()
        .filter(name -> !states.containsKey(name))
        .filter(name -> lastSeen.getOrDefault(name, State.MAINTENANCE) != State.MAINTENANCE)
        .findFirst()
        .map(name ->
            new Failed(
                name + " has disappeared while the guard could not watch, and may have failed"));
  }

  private Verdict advance(List<Instance> instances, List<Reader> readers, Duration watched) {
    boolean hasArrivals = noteArrivals(readers);
    if (isRepair) {
      instances.stream()
          .filter(Bake::passes)
          .filter(it -> arrived.contains(it.name()) || asReader(it).isEmpty())
          .forEach(it -> served.put(it.name(), State.PASSING));
    }
    int passing = count(instances, Bake::passes);
    boolean isShort = passing == 0 || 2 * count(instances, Bake::serves) < servedBefore;
    Optional<Instance> starting =
        instances.stream()
            .filter(
                it -> it.state() == State.STARTING && (isShort || served.containsKey(it.name())))
            .findFirst();
    Optional<Reader> late = readers.stream().filter(this::isAwaited).findFirst();
    Optional<Reader> aside =
        readers.stream().filter(it -> it.standsAside() && !it.hasLoaded()).findFirst();
    Phase next =
        late.isPresent() || (isShort && starting.isPresent())
            ? Phase.LOADING
            : isShort ? Phase.RECOVERING : Phase.BAKING;

    // The time since the last list counts only if the readers ran the write at both of its ends.
    boolean wasBaking = phase == Phase.BAKING;
    baked = wasBaking && next == Phase.BAKING && !hasArrivals ? baked.plus(watched) : Duration.ZERO;
    sinceProgress = hasArrivals ? Duration.ZERO : sinceProgress.plus(watched);
    phase = next;

    Optional<Verdict> overdue =
        switch (phase) {
          case LOADING -> stall(starting, late);
          case RECOVERING ->
              hasWaited(time.plus(PATIENCE))
                  ? failed("no instance passes with the change" + example(instances))
                  : Optional.empty();
          case BAKING -> stall(starting, Optional.empty()).or(() -> first(readers, this::fault));
        };
    boolean isWaiting =
        phase != Phase.BAKING
            || starting.isPresent()
            || (aside.isPresent() && !hasWaited(PATIENCE));
    return overdue.orElse(
        new Healthy(
            baked.compareTo(time) < 0 ? time.minus(baked) : Duration.ZERO,
            isWaiting,
            count(readers, Reader::hasLoaded),
            readers.size(),
            passing,
            instances.size()));
  }

  /// Returns whether a reader from before the write has begun to run it.
  private boolean noteArrivals(List<Reader> readers) {
    boolean hasArrivals = false;
    for (Reader reader : readers) {
      String name = reader.instance().name();
      // A reader publishes a revision just before it restarts, so it may have arrived too early.
      // Only its first restart counts, or else other writes could prolong the time without end.
      if (reader.hasLoaded() && !reader.runsWrite() && restarted.add(name)) {
        arrived.remove(name);
      }
      if (reader.runsWrite()) {
        hasArrivals |= arrived.add(name) && known.contains(name);
      }
    }
    return hasArrivals;
  }

  private boolean isAwaited(Reader reader) {
    String name = reader.instance().name();
    return !reader.standsAside()
        && (!reader.hasLoaded() || (known.contains(name) && !arrived.contains(name)));
  }

  private Optional<Verdict> stall(Optional<Instance> starting, Optional<Reader> late) {
    Duration limit = time.plus(STALL_TIMEOUT);
    if (!hasWaited(limit)) {
      return Optional.empty();
    }
    String after = " after " + GoDuration.format(limit);
    return starting
        .map(it -> it.name() + " is still starting" + after + ": " + it.problem())
        .or(() -> late.map(it -> it.instance().name() + " does not run the change" + after))
        .map(Failed::new);
  }

  private Optional<Verdict> fault(Reader reader) {
    String fault = reader.published().fault();
    return !reader.hasLoaded()
            && !fault.isEmpty()
            && !isOut(reader.instance())
            && hasWaited(PATIENCE)
        ? failed(reader.instance().name() + " cannot load the change: " + fault)
        : Optional.empty();
  }

  private boolean hasWaited(Duration limit) {
    return sinceProgress.compareTo(limit) >= 0;
  }

  private static String example(List<Instance> instances) {
    return instances.stream()
        .findFirst()
        .map(instance -> "; " + instance.name() + ": " + instance.problem())
        .orElse("; all have deregistered");
  }

  private static Map<String, State> states(List<Instance> instances) {
    Map<String, State> states = new HashMap<>();
    instances.forEach(instance -> states.put(instance.name(), instance.state()));
    return states;
  }

  private static boolean passes(Instance instance) {
    return instance.state() == State.PASSING;
  }

  private static boolean serves(Instance instance) {
    return passes(instance) || instance.state() == State.WARNING;
  }

  static boolean isOut(Instance instance) {
    return instance.state() == State.FAILING || instance.state() == State.MAINTENANCE;
  }

  private static <T> Optional<Verdict> first(
      List<T> candidates, Function<T, Optional<Verdict>> judge) {
    return candidates.stream().flatMap(it -> judge.apply(it).stream()).findFirst();
  }

  private static <T> int count(List<T> candidates, Predicate<T> test) {
    return (int) candidates.stream().filter(test).count();
  }

  private static Optional<Verdict> failed(String reason) {
    return Optional.of(new Failed(reason));
  }
}
