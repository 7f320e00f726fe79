package org.consulkv.simulator.workload.rollout;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.rollout.Settings.Effect;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.kv.KvEntry;
import org.jspecify.annotations.Nullable;

/// Judges the readers by the rules of `docs/guides/safe-changes.md`, from what their programs
/// really run and from each committed state. [Rollouts] judges what must happen in the end, and
/// [GuardedRun] the guard.
///
/// Threading: confined to the simulation's thread.
final class Contract {
  /// A failure that the catalog shows later may reach a reader only after the bake time.
  private static final Duration SEEN_IN_TIME = Reader.BAKE.minusSeconds(3);

  /// A reader may act on a list that has been on its way for so long.
  private static final Duration LIST_AGE = Duration.ofSeconds(15);

  /// An instance without files gives up on the history after an outage of this length.
  private static final Duration HISTORY_RETRIES = Duration.ofSeconds(9);

  /// What is true of one instance.
  private static final class Truth {
    /// What its program has read last; null while its supervisor is down.
    @Nullable Settings runs;

    boolean startedWithoutFiles;
    long startedNanos;

    /// Whether the history has had files that a peer has proven, all the time since its start.
    boolean canFetchProven;

    /// The versions that were written while it failed for another reason.
    final Set<String> failedBefore = new HashSet<>();

    /// Whether its program cannot start with any files.
    boolean isBroken;

    /// Whether it has run good files for longer than the bake time, and has published that.
    boolean hasProven;

    /// False while it has had only bad files, and so none to return to.
    boolean hasRunGoodFiles;

    long loadedNanos;

    /// When it was last in maintenance mode, unless it has returned and claimed a turn since.
    long idleNanos = -1;

    String claim = "";

    /// Whether rule 2 does not count it for what it runs.
    boolean isExcepted;

    /// The versions that it has published as refused, and that were not retried.
    final Set<String> refused = new HashSet<>();
  }

  private final World world;
  private final Map<String, Truth> instances = new TreeMap<>();

  /// The versions whose fault no check has seen within the bake time. No rule covers them.
  private final Set<String> unseen = new HashSet<>();

  /// Since when each version is known to be refused.
  private final Map<String, Long> refusedNanos = new HashMap<>();

  /// The index of the last retry of each version.
  private final Map<String, Long> retries = new HashMap<>();

  /// When each value has last been written.
  private final Map<String, Long> writtenNanos = new HashMap<>();

  /// The number of passing instances at the time of each commit.
  private final TreeMap<Long, Long> passing = new TreeMap<>();

  /// The instances that have validated each value.
  private final Map<String, Set<String>> triers = new HashMap<>();

  private Catalog catalog = Catalog.EMPTY;
  private int valueChanges;
  private long leastPassing;

  /// The retries that guards have written. Any further write of one is a copy.
  private final Set<String> genuineRetries = new HashSet<>();

  private final boolean hasHistory;
  private long restoreIndex;
  private boolean wasRestored;

  Contract(World world, boolean hasHistory) {
    this.hasHistory = hasHistory;
    this.world = world;
  }

  /// The latest committed state.
  Catalog catalog() {
    return catalog;
  }

  /// How often the value of [Settings#FILE] has changed.
  int valueChanges() {
    return valueChanges;
  }

  /// Returns the least number of passing instances since the last call.
  long takeLeastPassing() {
    long least = leastPassing;
    leastPassing = catalog.passing();
    return least;
  }

  /// The largest number of passing instances in any list that a guard may have just read.
  long mostPassingLately() {
    Long from = passing.floorKey(world.nowNanos() - LIST_AGE.toNanos());
    return Collections.max(passing.tailMap(from == null ? 0 : from).values());
  }

  Optional<Settings> runs(String id) {
    return Optional.ofNullable(truth(id).runs);
  }

  /// Whether the rules cover this version's fault.
  boolean isHarmful(Settings settings) {
    return settings.isBad() && !unseen.contains(settings.version());
  }

