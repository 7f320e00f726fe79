package org.consulkv.base.collection;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/// Replaces `Map.copyOf` and `Set.copyOf`, which need quadratic time for keys with equal hash
/// codes. Like theirs, the copies are unmodifiable, have no order, and refuse null.
@SuppressWarnings("CollidingKeys") // the callers' keys are checked
public final class HashTables {
  /// Up to this size, collisions cost little, and the JDK's copies need less memory.
  private static final int SMALL = 32;

  private HashTables() {}

  public static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> map) {
    if (map.size() <= SMALL) {
      return Map.copyOf(map);
    }
    Map<K, V> copy = HashMap.newHashMap(map.size());
    map.forEach((key, value) -> copy.put(requireNonNull(key), requireNonNull(value)));
    return Collections.unmodifiableMap(copy);
  }

  public static <E> Set<E> copyOf(Collection<? extends E> elements) {
    if (elements.size() <= SMALL) {
      return Set.copyOf(elements);
    }
    Set<E> copy = HashSet.newHashSet(elements.size());
    elements.forEach(element -> copy.add(requireNonNull(element)));
    return Collections.unmodifiableSet(copy);
  }

  /// Returns a filter for one sequential stream, which keeps the first element of each identity.
  public static <T> Predicate<T> distinctBy(Function<? super T, ?> identity) {
    Set<OrderedKey> seen = new HashSet<>();
    return element -> seen.add(new OrderedKey(identity.apply(element)));
  }
}
