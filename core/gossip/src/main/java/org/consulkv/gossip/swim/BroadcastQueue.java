package org.consulkv.gossip.swim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Messages that are piggybacked on packets until each was transmitted a limited number of times.
/// The least transmitted messages go first. A message replaces an older one about the same subject.
///
/// Threading: confined to the gossip loop.
///
/// @param <M> the type of the messages
public final class BroadcastQueue<M> {
  /// When the queue is longer, the message that was transmitted most often is dropped.
  private static final int MAX_SIZE = 4096;

  /// No message is shorter; with less free space the search for one that fits ends.
  private static final int MIN_MESSAGE_BYTES = 20;

  /// At index `n` the messages that were transmitted `n` times.
  private final List<Deque<Broadcast<M>>> byTransmits = new ArrayList<>();

  private final Map<String, Broadcast<M>> bySubject = new HashMap<>();
  private int size;
  private int takenBytes;

  /// How many messages were replaced since obsolete ones were last removed.
  private int replaced;

  private static final class Broadcast<M> {
    private final @Nullable String subject;
    private final M message;
    private final int bytes;
    private final @Nullable Runnable onFinished;

    /// Whether it was replaced or dropped; it is skipped when its turn comes.
    private boolean obsolete;

    private Broadcast(
        @Nullable String subject, M message, int bytes, @Nullable Runnable onFinished) {
      this.subject = subject;
      this.message = message;
      this.bytes = bytes;
      this.onFinished = onFinished;
    }
  }

  /// @param subject replaces the queued message with the same subject; null replaces none
  /// @param bytes the encoded length of the message
  /// @param onFinished called when the message was transmitted often enough, replaced or dropped
  public void add(@Nullable String subject, M message, int bytes, @Nullable Runnable onFinished) {
    Broadcast<M> item = new Broadcast<>(subject, message, bytes, onFinished);
    if (subject != null) {
      Broadcast<M> old = bySubject.put(subject, item);
      if (old != null) {
        old.obsolete = true;
        finish(old);
        if (++replaced > MAX_SIZE) {
          replaced = 0;
          byTransmits.forEach(queue -> queue.removeIf(queued -> queued.obsolete));
        }
      }
    }
    transmitted(0).addFirst(item);
    size++;
    while (size > MAX_SIZE) {
      dropMostTransmitted();
    }
  }

  /// Returns the messages that fit into a packet, and counts them as transmitted once more.
  ///
  /// @param overhead bytes that each message needs in addition to its own
  /// @param room free bytes in the packet
  /// @param transmitLimit how often a message is transmitted before it is removed
  @SuppressWarnings("MixedMutabilityReturnType") // The queue is empty most of the time.
  public List<M> take(int overhead, int room, int transmitLimit) {
    takenBytes = 0;
    if (size == 0) {
      return List.of();
    }
    List<Broadcast<M>> chosen = new ArrayList<>();
    List<Integer> transmits = new ArrayList<>();
    int left = room;
    for (int n = 0; n < byTransmits.size() && left >= overhead + MIN_MESSAGE_BYTES; n++) {
      Deque<Broadcast<M>> queue = byTransmits.get(n);
      List<Broadcast<M>> tooLong = List.of();
      while (!queue.isEmpty() && left >= overhead + MIN_MESSAGE_BYTES && tooLong.size() < 8) {
        Broadcast<M> item = queue.removeFirst();
        if (item.obsolete) {
          continue;
        }
        if (item.bytes + overhead > left) {
          tooLong = tooLong.isEmpty() ? new ArrayList<>() : tooLong;
          tooLong.add(item);
        } else {
          chosen.add(item);
          transmits.add(n + 1);
          left -= item.bytes + overhead;
        }
      }
      tooLong.reversed().forEach(queue::addFirst);
    }
    takenBytes = room - left;
    List<M> messages = new ArrayList<>(chosen.size());
    for (int i = 0; i < chosen.size(); i++) {
      Broadcast<M> item = chosen.get(i);
      messages.add(item.message);
      if (transmits.get(i) < transmitLimit) {
        transmitted(transmits.get(i)).addLast(item);
      } else {
        remove(item);
      }
    }
    return messages;
  }

  /// The length of the messages that the last [#take] returned, including the overhead.
  public int takenBytes() {
    return takenBytes;
  }

  /// Drops all messages.
  void clear() {
    while (size > 0) {
      dropMostTransmitted();
    }
  }

  public int size() {
    return size;
  }

  private Deque<Broadcast<M>> transmitted(int times) {
    while (byTransmits.size() <= times) {
      byTransmits.add(new ArrayDeque<>());
    }
    return byTransmits.get(times);
  }

  private void dropMostTransmitted() {
    for (Deque<Broadcast<M>> queue : byTransmits.reversed()) {
      Broadcast<M> item = queue.pollLast();
      while (item != null && item.obsolete) {
        item = queue.pollLast();
      }
      if (item != null) {
        remove(item);
        return;
      }
    }
  }

  private void remove(Broadcast<M> item) {
    if (item.subject != null) {
      bySubject.remove(item.subject, item);
    }
    item.obsolete = true;
    finish(item);
  }

  private void finish(Broadcast<M> item) {
    size--;
    if (item.onFinished != null) {
      item.onFinished.run();
    }
  }
}
