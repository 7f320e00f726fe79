package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consulkv.http.json.Json;
import org.consulkv.runtime.Bytes;
import org.consulkv.runtime.HeapShare;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Store;
import org.consulkv.state.WatchSet;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.Watch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches one prefix for all waiting polls of an event loop that have the same view, and encodes
/// each change once for all of them.
///
/// While its watch has not fired, the feed knows that the prefix has not changed. So the streams of
/// a quiet prefix need no reset when other writes push their position out of the change log.
///
/// Threading: confined to its event loop, except [#onChange] and the volatile fields.
final class ChangeFeed {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

  /// Polls that are served before other connections of the event loop proceed.
  private static final int SLICE = 256;

  private static final long MAX_SHARED_BYTES = HeapShare.SHARED_ANSWER.bytes();

  private final Store store;
  private final EventLoop loop;
  private final ChangeView view;
  private final Runnable closed;
  private final Set<ChangePoll> polls = new LinkedHashSet<>();
  private @Nullable Watch watch;

  /// Whether the watch was registered before the prefix changed.
  private volatile boolean armedInTime;

  /// All polls have all changes up to this index.
  private volatile long completeIndex;

  /// Encoded changes.
  ///
  /// @param firstIndex the index of the first change
  /// @param end the position after the events
  /// @param endText the same as text
  record Batch(long firstIndex, Bytes events, ChangeId end, String endText) {}

  /// @param closed runs when the last poll has left
  ChangeFeed(Store store, EventLoop loop, ChangeView view, Runnable closed) {
    this.store = store;
    this.loop = loop;
    this.view = view;
    this.closed = closed;
  }

  void add(ChangePoll poll) {
    polls.add(poll);
  }

  /// Removes a poll, and returns an index up to which it has missed nothing.
  long remove(ChangePoll poll) {
    long notified = store.notifiedIndex(); // must be read before the state of the watch
    boolean isQuiet = watch != null && !watch.isDone();
    polls.remove(poll);
    if (polls.isEmpty()) {
      Objects.requireNonNull(watch).cancel();
      closed.run();
    }
    return isQuiet ? Math.max(completeIndex, notified) : completeIndex;
  }

  void awaitChangeAfter(Snapshot snapshot) {
    completeIndex = snapshot.index();
    armedInTime = false;
    WatchSet watches = new WatchSet();
    var _ = snapshot.prefix(KvTable.ID, view.prefix().encoded(), watches);
    watch = watches.onChange(this::onChange);
    armedInTime = !watch.isDone();
  }

  /// Runs on the apply thread, or on the event loop if the watch was not armed in time.
  private void onChange() {
    if (armedInTime) {
      long known = completeIndex;
      completeIndex = Math.max(known, store.notifiedIndex());
    }
    try {
      loop.execute(this::publish);
    } catch (RejectedExecutionException e) {
      LOG.debug("change was not sent to streams: the listener has stopped", e);
    }
  }

  private void publish() {
    if (polls.isEmpty()) {
      return;
    }
    Snapshot snapshot = store.snapshot();
    List<KvChange> changes =
        view.changesAfter(view.idAt(completeIndex), snapshot, store.changes()).orElse(null);
    if (changes == null || ChangeView.bytesOf(changes) > MAX_SHARED_BYTES) {
      serve(List.copyOf(polls).iterator(), ChangePoll::answerNow, snapshot);
    } else if (changes.isEmpty()) {
      awaitChangeAfter(snapshot);
    } else {
      Bytes events = Bytes.owning(Json.bytes(false, json -> view.writeChanges(json, changes)));
      ChangeId end = view.idAt(snapshot.index());
      Batch batch = new Batch(changes.getFirst().index(), events, end, end.text());
      serve(List.copyOf(polls).iterator(), poll -> poll.deliver(batch), snapshot);
    }
  }

  private void serve(
      Iterator<ChangePoll> remaining, Consumer<ChangePoll> action, Snapshot snapshot) {
    for (int i = 0; i < SLICE && remaining.hasNext(); i++) {
      action.accept(remaining.next());
    }
    if (remaining.hasNext()) {
      loop.execute(() -> serve(remaining, action, snapshot));
    } else if (!polls.isEmpty()) {
      awaitChangeAfter(snapshot);
    }
  }
}
