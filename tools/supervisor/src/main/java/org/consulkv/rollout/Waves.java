package org.consulkv.rollout;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/// Assigns the instances that read one folder to the waves of a change: a canary, then up to a
/// quarter of all, then the rest.
///
/// Each instance computes this alone, from a list that it reads at its own time. Three rules make
/// them still agree:
///
/// - The order is that of registration, so an instance that arrives displaces no other. And as each
///   waits only for those before it, no two can wait for each other, whatever they have seen.
/// - An instance that has tried the change has published its wave, and keeps it. So a canary that
///   the change has broken is not mistaken for one that had failed before.
/// - The size of a wave depends only on the number of instances, and not on their health.
public final class Waves {

  /// The wave of an instance that waits for no other, and for which none waits: it had failed
  /// before the change, is in maintenance, has started with the change, or ignores the waves.
  public static final int NONE = 0;

  static final int CANARY = 1;
  static final int QUARTER = 2;
  static final int REST = 3;

  private Waves() {}

  /// Returns the wave of each reader of the folder, by its [name][Instance#name].
  static Map<String, Integer> assign(String prefix, Revision change, List<Instance> instances) {
    Map<String, Integer> waves = new HashMap<>();
    List<Instance> waiting = new ArrayList<>();
    for (Instance instance : instances) {
      Publication published = instance.publication();
      if (published != null && published.prefix().equals(prefix)) {
        OptionalInt known = knownWave(instance.state(), published, change);
        known.ifPresentOrElse(
            wave -> waves.put(instance.name(), wave), () -> waiting.add(instance));
      }
    }
    int quarter = Math.max(1, Math.ceilDiv(waves.size() + waiting.size(), 4) - 1);
    int freeInCanary = 1 - Collections.frequency(waves.values(), CANARY);
    int freeInQuarter = quarter - Collections.frequency(waves.values(), QUARTER);
    waiting.sort(Comparator.comparingLong(Instance::createIndex).thenComparing(Instance::name));
    for (Instance instance : waiting) {
      if (freeInCanary > 0) {
        freeInCanary--;
        waves.put(instance.name(), CANARY);
      } else if (freeInQuarter > 0) {
        freeInQuarter--;
        waves.put(instance.name(), QUARTER);
      } else {
        waves.put(instance.name(), REST);
      }
    }
    return waves;
  }

  /// Returns the wave in which an instance has tried the change; empty if it has not.
  static OptionalInt publishedWave(Publication published, Revision change) {
    Publication.Refusal refusal = published.refusal();
    if (refusal != null && refusal.revision().covers(change)) {
      return OptionalInt.of(refusal.wave());
    }
    return published.loaded().covers(change)
        ? OptionalInt.of(published.wave())
        : OptionalInt.empty();
  }

  /// Returns empty for an instance whose wave follows from its place in the order.
  static OptionalInt knownWave(Instance.State state, Publication published, Revision change) {
    OptionalInt tried = publishedWave(published, change);
    if (tried.isPresent()) {
      return tried;
    }
    // One that runs a later write may be failing because of this one, which it ran before.
    boolean wasUnavailableBefore =
        (state == Instance.State.FAILING || state == Instance.State.MAINTENANCE)
            && published.loaded().index() <= change.index();
    boolean standsAside =
        published.loaded().version().equals(change.version())
            || !published.takesTurns()
            || wasUnavailableBefore;
    return standsAside ? OptionalInt.of(NONE) : OptionalInt.empty();
  }
}
