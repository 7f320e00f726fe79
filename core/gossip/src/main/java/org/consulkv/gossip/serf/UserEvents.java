package org.consulkv.gossip.serf;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.consulkv.gossip.serf.SerfMessage.UserEvent;
import org.consulkv.gossip.swim.SwimMetrics;
import org.jspecify.annotations.Nullable;

/// User events. Each is reported once, however often it is received.
///
/// Threading: confined to the gossip loop.
final class UserEvents {
  /// Limits the events that are remembered for each time. Events have the same time if members fire
  /// them simultaneously.
  private static final int MAX_PER_TIME = 256;

  /// Limits the events that are remembered in total, and so the length of a state exchange.
  private static final int MAX_EVENTS = 2048;

  private final SerfContext context;
  private final LamportClock clock = new LamportClock();

  /// The latest events by time, in a ring, to detect duplicates.
  private final @Nullable Slot[] slots;

  private long minTime;
  private int remembered;

  UserEvents(SerfContext context) {
    this.context = context;
    slots = new Slot[context.config.buffer()];
  }

  /// The events with the same time.
  private record Slot(long time, List<UserEvent> events) {}

  long time() {
    return clock.time();
  }

  /// Advances the clock beyond the time of an event of which another member knows.
  ///
  /// @param ignore whether to ignore this event and earlier ones
  void witness(long time, boolean ignore) {
    if (clock.witness(time) && ignore) {
      minTime = Math.max(minTime, time + 1);
    }
  }

  /// @return whether the event is new, and must be broadcast
  boolean receive(UserEvent event) {
    long time = event.time();
    if (event.name().length() + event.payload().length()
        > context.config.swim().packetLimitBytes()) {
      return false;
    }
    if (!clock.witness(time) || time < minTime || clock.time() - time > slots.length) {
      return false;
    }
    int at = (int) (time % slots.length);
    Slot slot = slots[at];
    if (slot == null || slot.time() != time) {
      remembered -= slot == null ? 0 : slot.events().size();
      slot = new Slot(time, new ArrayList<>());
      slots[at] = slot;
    } else if (slot.events().size() >= MAX_PER_TIME
        || slot.events().stream().anyMatch(other -> isSame(other, event))) {
      return false;
    }
    slot.events().add(event);
    remembered++;
    forgetOldest();
    context.metrics.count(SwimMetrics.CounterName.EVENTS, 1);
    context.appendToSnapshot("event-clock: " + time);
    context.publish(new PoolEvent.User(time, event.name(), event.payload(), event.coalesce()));
    return true;
  }

  /// Events of a forgotten time are ignored, because they could be duplicates.
  private void forgetOldest() {
    while (remembered > MAX_EVENTS) {
      Slot oldest =
          Arrays.stream(slots)
              .filter(Objects::nonNull)
              .min(Comparator.comparingLong(Slot::time))
              .orElseThrow();
      slots[(int) (oldest.time() % slots.length)] = null;
      remembered -= oldest.events().size();
      minTime = Math.max(minTime, oldest.time() + 1);
    }
  }

  private static boolean isSame(UserEvent a, UserEvent b) {
    return a.name().equals(b.name()) && a.payload().equals(b.payload());
  }

  /// The latest events, for members that missed them.
  List<UserEvent> recent() {
    List<UserEvent> recent = new ArrayList<>();
    for (Slot slot : slots) {
      if (slot != null) {
        recent.addAll(slot.events());
      }
    }
    return recent;
  }
}
