package org.consulkv.state.radix;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// Watches for keys that do not exist yet: for the creation of one key, or of another key below a
/// prefix that has at most one. The tree has no node that would change only then, and watching the
/// nearest inner node would wake the reader for every write to a neighbour. So these watches are
/// kept in two maps outside the tree, which all its versions share.
///
/// **States.** A key or prefix is absent from its map until the first watch adds an open
/// [Watchers]. That is removed and then closed when a matching key is created, when the whole tree
/// is replaced, or when its last watch ends. It is never reused: a later watch adds a new one.
///
/// **Invariants.**
///
/// - A closed [Watchers] is not in a map. So a reader that finds one closed gets another when it
///   retries.
/// - Whichever thread removes a [Watchers] closes it, which fires its watches. So no watch is left
///   waiting where the writer cannot find it. A watch that registers just as the last one is
///   cancelled may fire without a change.
///
/// **Why no creation is missed.** A reader registers its watch first and then reads the current
/// tree, while the writer publishes the tree first and then looks for watches. In any interleaving,
/// at least one of them sees the other's write: the writer fires the watch, or the reader finds the
/// key and fires it itself. The writer therefore has to look up every created key, even if a map
/// seems empty: the size of a concurrent map may lag behind its contents. A key that was created
/// and removed again before the watch was registered does not fire it; the key is still missing.
///
/// **Finding the prefixes of a key.** All prefixes of a key sort at or before it, so [#fireCreated]
/// walks down the sorted map from the key. At an entry that is not a prefix of the key, it jumps to
/// their common prefix. That skips no match, because a longer prefix of the key would sort after
/// that entry, and has been visited.
///
/// Threading: thread-safe; [#publish], [#fireCreated] and [#fireAll] are called by the writer only.
final class MissingKeyWatches<V> {
  private final ConcurrentMap<Bytes, Watchers> keys;
  private final ConcurrentSkipListMap<Bytes, Watchers> prefixes = new ConcurrentSkipListMap<>();
  private volatile @Nullable RadixTree<V> current;

  MissingKeyWatches() {
    this(new ConcurrentHashMap<>());
  }

  /// @param keys an empty map for the watches of single keys
  MissingKeyWatches(ConcurrentMap<Bytes, Watchers> keys) {
    this.keys = keys;
  }

  /// All watches of one missing key or prefix. Exists only while there are any.
  static final class Watchers extends WatchableNode {
    private final ConcurrentMap<Bytes, Watchers> registry;
    private final Bytes key;
    private final AtomicInteger count = new AtomicInteger();

    private Watchers(ConcurrentMap<Bytes, Watchers> registry, Bytes key) {
      this.registry = registry;
      this.key = key;
    }

    /// Returns false if these watches were already fired; the caller then has to start again.
    private boolean add(Watch watch) {
      count.incrementAndGet();
      if (register(watch)) {
        watch.releaseWhenDone(this);
        return true;
      }
      count.decrementAndGet();
      return false;
    }

    /// Called once for each watch that fired or was cancelled; the last call removes this object
    /// from its map. A watch that registers at that moment fires although nothing has changed.
    void unregister() {
      int left = count.decrementAndGet();
      Invariant.check(left >= 0, "a watch was unregistered twice");
      if (left == 0 && registry.remove(key, this)) {
        close();
      }
    }
  }

  /// The watch point of a query that did not find this key.
  WatchPoint ofKey(Bytes key) {
    return watch -> add(keys, key, watch) && current().leaf(key.shared()) == null;
  }

  /// The watch point of a query that found at most one key below the prefix.
  ///
  /// @param found the leaf of that key; null if there was none
  @SuppressWarnings("ReferenceEquality") // an unchanged leaf is the same object
  WatchPoint ofPrefix(Bytes prefix, @Nullable WatchableNode found) {
    return watch -> add(prefixes, prefix, watch) && current().seek(prefix.shared()) == found;
  }

  private static boolean add(ConcurrentMap<Bytes, Watchers> registry, Bytes at, Watch watch) {
    while (!registry.computeIfAbsent(at, key -> new Watchers(registry, key)).add(watch)) {
      Thread.onSpinWait();
    }
    return true;
  }

  private RadixTree<V> current() {
    RadixTree<V> tree = current;
    if (tree == null) {
      throw new IllegalStateException("no version of the tree was published");
    }
    return tree;
  }

  void publish(RadixTree<V> tree) {
    current = tree;
  }

  /// Fires the watches of a key that was created, and those of its prefixes.
  void fireCreated(Bytes key) {
    fire(keys, key);
    Bytes candidate = prefixes.floorKey(key);
    while (candidate != null) {
      if (key.startsWith(candidate)) {
        fire(prefixes, candidate);
        candidate = prefixes.lowerKey(candidate);
      } else {
        candidate = prefixes.floorKey(commonPrefix(candidate, key));
      }
    }
  }

  /// Fires all watches after the tree was replaced by an unrelated one.
  void fireAll() {
    keys.keySet().forEach(key -> fire(keys, key));
    prefixes.keySet().forEach(prefix -> fire(prefixes, prefix));
  }

  private static void fire(ConcurrentMap<Bytes, Watchers> registry, Bytes at) {
    Watchers watchers = registry.remove(at);
    if (watchers != null) {
      watchers.close();
    }
  }

  private static Bytes commonPrefix(Bytes a, Bytes b) {
    int length = 0;
    int limit = Math.min(a.length(), b.length());
    while (length < limit && a.at(length) == b.at(length)) {
      length++;
    }
    return b.slice(0, length);
  }

  /// Number of watched keys and prefixes; an estimate while other threads register or cancel
  /// watches.
  int size() {
    return keys.size() + prefixes.size();
  }
}
