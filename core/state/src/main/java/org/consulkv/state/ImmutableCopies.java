package org.consulkv.state;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Immutable copies of collections, for record constructors; null stays null.
public final class ImmutableCopies {
  private ImmutableCopies() {}

  /// A copy in the order of the keys.
  public static <V> @Nullable Map<String, V> ordered(@Nullable Map<String, V> map) {
    return map == null || map instanceof Ordered ? map : new Ordered<>(map);
  }

  /// A map that is known to be immutable, so that the copies of a row can share it.
  private static final class Ordered<V> extends AbstractMap<String, V> {
    private final Map<String, V> entries;

    Ordered(Map<String, V> map) {
      entries = Collections.unmodifiableMap(new TreeMap<>(map));
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
      return entries.entrySet();
    }

    @Override
    public @Nullable V get(Object key) {
      return entries.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
      return entries.containsKey(key);
    }
  }

  public static <V> @Nullable List<V> copy(@Nullable List<V> list) {
    return list == null ? null : List.copyOf(list);
  }
}
