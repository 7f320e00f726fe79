package org.consulkv.client;

import static java.util.Objects.requireNonNull;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Replaces `Map.copyOf` and `Set.copyOf`, which need quadratic time for keys with equal hash
/// codes. The library cannot depend on the agent's `HashTables`.
final class HashCopies {
  private HashCopies() {}

  static <K, V> Map<K, V> of(Map<K, V> map) {
    Map<K, V> copy = new HashMap<>();
    map.forEach((key, value) -> copy.put(requireNonNull(key), requireNonNull(value)));
    return Collections.unmodifiableMap(copy);
  }

  static <E> Set<E> of(Collection<E> elements) {
    Set<E> copy = new HashSet<>();
    elements.forEach(element -> copy.add(requireNonNull(element)));
    return Collections.unmodifiableSet(copy);
  }
}
