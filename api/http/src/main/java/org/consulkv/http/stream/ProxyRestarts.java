package org.consulkv.http.stream;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;

/// Decides when a lost presence is reported. A proxy that restarts closes all its presence requests
/// together, although the instances behind it live, and will reconnect. A process that dies closes
/// only its own, and the processes of one machine have one address.
///
/// So the losses from one peer are collected in a _group_, which has these states:
///
/// - Collecting, for [#WINDOW] after its first loss. It then reports its losses, unless they have
///   two different addresses, or two have none. Keys have none.
/// - Waiting, for [#WAIT]. It then reports the losses that were not cancelled because their client
///   has returned. A busy agent may notice some of the closed connections late, so in its first
///   second it also takes the losses of requests that are older than the group.
///
/// A request that was opened later starts a new group, so a single loss is prompt also right after
/// a restart. Nothing extends a group: every loss is reported within `WINDOW` plus `WAIT`.
///
/// Threading: thread-safe; guarded by its own lock, which is not held during reports.
public final class ProxyRestarts {
  /// Timers are up to 4 ms late, and the contract says 50 ms.
  static final Duration WINDOW = Duration.ofMillis(45);

  /// Our clients retry about once a second, which leaves a proxy more than 3 s to start.
  static final Duration WAIT = Duration.ofSeconds(5);

  static final Duration STRAGGLERS = Duration.ofSeconds(1);

  private final Clock clock;
  private final Timers timers;

  // By peer.
  private final Map<String, Group> collecting = new HashMap<>();
  private final Map<String, Group> takingStragglers = new HashMap<>();

  /// The end of the last presence request for a check.
  ///
  /// @param peer the IP address of the connection's other end
  /// @param address that of the instance; empty if it has none, or if that is unknown
  /// @param openedNanos when the request arrived
  /// @param report runs on the timer thread, with the time for which the agent has waited for the
  ///   client to return. That is zero for a single loss, and never includes the window: a heartbeat
  ///   that a process has sent just before its death must not count as its return
  record Loss(String peer, String address, long openedNanos, Consumer<Duration> report) {}

  private static final class Group {
    private final long startNanos;
    private final Set<Entry> entries = new LinkedHashSet<>();
    private String address = "";
    private boolean hasLossWithoutAddress;
    private boolean isRestart;

    Group(long startNanos) {
      this.startNanos = startNanos;
    }

    void observe(String other) {
      if (other.isEmpty()) {
        isRestart |= hasLossWithoutAddress;
        hasLossWithoutAddress = true;
      } else {
        isRestart |= !address.isEmpty() && !address.equals(other);
        address = other;
      }
    }
  }

  /// @param sinceNanos the end of the loss's own window
  private record Entry(Consumer<Duration> report, long sinceNanos) {}

  public ProxyRestarts(Clock clock, Timers timers) {
    this.clock = clock;
    this.timers = timers;
  }

  long nanos() {
    return clock.nanos();
  }

  /// Schedules the report of a loss. Cancelling it does not change the fate of the others.
  synchronized Timers.Scheduled add(Loss loss) {
    Group group = groupOf(loss);
    var entry = new Entry(loss.report(), clock.nanos() + WINDOW.toNanos());
    group.observe(loss.address());
    group.entries.add(entry);
    return () -> {
      synchronized (this) {
        group.entries.remove(entry);
      }
    };
  }

  private Group groupOf(Loss loss) {
    Group restart = takingStragglers.get(loss.peer());
    if (restart != null && loss.openedNanos() - restart.startNanos < 0) {
      return restart;
    }
    return collecting.computeIfAbsent(
        loss.peer(),
        peer -> {
          var group = new Group(clock.nanos());
          timers.after(WINDOW, () -> endWindow(peer, group));
          return group;
        });
  }

  private void endWindow(String peer, Group group) {
    synchronized (this) {
      collecting.remove(peer);
      if (group.isRestart) {
        takingStragglers.put(peer, group);
        timers.after(STRAGGLERS, () -> endStragglers(peer, group));
        timers.after(WAIT, () -> endWait(group));
        return;
      }
    }
    take(group).forEach(entry -> entry.report().accept(Duration.ZERO));
  }

  private synchronized void endStragglers(String peer, Group group) {
    takingStragglers.remove(peer, group);
  }

  private void endWait(Group group) {
    for (Entry entry : take(group)) {
      entry.report().accept(Duration.ofNanos(Math.max(0, clock.nanos() - entry.sinceNanos())));
    }
  }

  private synchronized List<Entry> take(Group group) {
    List<Entry> entries = new ArrayList<>(group.entries);
    group.entries.clear();
    return entries;
  }
}