  /// Whether rule 1 requires the instance to leave what it runs.
  boolean mustHeal(String id) {
    Truth truth = truth(id);
    return truth.runs != null
        && isHarmful(truth.runs)
        && (!truth.failedBefore.contains(truth.runs.version())
            || catalog.refusals().anyMatch(it -> it.version().equals(truth.runs.version())))
        && (truth.hasRunGoodFiles || !truth.isExcepted);
  }

  Set<String> triers(String value) {
    return triers.getOrDefault(value, Set.of());
  }

  private Truth truth(String id) {
    return instances.computeIfAbsent(id, _ -> new Truth());
  }

  void committed(Snapshot state) {
    String former = catalog.value(Settings.FILE);
    List<Long> formerWrites = catalog.fileWrites();
    catalog = Catalog.of(state);
    boolean isRestore = restoreIndex != 0 && restoreIndex != state.restoreIndex();
    restoreIndex = state.restoreIndex();
    wasRestored |= isRestore;
    if (isRestore || !catalog.fileWrites().equals(formerWrites)) {
      instances.forEach((id, truth) -> {
        if (catalog.hasFailure(id) && (truth.runs == null || !isHarmed(truth))) {
          truth.failedBefore.add(catalog.version());
        }
      });
    }
    instances.values().forEach(it -> it.canFetchProven &= historyHasProvenFiles());
    passing.put(world.nowNanos(), catalog.passing());
    leastPassing = Math.min(leastPassing, catalog.passing());
    if (!catalog.value(Settings.FILE).equals(former)) {
      valueChanges++;
      writtenNanos.put(catalog.value(Settings.FILE), world.nowNanos());
    }
    Optional<KvEntry> retry = catalog.key("..retry");
    if (retry.isPresent() && genuineRetries.add(catalog.value("..retry") + retry.get().flags())) {
      String version = catalog.names().digest(catalog.value("..retry").split(" ", 2)[0]);
      world.reached(Rollouts.Situation.REFUSED_VERSION_RETRIED);
      retries.put(version, state.index());
      refusedNanos.remove(version);
      instances.values().forEach(it -> it.refused.remove(version));
    }
    catalog.instances().forEach(this::observe);
    String digest = catalog.version(); // it would confirm a guess
    for (Check check : catalog.checks()) {
      world.check(
          Stream.of(Settings.SECRET, digest).noneMatch((check.notes() + check.output())::contains),
          "rule 6: the check %s reveals a value",
          check.id());
    }
  }

  private void observe(Instance listed) {
    Truth truth = truth(listed.id());
    noteIdleness(listed.id());
    Publication publication = listed.publication();
    if (publication == null) {
      return;
    }
    if (!publication.claim().isEmpty() && !publication.claim().equals(truth.claim)) {
      truth.claim = publication.claim();
      truth.idleNanos = -1;
      noteIdleness(listed.id());
    }
    for (Revision refusal : publication.refused().toList()) {
      if (refusal.index() >= retries.getOrDefault(refusal.version(), 0L)) {
        refusedNanos.putIfAbsent(refusal.version(), world.nowNanos());
        truth.refused.add(refusal.version());
      }
    }
    truth.hasProven |=
        truth.runs != null
            && !truth.runs.isBad()
            && publication.proven() != null
            && publication.proven().version().equals(truth.runs.version());
  }

  private void noteIdleness(String id) {
    if (catalog.isIn(id, Instance.State.MAINTENANCE)) {
      truth(id).idleNanos = world.nowNanos();
    }
  }

  /// A restore leaves the indexes that instances publish without a meaning.
  private boolean historyHasProvenFiles() {
    return hasHistory
        && !wasRestored
        && catalog.instances().stream()
            .flatMap(it -> Stream.ofNullable(it.publication()))
            .flatMap(it -> Stream.ofNullable(it.proven()))
            .anyMatch(proven ->
                proven.index() > 0
                    && catalog.refusals().noneMatch(it -> it.version().equals(proven.version())));
  }

