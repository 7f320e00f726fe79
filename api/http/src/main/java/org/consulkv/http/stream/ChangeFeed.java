package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.HeapShare;
import org.consulkv.server.json.Json;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.KvChange;
import org.consulkv.state.store.PrefixWatch;
import org.consulkv.state.store.Store;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches one prefix for all waiting polls of an event loop that have the same view, and encodes
/// each change once for all of them.
///
/// Threading: confined to its event loop, except [#onChange].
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

  /// Watches from the last snapshot whose changes all polls have.
  private PrefixWatch watch;

  /// Encoded changes.
  ///
  /// @param firstIndex the index of the first change
  /// @param end the position after the events
  /// @param endText the same as text
  record Batch(long firstIndex, Bytes events, ChangeId end, String endText) {}

  /// @param closed runs when the last poll has left
  ChangeFeed(Store store, EventLoop loop, ChangeView view, Snapshot snapshot, Runnable closed) {
    this.store = store;
    this.loop = loop;
    this.view = view;
    this.closed = closed;
    watch = new PrefixWatch(store, snapshot, view.prefix(), this::onChange);
  }

  void add(ChangePoll poll) {
    polls.add(poll);
  }

  /// Removes a poll, and returns an index up to which it has missed nothing.
  long remove(ChangePoll poll) {
    long completeIndex = watch.quietIndex();
    polls.remove(poll);
    if (polls.isEmpty()) {
      watch.cancel();
      closed.run();
    }
    return completeIndex;
  }

  private void awaitChangeAfter(Snapshot snapshot) {
    watch = new PrefixWatch(store, snapshot, view.prefix(), this::onChange);
  }

  private void onChange() {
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
        view.changesAfter(view.idAt(watch.quietIndex()), snapshot, store.changes()).orElse(null);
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
