package org.consulkv.state.radix;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.InnerNode.LeafNode;
import org.jspecify.annotations.Nullable;

/// The nodes of one version of a tree that another version does not share. Visiting them skips the
/// shared subtrees.
///
/// Threading: immutable, so thread-safe.
public final class TreeDifference<V> implements Iterable<V> {
  private final RadixTree<V> tree;
  private final RadixTree<V> other;

  TreeDifference(RadixTree<V> tree, RadixTree<V> other) {
    this.tree = tree;
    this.other = other;
  }

  /// Iterates over the values of the leaves, in no particular order.
  @Override
  public Iterator<V> iterator() {
    Deque<WatchableNode> open = start();
    return new Iterator<>() {
      private @Nullable V following = nextValue(open);

      @Override
      public boolean hasNext() {
        return following != null;
      }

      @Override
      public V next() {
        V value = following;
        if (value == null) {
          throw new NoSuchElementException();
        }
        following = nextValue(open);
        return value;
      }
    };
  }

  /// Passes the keys of the leaves to the action, in no particular order.
  void forEachKey(Consumer<Bytes> action) {
    Deque<WatchableNode> open = start();
    for (WatchableNode node = next(open); node != null; node = next(open)) {
      if (node instanceof LeafNode<?> leaf) {
        action.accept(Bytes.owning(leaf.key));
      }
    }
  }

  /// Fires the watches of the nodes, after the other version has replaced this one.
  public void fireWatches() {
    Deque<WatchableNode> open = start();
    for (WatchableNode node = next(open); node != null; node = next(open)) {
      node.close();
    }
  }

  /// Lets those of the nodes that a third version has accept watches again. Call it before that
  /// version replaces the other one, whose transactions have closed them.
  public void reopenIn(RadixTree<V> third) {
    Deque<WatchableNode> open = start();
    for (WatchableNode node = next(open); node != null; node = next(open)) {
      if (contains(third, node)) {
        node.reopen();
      }
    }
  }

  private Deque<WatchableNode> start() {
    return new ArrayDeque<>(List.of(tree.root));
  }

  private @Nullable V nextValue(Deque<WatchableNode> open) {
    for (WatchableNode node = next(open); node != null; node = next(open)) {
      if (node instanceof LeafNode<?> leaf) {
        return TreeScan.<V>cast(leaf).value;
      }
    }
    return null;
  }

  private @Nullable WatchableNode next(Deque<WatchableNode> open) {
    WatchableNode node = open.pollLast();
    while (node != null && contains(other, node)) {
      node = open.pollLast();
    }
    if (node instanceof InnerNode<?> inner) {
      Collections.addAll(open, inner.children);
      if (inner.leaf != null) {
        open.add(inner.leaf);
      }
    }
    return node;
  }

  @SuppressWarnings("ReferenceEquality") // a shared node is the same object
  private static boolean contains(RadixTree<?> version, WatchableNode node) {
    if (!(node instanceof InnerNode<?> wanted)) {
      return version.leaf(((LeafNode<?>) node).key) == node;
    }
    WatchableNode here = version.root;
    while (here instanceof InnerNode<?> inner && inner.prefixLength < wanted.prefixLength) {
      here = inner.child(wanted.path[inner.prefixLength]);
    }
    return here == wanted;
  }
}