  void started(String id, boolean hasFiles) {
    Truth truth = truth(id);
    truth.startedWithoutFiles = !hasFiles;
    truth.startedNanos = world.nowNanos();
    truth.canFetchProven = historyHasProvenFiles();
  }

  void setBroken(String id, boolean isBroken) {
    truth(id).isBroken = isBroken;
  }

  boolean isBroken(String id) {
    return truth(id).isBroken;
  }

  void died(String id) {
    truth(id).runs = null;
  }

  /// Rule 1: an instance with proven files always has something to run.
  void gaveUp(String id, String reason) {
    world.trace().add(id, "ENDS: " + reason);
    world.check(
        !truth(id).hasProven || isBroken(id),
        "rule 1: %s has proven files, but ends: %s",
        id,
        reason);
  }

  /// Rule 3, when an instance validates a version.
  void tried(String id, Settings settings) {
    world.trace().add(id, "TRIES " + settings);
    triers.computeIfAbsent(settings.value(), _ -> new TreeSet<>()).add(id);
    Long since = refusedNanos.get(settings.version());
    boolean isKnown =
        since != null
            && world.nowNanos() - since > LIST_AGE.toNanos()
            && catalog.refusals().anyMatch(it -> it.version().equals(settings.version()));
    world.check(
        !isHarmful(settings)
            || takesNewest(truth(id))
            || !(isKnown || truth(id).refused.contains(settings.version())),
        "rule 3: %s tries %s, which is refused",
        id,
        settings);
  }

  /// Whether an instance without files has no way to get those that its peers have proven.
  private boolean takesNewest(Truth truth) {
    return truth.startedWithoutFiles
        && truth.runs == null
        && (!truth.canFetchProven
            || world.nowNanos() - truth.startedNanos > HISTORY_RETRIES.toNanos());
  }

  /// Rules 1 to 3, when a program reads its files.
  void loaded(String id, Settings settings) {
    world.trace().add(id, "RUNS " + settings);
    Truth truth = truth(id);
    noteIdleness(id);
    if (settings.isBad()) {
      boolean wasIdle =
          truth.failedBefore.contains(settings.version())
              || truth.idleNanos >= writtenNanos.getOrDefault(settings.value(), 0L);
      truth.isExcepted = wasIdle || takesNewest(truth) || (truth.isExcepted && !truth.hasProven);
    } else {
      truth.isExcepted = false;
      truth.hasRunGoodFiles = true;
      if (truth.runs != null && truth.runs.isBad()) {
        world.reached(Rollouts.Situation.INSTANCE_HEALED);
      }
    }
    truth.runs = settings;
    truth.loadedNanos = world.nowNanos();
    world.check(
        settings.effect() != Effect.INVALID, "rule 1: %s runs %s, which is invalid", id, settings);
    world.check(
        !isHarmful(settings) || !truth.hasProven || !truth.refused.contains(settings.version()),
        "rule 3: %s runs %s, which it has refused",
        id,
        settings);
    List<String> harmed =
        instances.entrySet().stream()
            .filter(it -> isHarmed(it.getValue()))
            .map(it -> it.getKey() + " by " + it.getValue().runs)
            .toList();
    world.check(harmed.size() <= 1, "rule 2: several instances are harmed: %s", harmed);
    if (settings.effect() == Effect.FAILS_CHECK) {
      long loadedNanos = truth.loadedNanos;
      var _ = world.scheduler().after(SEEN_IN_TIME.toNanos(), () -> noteUnseen(id, loadedNanos));
    }
  }

  private boolean isHarmed(Truth truth) {
    return truth.runs != null && isHarmful(truth.runs) && !truth.isExcepted;
  }

  private void noteUnseen(String id, long loadedNanos) {
    Truth truth = truth(id);
    if (truth.runs != null && truth.loadedNanos == loadedNanos && !catalog.probeFails(id)) {
      world.trace().add(id, "UNSEEN " + truth.runs);
      unseen.add(truth.runs.version());
    }
  }
}
