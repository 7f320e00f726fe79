package org.consulkv.state.radix;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A branch of the tree. All keys below it start with the first [#prefixLength] bytes of [#path].
/// Below the root, each inner node has a leaf and a child, or at least two children.
///
/// Threading: changed only by the transaction that created it, until that commits; then immutable
/// except for its watches.
final class InnerNode<V> extends WatchableNode {
  private static final byte[] NO_LABELS = {};
  private static final WatchableNode[] NO_CHILDREN = {};
  private static final int LINEAR_SEARCH_LIMIT = 8;

  /// A key is shared as the path if it is at most this much longer than the prefix.
  private static final int MAX_UNUSED_PATH_BYTES = 64;

  /// Starts with the prefix. It may be the array of a key that has since been removed, and whose
  /// memory is no longer counted, so it is never much longer than the prefix.
  final byte[] path;

  final int prefixLength;

  /// The value of the key that ends at this node.
  @Nullable LeafNode<V> leaf;

  /// The next byte of the key for each child, in unsigned order.
  byte[] labels;

  /// An [InnerNode] or a [LeafNode] for each label.
  WatchableNode[] children;

  /// Token of the transaction that may still change this node.
  private final Object owner;

  /// The greatest index of any value below this node, including values that were removed during the
  /// lifetime of this node.
  long lastIndex;

  /// A key and its value.
  ///
  /// Threading: immutable except for its watches.
  static final class LeafNode<V> extends WatchableNode {
    final byte[] key;
    final V value;

    LeafNode(byte[] key, V value) {
      this.key = key;
      this.value = value;
    }
  }

  private InnerNode(
      byte[] path,
      int prefixLength,
      @Nullable LeafNode<V> leaf,
      byte[] labels,
      WatchableNode[] children,
      Object owner,
      long lastIndex) {
    this.path = path;
    this.prefixLength = prefixLength;
    this.leaf = leaf;
    this.labels = labels;
    this.children = children;
    this.owner = owner;
    this.lastIndex = lastIndex;
  }

  /// A node with neither leaf nor children, for the first bytes of a key.
  static <V> InnerNode<V> empty(byte[] key, int prefixLength, Object owner, long lastIndex) {
    byte[] path =
        key.length - prefixLength > MAX_UNUSED_PATH_BYTES ? Arrays.copyOf(key, prefixLength) : key;
    return new InnerNode<>(path, prefixLength, null, NO_LABELS, NO_CHILDREN, owner, lastIndex);
  }

  @SuppressWarnings("ReferenceEquality") // a token is an object's identity
  boolean ownedBy(Object transaction) {
    return owner == transaction;
  }

  InnerNode<V> copy(Object newOwner) {
    return new InnerNode<>(path, prefixLength, leaf, labels, children.clone(), newOwner, lastIndex);
  }

  void changedAt(long index) {
    lastIndex = Math.max(lastIndex, index);
  }

  /// Returns the position of a label, or `-1 - p` if it is missing and belongs at position `p`.
  int find(byte label) {
    byte[] sorted = labels;
    int wanted = label & 0xff;
    if (sorted.length <= LINEAR_SEARCH_LIMIT) {
      for (int i = 0; i < sorted.length; i++) {
        int here = sorted[i] & 0xff;
        if (here >= wanted) {
          return here == wanted ? i : -1 - i;
        }
      }
      return -1 - sorted.length;
    }
    int low = 0;
    int high = sorted.length - 1;
    while (low <= high) {
      int middle = (low + high) >>> 1;
      int here = sorted[middle] & 0xff;
      if (here == wanted) {
        return middle;
      }
      if (here < wanted) {
        low = middle + 1;
      } else {
        high = middle - 1;
      }
    }
    return -1 - low;
  }

  @Nullable WatchableNode child(byte label) {
    int at = find(label);
    return at < 0 ? null : children[at];
  }

  /// Adds a child under a new label.
  void add(byte label, WatchableNode child) {
    int at = -1 - find(label);
    byte[] moreLabels = Arrays.copyOf(labels, labels.length + 1);
    WatchableNode[] moreChildren = Arrays.copyOf(children, children.length + 1);
    System.arraycopy(labels, at, moreLabels, at + 1, labels.length - at);
    System.arraycopy(children, at, moreChildren, at + 1, children.length - at);
    moreLabels[at] = label;
    moreChildren[at] = child;
    labels = moreLabels;
    children = moreChildren;
  }

  void removeAt(int at) {
    byte[] fewerLabels = Arrays.copyOf(labels, labels.length - 1);
    WatchableNode[] fewerChildren = Arrays.copyOf(children, children.length - 1);
    System.arraycopy(labels, at + 1, fewerLabels, at, fewerLabels.length - at);
    System.arraycopy(children, at + 1, fewerChildren, at, fewerChildren.length - at);
    labels = fewerLabels;
    children = fewerChildren;
  }
}
