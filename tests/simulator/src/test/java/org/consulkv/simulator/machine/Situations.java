package org.consulkv.simulator.machine;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.ports.Invariant;

/// Counts rare situations, which are constants of any enum. A simulator that passes proves little
/// unless it has been there, so a long run fails if it misses one that is expected.
///
/// Threading: confined to one thread.
public final class Situations {
  private final SortedMap<String, Long> counts = new TreeMap<>();

  /// Lists situations that some seeds must reach.
  public void expect(Enum<?>[] situations) {
    for (Enum<?> situation : situations) {
      counts.putIfAbsent(situation.name(), 0L);
    }
  }

  void reached(Enum<?> situation) {
    Invariant.check(counts.containsKey(situation.name()), "%s is not expected", situation);
    counts.merge(situation.name(), 1L, Long::sum);
  }

  public void addAll(Situations other) {
    other.counts.forEach((name, count) -> counts.merge(name, count, Long::sum));
  }

  public SortedMap<String, Long> counts() {
    return Collections.unmodifiableSortedMap(counts);
  }

  /// The expected situations that were never reached.
  public List<String> missed() {
    return counts.keySet().stream().filter(name -> counts.getOrDefault(name, 0L) == 0).toList();
  }
}
