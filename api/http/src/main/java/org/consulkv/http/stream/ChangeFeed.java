package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Response;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.consulkv.state.kv.KvChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches one prefix for all waiting polls of an event loop that have the same audience, and
/// encodes each change once for all of them.
///
/// Threading: confined to its event loop, except [#onChange].
final class ChangeFeed {
  private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

  /// Polls that are served before other connections of the event loop proceed.
  private static final int SLICE = 256;

  private static final long MAX_SHARED_BYTES = OutputBudget.MAX_SHARED_BYTES;

  private final EventLoop loop;
  private final EventFormat format;
  private final Runnable closed;
  private final Set<ChangePoll> polls = new LinkedHashSet<>();

  /// Watches from the last state whose changes all polls have.
  private ChangeSet.Next watch;

  /// A poll that joins now gets only the changes after this index.
  private long deliveredIndex;

  /// Encoded changes.
  ///
  /// @param firstIndex the index of the first change
  /// @param end the position after the events
  /// @param endText the same as text
  record Batch(long firstIndex, Bytes events, ChangeId end, String endText) {}

  /// @param closed runs when the last poll has left
  ChangeFeed(EventLoop loop, ChangeSet seen, EventFormat format, Runnable closed) {
    this.loop = loop;
    this.format = format;
    this.closed = closed;
    deliveredIndex = seen.end().index();
    watch = seen.watch(this::onChange);
  }

  /// Adds a poll, unless the feed has moved on since the poll read its changes.
  ///
  /// @return false if the poll could miss a change, and must read again
  boolean add(ChangePoll poll, ChangeSet seen) {
    return seen.end().index() >= deliveredIndex && polls.add(poll);
  }

  /// Removes a poll, and returns a position up to which it has missed nothing.
  ChangeId remove(ChangePoll poll) {
    ChangeId complete = watch.quietUntil();
    polls.remove(poll);
    if (polls.isEmpty()) {
      watch.cancel();
      closed.run();
    }
    return complete;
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
    ChangeSet found = watch.read();
    List<KvChange> changes = found.changes().orElse(null);
    if (changes != null && changes.isEmpty()) {
      watch = found.watch(this::onChange);
      return;
    }
    deliveredIndex = found.end().index();
    // A batch goes straight to its clients, whereas the response to a poll can be refused.
    long maxBytes = OutputBudget.PROCESS.isExceeded() ? Response.SHORT_BYTES : MAX_SHARED_BYTES;
    if (changes == null || found.exceeds(maxBytes)) {
      serve(List.copyOf(polls).iterator(), ChangePoll::answerNow, found);
    } else {
      Bytes events = Bytes.owning(Json.bytes(false, new ChangeEvents(found, format)));
      Batch batch = new Batch(changes.getFirst().index(), events, found.end(), found.end().text());
      serve(List.copyOf(polls).iterator(), poll -> poll.deliver(batch), found);
    }
  }

  private void serve(Iterator<ChangePoll> remaining, Consumer<ChangePoll> action, ChangeSet found) {
    for (int i = 0; i < SLICE && remaining.hasNext(); i++) {
      action.accept(remaining.next());
    }
    if (remaining.hasNext()) {
      loop.execute(() -> serve(remaining, action, found));
    } else if (!polls.isEmpty()) {
      watch = found.watch(this::onChange);
    }
  }
}
