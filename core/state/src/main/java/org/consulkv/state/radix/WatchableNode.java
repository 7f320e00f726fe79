package org.consulkv.state.radix;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/// A node of a tree with a linked list of watches. The list is created with the first watch and
/// closed when the node is replaced.
///
/// Threading: thread-safe without locks; closed by the writer after the change became visible. No
/// watch is missed, because a reader adds its watch first and then reads the flag, while the writer
/// sets the flag first and then reads the list.
abstract class WatchableNode implements WatchPoint {
  private static final VarHandle HEAD;

  static {
    try {
      HEAD = MethodHandles.lookup().findVarHandle(WatchableNode.class, "head", Entry.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private volatile @Nullable Entry head;

  /// A flag instead of a special list: most replaced nodes are in the old generation, where each
  /// write of a reference makes the garbage collector scan the surrounding memory.
  private volatile boolean closed;

  /// An element of the list of watches.
  ///
  /// @param length number of elements from this one on
  /// @param sweepAt the length at which watches that have ended are removed
  private record Entry(Watch watch, @Nullable Entry next, int length, int sweepAt) {

    private static final int MIN_SWEEP_LENGTH = 16;

    static Entry push(@Nullable Entry list, Watch watch) {
      Entry rest = list;
      while (rest != null && rest.watch.isDone()) {
        rest = rest.next; // recent watches often end first
      }
      if (rest == null) {
        return new Entry(watch, null, 1, MIN_SWEEP_LENGTH);
      }
      if (rest.length < rest.sweepAt) {
        return new Entry(watch, rest, rest.length + 1, rest.sweepAt);
      }
      Entry kept = null;
      int length = 1;
      for (Entry e = rest; e != null; e = e.next) {
        if (!e.watch.isDone()) {
          kept = new Entry(e.watch, kept, length++, 0);
        }
      }
      return new Entry(watch, kept, length, Math.max(MIN_SWEEP_LENGTH, 2 * length));
    }
  }

  @Override
  public boolean register(Watch watch) {
    while (!closed) {
      Entry seen = head;
      if (HEAD.compareAndSet(this, seen, Entry.push(seen, watch))) {
        return !closed;
      }
    }
    return false;
  }

  /// Fires all watches and rejects new ones.
  void close() {
    closed = true;
    if (head != null) {
      for (Entry e = (Entry) HEAD.getAndSet(this, null); e != null; e = e.next()) {
        e.watch().fire();
      }
    }
  }

  /// Accepts watches again, because the node is part of the current tree after all.
  void reopen() {
    closed = false;
  }

  /// Length of the list, including watches that have ended.
  int listLength() {
    Entry seen = head;
    return seen == null ? 0 : seen.length();
  }
}
