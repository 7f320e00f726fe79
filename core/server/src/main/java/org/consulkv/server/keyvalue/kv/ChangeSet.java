package org.consulkv.server.keyvalue.kv;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.state.Reservation;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.PrefixWatch;
import org.consulkv.state.store.Store;
import org.jspecify.annotations.Nullable;

/// The changes that lead a stream to one state, as far as its caller may read them.
///
/// Threading: immutable, so thread-safe.
public final class ChangeSet {
  /// Estimated length of an event without its key and value.
  private static final int EVENT_BYTES = 256;

  /// The memory of a [KvChange] in a list.
  private static final int CHANGE_BYTES = 48;

  private final Store store;
  private final ChangeView view;
  private final Snapshot snapshot;
  private final @Nullable List<KvChange> changes;

  ChangeSet(Store store, ChangeView view, Snapshot snapshot, @Nullable List<KvChange> changes) {
    this.store = store;
    this.view = view;
    this.snapshot = snapshot;
    this.changes = changes;
  }

  /// Equal for callers that get the same changes.
  public Object audience() {
    return view;
  }

  /// Empty if they are not known, so that the client needs all [#entries].
  public Optional<List<KvChange>> changes() {
    return Optional.ofNullable(changes);
  }

  /// The position after one of the changes.
  public ChangeId after(KvChange change) {
    int position = change.last() ? ChangeId.WHOLE_GROUP : change.position();
    return new ChangeId(change.index(), position, view.scope());
  }

  /// The position after the changes.
  public ChangeId end() {
    return view.idAt(snapshot.index());
  }

  /// Each iteration reads the entries again, so that they need no memory.
  public Iterable<KvEntry> entries() {
    return () ->
        Stream.generate(scan()::next)
            .takeWhile(Objects::nonNull)
            .filter(entry -> view.shows(entry.key().encoded()))
            .iterator();
  }

  private TreeScan<KvEntry> scan() {
    return snapshot.prefix(KvTable.ID, view.prefix().encoded(), WatchSet.NONE);
  }

  /// Whether the events of the changes, or else those of the entries, may be longer than the limit.
  public boolean exceeds(long limitBytes) {
    if (changes != null) {
      return changes.stream().mapToLong(change -> bytesOf(change.key(), change.entry())).sum()
          > limitBytes;
    }
    long bytes = 0;
    TreeScan<KvEntry> scan = scan();
    for (KvEntry entry = scan.next(); entry != null && bytes <= limitBytes; entry = scan.next()) {
      bytes += bytesOf(entry.key(), entry);
    }
    return bytes > limitBytes;
  }

  /// The approximate memory apart from the state: the changes, and the entries that later ones
  /// among them have replaced.
  public long ownBytes() {
    if (changes == null) {
      return 0;
    }
    long bytes = (long) CHANGE_BYTES * changes.size();
    Set<Key> later = new HashSet<>();
    for (KvChange change : changes.reversed()) {
      if (!later.add(change.key())) {
        bytes += bytesOf(change.key(), change.entry());
      }
    }
    return bytes;
  }

  /// The approximate length of an event.
  public static long bytesOf(Key key, @Nullable KvEntry entry) {
    return (entry == null ? 0 : entry.value().length() * 4L / 3)
        + key.encoded().length()
        + EVENT_BYTES;
  }

  /// Waits for the next change. Before passing it on, check that the caller's permissions are the
  /// same.
  ///
  /// @param action runs once, possibly on the thread that applies commands
  public Next watch(Runnable action) {
    return new Next(store, view, new PrefixWatch(store, snapshot, view.prefix(), action));
  }

  /// The wait for the changes after a [ChangeSet]. It retains no state.
  ///
  /// Threading: confined to one thread.
  public static final class Next {
    private final Store store;
    private final ChangeView view;
    private final PrefixWatch watch;

    private Next(Store store, ChangeView view, PrefixWatch watch) {
      this.store = store;
      this.view = view;
      this.watch = watch;
    }

    /// A position up to which nothing has changed.
    public ChangeId quietUntil() {
      return view.idAt(watch.quietIndex());
    }

    /// The changes up to the current state.
    public ChangeSet read() {
      Snapshot snapshot = store.snapshot();
      Reservation reservation = snapshot.reservation();
      if (reservation != null && reservation.overlaps(view.prefix().encoded())) {
        snapshot = reservation.before();
      }
      return new ChangeSet(
          store,
          view,
          snapshot,
          view.changesAfter(quietUntil(), snapshot, store.changes()).orElse(null));
    }

    public void cancel() {
      watch.cancel();
    }
  }
}
