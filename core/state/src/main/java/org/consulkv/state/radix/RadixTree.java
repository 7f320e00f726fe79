package org.consulkv.state.radix;

import java.util.Arrays;
import java.util.function.ToLongFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.InnerNode.LeafNode;
import org.jspecify.annotations.Nullable;

/// One version of a persistent, ordered map from byte strings to values. Keys are in the order of
/// their unsigned bytes. Queries need a consistent state while commands are being applied, and
/// blocking queries need a notification when their part of it changes. Copy-on-write provides both:
/// a change copies only the path from the root to its key, and versions share all other nodes.
///
/// **Structure.** A leaf holds a whole key and its value. An [InnerNode] stands for a prefix, and
/// has one child for each byte that follows it in some key. These invariants hold in every version:
///
/// - All keys below an inner node start with its prefix. A lookup therefore tests only one byte at
///   each node, and compares the whole key or prefix once, at the end.
/// - Each inner node except the root has two children, or a leaf and a child. So there are never
///   more inner nodes below the root than keys.
/// - An inner node's `lastIndex` is at least the index of every value below it.
/// - The contents of a committed node never change; see [RadixTxn].
///
/// **Watches.** A node is open while it is part of the current version. The transaction that
/// replaces or removes it closes it, which fires its watches and rejects new ones. A read adds to
/// its [WatchSet] the points that any change of its result has to touch:
///
/// - For a key that exists, its leaf. Every write or removal of the key replaces that leaf.
/// - For a prefix with several keys, the highest inner node that has exactly these keys. Every
///   write under the prefix copies or removes that node, even one that only splits the edge above
///   it.
/// - For a missing key, or a prefix with at most one key, a point of [MissingKeyWatches] as well as
///   any node that was found. No node would be replaced by such a creation and by nothing else.
///
/// A change between the read and the start of the watch is not lost: the node is closed by then or
/// will be, and a watch on a closed node fires at once. A watch can fire although the result is the
/// same, so the reader evaluates its query again.
///
/// Threading: immutable, so thread-safe; reading takes no lock.
public final class RadixTree<V> {
  private static final byte[] EMPTY = {};

  final InnerNode<V> root;
  final MissingKeyWatches<V> missing;
  final ToLongFunction<V> indexOf;

  RadixTree(InnerNode<V> root, MissingKeyWatches<V> missing, ToLongFunction<V> indexOf) {
    this.root = root;
    this.missing = missing;
    this.indexOf = indexOf;
  }

  /// Creates the first version of a new tree.
  ///
  /// @param indexOf returns the index at which a value last changed
  public static <V> RadixTree<V> empty(ToLongFunction<V> indexOf) {
    MissingKeyWatches<V> missing = new MissingKeyWatches<>();
    var tree = new RadixTree<V>(InnerNode.empty(EMPTY, 0, new Object(), 0), missing, indexOf);
    missing.publish(tree);
    return tree;
  }

  public @Nullable V get(Bytes key, WatchSet watches) {
    LeafNode<V> leaf = leaf(key.shared());
    if (watches.collects()) {
      watches.add(leaf == null ? missing.ofKey(key) : leaf);
    }
    return leaf == null ? null : leaf.value;
  }

  /// All values whose key starts with the prefix, in the order of the keys.
  public TreeScan<V> scan(Bytes prefix, WatchSet watches) {
    WatchableNode top = seek(prefix.shared());
    if (watches.collects()) {
      if (top != null) {
        watches.add(top);
      }
      if (!(top instanceof InnerNode<?>)) {
        watches.add(missing.ofPrefix(prefix, top));
      }
    }
    return new TreeScan<>(top);
  }

  /// The value with the least key that starts with the prefix. Cheaper than a scan.
  public @Nullable V least(Bytes prefix) {
    WatchableNode node = seek(prefix.shared());
    while (node instanceof InnerNode<?> inner) {
      node = inner.leaf != null || inner.children.length == 0 ? inner.leaf : inner.children[0];
    }
    return node == null ? null : TreeScan.<V>cast((LeafNode<?>) node).value;
  }

  /// Watches the deepest node whose path is a prefix of the given one. It fires at every change
  /// below that node, also for keys that do not start with the given prefix.
  public void watchSurroundings(Bytes prefix, WatchSet watches) {
    if (watches.collects()) {
      watches.add(deepestNode(prefix.shared()));
    }
  }

  private InnerNode<V> deepestNode(byte[] prefix) {
    InnerNode<V> node = root;
    while (node.prefixLength < prefix.length
        && node.child(prefix[node.prefixLength]) instanceof InnerNode<?> child
        && child.prefixLength <= prefix.length
        && Arrays.equals(
            child.path,
            node.prefixLength,
            child.prefixLength,
            prefix,
            node.prefixLength,
            child.prefixLength)) {
      node = TreeScan.cast(child);
    }
    return node;
  }

  /// The greatest index of the values whose key starts with the prefix, without visiting them; 0 if
  /// there are none. If values were removed, the result may be the index of one of them.
  public long lastIndexUnder(Bytes prefix) {
    WatchableNode top = seek(prefix.shared());
    if (top instanceof LeafNode<?> leaf) {
      return indexOf.applyAsLong(TreeScan.<V>cast(leaf).value);
    }
    return top == null ? 0 : ((InnerNode<?>) top).lastIndex;
  }

  /// The part of this version that another version of the same tree does not share.
  public TreeDifference<V> without(RadixTree<V> other) {
    return new TreeDifference<>(this, other);
  }

  /// Fires the watches of all missing keys, after this version became visible without a transaction
  /// that lists the created ones.
  public void fireMissingKeys() {
    missing.publish(this);
    missing.fireAll();
  }

  /// Starts a transaction. Its changes become visible with its commit.
  public RadixTxn<V> edit() {
    return new RadixTxn<>(this);
  }

  @Nullable LeafNode<V> leaf(byte[] key) {
    InnerNode<V> node = root;
    while (node.prefixLength < key.length) {
      WatchableNode child = node.child(key[node.prefixLength]);
      if (child instanceof InnerNode<?> inner) {
        node = TreeScan.cast(inner);
      } else {
        return child != null && Arrays.equals(((LeafNode<?>) child).key, key)
            ? TreeScan.cast((LeafNode<?>) child)
            : null;
      }
    }
    LeafNode<V> leaf = node.leaf;
    return leaf != null && Arrays.equals(leaf.key, key) ? leaf : null;
  }

  /// Returns the leaf or node that contains exactly the keys that start with the prefix; null if
  /// there are none.
  @Nullable WatchableNode seek(byte[] prefix) {
    InnerNode<V> node = root;
    while (node.prefixLength < prefix.length) {
      WatchableNode child = node.child(prefix[node.prefixLength]);
      if (child instanceof InnerNode<?> inner) {
        node = TreeScan.cast(inner);
      } else {
        return child != null && startsWith(((LeafNode<?>) child).key, prefix) ? child : null;
      }
    }
    return startsWith(node.path, prefix) ? node : null;
  }

  static boolean startsWith(byte[] key, byte[] prefix) {
    return key.length >= prefix.length
        && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length);
  }
}
