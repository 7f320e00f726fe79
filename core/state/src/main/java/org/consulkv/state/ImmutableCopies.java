package org.consulkv.state;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Immutable copies of collections, for record constructors; null stays null.
public final class ImmutableCopies {
  private ImmutableCopies() {}

  /// A copy in the order of the keys.
  public static <V> @Nullable Map<String, V> ordered(@Nullable Map<String, V> map) {
    if (map == null || map instanceof Ordered) {
      return map;
    }
    return map.isEmpty() ? Collections.emptyMap() : new Ordered<>(map);
  }

  /// A map that is known to be immutable, so that the copies of a row can share it. It consists of
  /// three objects whatever its size.
  private static final class Ordered<V> extends AbstractMap<String, V> {
    private final String[] keys;
    private final Object[] values;

    Ordered(Map<String, V> map) {
      keys = map.keySet().toArray(new String[0]);
      Arrays.sort(keys);
      values = new Object[keys.length];
      Arrays.setAll(values, i -> map.get(keys[i]));
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
      return new AbstractSet<>() {
        @Override
        public Iterator<Entry<String, V>> iterator() {
          return new Entries();
        }

        @Override
        public int size() {
          return keys.length;
        }
      };
    }

    private final class Entries implements Iterator<Entry<String, V>> {
      private int position;

      @Override
      public boolean hasNext() {
        return position < keys.length;
      }

      @Override
      public Entry<String, V> next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return new SimpleImmutableEntry<>(keys[position], value(position++));
      }
    }

    @Override
    public int size() {
      return keys.length;
    }

    @Override
    public @Nullable V get(Object key) {
      int position = find(key);
      return position < 0 ? null : value(position);
    }

    @Override
    public boolean containsKey(Object key) {
      return find(key) >= 0;
    }

    private int find(Object key) {
      return key instanceof String text ? Arrays.binarySearch(keys, text) : -1;
    }

    @SuppressWarnings("unchecked") // copied from a map of this type
    private V value(int position) {
      return (V) values[position];
    }
  }

  public static <V> @Nullable List<V> copy(@Nullable List<V> list) {
    return list == null ? null : List.copyOf(list);
  }
}
