package org.consulkv.state.radix;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.radix.InnerNode.LeafNode;
import org.jspecify.annotations.Nullable;

/// An iteration over part of a tree, in the order of the keys.
///
/// Threading: confined to one thread.
public final class TreeScan<V> {
  private static final int INITIAL_STACK_SIZE = 16;

  private WatchableNode[] stack = new WatchableNode[INITIAL_STACK_SIZE];
  private int size;
  private RowMeter meter = RowMeter.NONE;

  TreeScan(@Nullable WatchableNode top) {
    if (top != null) {
      stack[size++] = top;
    }
  }

  public static <V> TreeScan<V> empty() {
    return new TreeScan<>(null);
  }

  /// Counts each further step, and returns this scan.
  public TreeScan<V> countedBy(RowMeter rows) {
    meter = rows;
    return this;
  }

  /// Returns the next value; null at the end.
  public @Nullable V next() {
    meter.add(1);
    while (size > 0) {
      WatchableNode top = stack[--size];
      if (top instanceof LeafNode<?> leaf) {
        return TreeScan.<V>cast(leaf).value;
      }
      InnerNode<V> inner = cast((InnerNode<?>) top);
      push(inner);
      if (inner.leaf != null) {
        return inner.leaf.value;
      }
    }
    return null;
  }

  /// Like [#next], but skips the subtrees in which no value has a greater index than this one. It
  /// may still return older values.
  public @Nullable V nextChangedAfter(long index) {
    while (size > 0 && stack[size - 1] instanceof InnerNode<?> inner) {
      if (inner.lastIndex <= index) {
        size--;
      } else if (inner.leaf == null) {
        size--;
        push(cast(inner));
      } else {
        break;
      }
    }
    return next();
  }

  /// The remaining values, which are read as the stream is consumed.
  public Stream<V> stream() {
    return stream(Long.MIN_VALUE);
  }

  /// As [#stream()], with the values of [#nextChangedAfter].
  public Stream<V> stream(long changedAfter) {
    return StreamSupport.stream(
        new Spliterators.AbstractSpliterator<V>(Long.MAX_VALUE, Spliterator.ORDERED) {
          @Override
          public boolean tryAdvance(Consumer<? super V> action) {
            V value = nextChangedAfter(changedAfter);
            if (value != null) {
              action.accept(value);
            }
            return value != null;
          }
        },
        false);
  }

  /// Skips all keys that are less than the given one, without visiting them.
  public void skipTo(Bytes key) {
    byte[] target = key.shared();
    while (size > 0) {
      if (stack[size - 1] instanceof LeafNode<?> leaf) {
        if (Arrays.compareUnsigned(leaf.key, target) >= 0) {
          return;
        }
        size--;
        continue;
      }
      InnerNode<V> inner = cast((InnerNode<?>) stack[size - 1]);
      int length = inner.prefixLength;
      if (Arrays.compareUnsigned(inner.path, 0, length, target, 0, target.length) >= 0) {
        return;
      }
      size--;
      if (length < target.length && Arrays.equals(inner.path, 0, length, target, 0, length)) {
        push(inner);
      }
    }
  }

  private void push(InnerNode<V> inner) {
    WatchableNode[] children = inner.children;
    if (size + children.length > stack.length) {
      stack = Arrays.copyOf(stack, Math.max(2 * stack.length, size + children.length));
    }
    for (int i = children.length - 1; i >= 0; i--) {
      stack[size++] = children[i];
    }
  }

  /// Passes all remaining values to the consumer.
  public void forEach(Consumer<? super V> consumer) {
    for (V value = next(); value != null; value = next()) {
      consumer.accept(value);
    }
  }

  /// The remaining values.
  public Iterator<V> iterator() {
    return new Iterator<>() {
      private @Nullable V following = TreeScan.this.next();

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
        following = TreeScan.this.next();
        return value;
      }
    };
  }

  /// Consumes the remaining values and returns their number.
  public long count() {
    long count = 0;
    while (next() != null) {
      count++;
    }
    return count;
  }

  /// Returns all remaining values in a new, mutable list.
  public List<V> toList() {
    List<V> list = new ArrayList<>();
    forEach(list::add);
    return list;
  }

  /// All nodes of a tree hold values of the same type.
  @SuppressWarnings("unchecked")
  static <V> LeafNode<V> cast(LeafNode<?> leaf) {
    return (LeafNode<V>) leaf;
  }

  /// All nodes of a tree hold values of the same type.
  @SuppressWarnings("unchecked")
  static <V> InnerNode<V> cast(InnerNode<?> inner) {
    return (InnerNode<V>) inner;
  }
}
