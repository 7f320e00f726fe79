package org.consulkv.state.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.StateView;
import org.consulkv.state.kv.Key;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The memory of the evictable changes and of the gaps under each prefix, from which the history
/// chooses what to drop. It is a compressed trie over the bytes of the keys, because permissions
/// are granted for prefixes of any length.
///
/// It is not stored. Its shape and its choices depend only on the rows, not on the order in which
/// they were added, so a server that has loaded a snapshot drops the same rows as all others.
///
/// [org.consulkv.state.Transaction#rollback] does not undo changes to it.
///
/// Eviction follows the largest branch at each fork. Dropping the oldest changes instead would let
/// a token for one key erase the history of all others.
///
/// Threading: confined to the apply thread.
public final class HistoryUsage {
  /// The symbols that follow the last byte of a key.
  private static final int CHANGES = 256;

  private static final int KEY_GAP = 257;
  private static final int PREFIX_GAP = 258;

  private Branch root = new Branch(0);
  private boolean loaded;

  /// The rows to drop next.
  sealed interface Eviction {
    record Change(UndoRecord change) implements Eviction {}

    /// Gaps that are all that is left under a prefix.
    record Gaps(Key prefix, List<Gap> gaps) implements Eviction {}
  }

  private abstract static sealed class Node {
    @Nullable Branch parent;

    /// The symbol at the parent's depth.
    int symbol;

    long bytes;
  }

  /// Has at least two children, unless it is the root.
  private static final class Branch extends Node {
    /// The length of the prefix that all keys below it share.
    final int depth;

    final List<Node> children = new ArrayList<>(2);

    Branch(int depth) {
      this.depth = depth;
    }

    void add(Node child, int symbol) {
      child.parent = this;
      child.symbol = symbol;
      children.add(child);
    }

    /// The child with this symbol; any child if there is none.
    Node closest(int symbol) {
      for (Node child : children) {
        if (child.symbol == symbol) {
          return child;
        }
      }
      return children.getFirst();
    }
  }

  /// A gap, or the changes of one key with the oldest first.
  private static final class Leaf extends Node {
    final Bytes key;
    final int end;
    final ArrayDeque<UndoRecord> changes = new ArrayDeque<>(1);
    @Nullable Gap gap;

    Leaf(Key key, int end) {
      this.key = key.encoded();
      this.end = end;
    }

    int symbolAt(int position) {
      return symbolOf(key, end, position);
    }
  }

  private static int symbolOf(Bytes key, int end, int position) {
    return position < key.length() ? key.at(position) : end;
  }

  /// Clears the trie, after the rows were replaced or deleted.
  public void clear() {
    root = new Branch(0);
    loaded = false;
  }

  /// Reads the rows, unless that was done since the last [#clear].
  void load(StateView view, long evictableIndex) {
    if (!loaded) {
      loaded = true;
      view.rows(Gap.TABLE).forEach(this::add);
      TreeScan<UndoRecord> log = view.everything(HistoryTables.LOG, WatchSet.NONE);
      for (UndoRecord next = log.next();
          next != null && next.index() <= evictableIndex;
          next = log.next()) {
        add(next);
      }
    }
  }

  long bytes() {
    return root.bytes;
  }

  /// Adds the newest change of a key.
  void add(UndoRecord change) {
    Leaf leaf = leafOf(change.key(), CHANGES);
    leaf.changes.addLast(change);
    grow(leaf, change.bytes());
  }

  /// Removes the oldest change of a key.
  void remove(UndoRecord change) {
    Leaf leaf = leafOf(change.key(), CHANGES);
    UndoRecord oldest = leaf.changes.pollFirst();
    Invariant.check(
        oldest != null && oldest.index() == change.index(),
        "the change of key %s at index %d is not its oldest",
        change.key(),
        change.index());
    shrink(leaf, change.bytes());
  }

  void add(Gap gap) {
    Leaf leaf = leafOf(gap.key(), gap.isPrefix() ? PREFIX_GAP : KEY_GAP);
    leaf.gap = gap;
    grow(leaf, gap.bytes());
  }

  void remove(Gap gap) {
    shrink(leafOf(gap.key(), gap.isPrefix() ? PREFIX_GAP : KEY_GAP), gap.bytes());
  }

  /// Follows the branch that uses the most memory at each fork. So a prefix loses nothing while
  /// another one that forks from it uses more. Must not be called while [#bytes] is 0.
  Eviction next() {
    Branch branch = root;
    while (true) {
      switch (largestChild(branch)) {
        case Branch child -> branch = child;
        case Leaf leaf -> {
          return new Eviction.Change(leaf.changes.getFirst());
        }
        case null -> {
          List<Gap> gaps =
              branch.children.stream()
                  .map(child -> Objects.requireNonNull(((Leaf) child).gap))
                  .toList();
          return new Eviction.Gaps(
              new Key(gaps.getFirst().key().encoded().slice(0, branch.depth)), gaps);
        }
      }
    }
  }

  /// Ignores single gaps, which can shrink only by covering their neighbours.
  private static @Nullable Node largestChild(Branch branch) {
    Node largest = null;
    for (Node child : branch.children) {
      if (!(child instanceof Leaf leaf && leaf.gap != null)
          && (largest == null
              || child.bytes > largest.bytes
              || (child.bytes == largest.bytes && child.symbol < largest.symbol))) {
        largest = child;
      }
    }
    return largest;
  }

  /// Finds a leaf, or inserts an empty one.
  private Leaf leafOf(Key key, int end) {
    if (root.children.isEmpty()) {
      return attach(new Leaf(key, end), root);
    }
    Node node = root;
    while (node instanceof Branch branch) {
      node = branch.closest(symbolOf(key.encoded(), end, branch.depth));
    }
    Leaf closest = (Leaf) node;
    int mismatch = Arrays.mismatch(closest.key.shared(), key.encoded().shared());
    if (mismatch < 0 && closest.end == end) {
      return closest;
    }
    int depth = mismatch < 0 ? key.encoded().length() : mismatch;
    while (parentOf(node).depth > depth) {
      node = parentOf(node);
    }
    if (parentOf(node).depth == depth) {
      return attach(new Leaf(key, end), parentOf(node));
    }
    Branch fork = new Branch(depth);
    fork.bytes = node.bytes;
    replace(node, fork);
    fork.add(node, closest.symbolAt(depth));
    return attach(new Leaf(key, end), fork);
  }

  private static Leaf attach(Leaf leaf, Branch parent) {
    parent.add(leaf, leaf.symbolAt(parent.depth));
    return leaf;
  }

  private static void replace(Node old, Node replacement) {
    parentOf(old).children.remove(old);
    parentOf(old).add(replacement, old.symbol);
  }

  private static Branch parentOf(Node node) {
    return Objects.requireNonNull(node.parent);
  }

  private static void grow(Leaf leaf, long bytes) {
    for (Node node = leaf; node != null; node = node.parent) {
      node.bytes += bytes;
    }
  }

  private static void shrink(Leaf leaf, long bytes) {
    grow(leaf, -bytes);
    if (leaf.bytes == 0) {
      Branch parent = parentOf(leaf);
      parent.children.remove(leaf);
      if (parent.children.size() == 1 && parent.parent != null) {
        replace(parent, parent.children.getFirst());
      }
    }
  }
}
