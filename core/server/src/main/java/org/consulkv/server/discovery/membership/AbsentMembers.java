package org.consulkv.server.discovery.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Clock;
import org.consulkv.ports.Timers;
import org.consulkv.ports.Timers.Scheduled;
import org.consulkv.server.engine.peer.ClusterMember;
import org.consulkv.server.engine.peer.ClusterMember.Status;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateView;
import org.consulkv.state.catalog.Node;

/// The members of the pool, and the agents of the catalog that are missing in it. Gossip does not
/// report members that failed before this server started. A missing agent gets some time to appear.
/// Then it counts as failed, and is removed like any failed member: after the reconnect timeout, or
/// by `force-leave`.
///
/// Followers keep these times too, so that a change of the leader does not restart them.
///
/// Threading: guarded by its own lock, which is not held while listeners run.
public final class AbsentMembers implements ClusterMembers, AutoCloseable {
  /// How long an agent may be missing before it counts as failed.
  private static final Duration MAX_WAIT = Reconciler.PERIOD;

  /// How long a member that left is listed, so that a later leader can still remove it from the
  /// Raft group.
  private static final Duration RETENTION = Duration.ofHours(1);

  /// Limits the names that wait for the next update.
  private static final int MAX_ANNOUNCED = 4096;

  private final ClusterMembers pool;
  private final Supplier<Snapshot> snapshots;
  private final Clock clock;
  private final Timers timers;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AgentNodes agents = new AgentNodes();
  private final Set<String> announced = new HashSet<>();
  private final Map<String, Departure> departed = new HashMap<>();
  private Map<String, Long> absentSinceNanos = Map.of();
  private List<ClusterMember> failed = List.of();
  private Scheduled next = () -> {};
  private boolean closed;

  private record Departure(ClusterMember member, long nanos) {}

  public AbsentMembers(
      ClusterMembers pool, Supplier<Snapshot> snapshots, Clock clock, Timers timers) {
    this.pool = pool;
    this.snapshots = snapshots;
    this.clock = clock;
    this.timers = timers;
  }

  /// Starts to observe the pool, on leaders and followers.
  public synchronized void start() {
    schedule(MAX_WAIT);
    pool.onUnknownLeft(this::left);
  }

  private synchronized void left(String name) {
    if (announced.size() < MAX_ANNOUNCED
        && announced.add(FoldedName.fold(name))
        && announced.size() == 1) {
      schedule(Duration.ZERO);
    }
  }

  private void schedule(Duration delay) {
    next.cancel();
    if (!closed) {
      next = timers.after(delay, this::updateAndNotify);
    }
  }

  private void updateAndNotify() {
    boolean any;
    synchronized (this) {
      schedule(MAX_WAIT);
      update();
      any = !failed.isEmpty() || !departed.isEmpty();
    }
    if (any) {
      listeners.forEach(Runnable::run);
    }
  }

  /// Compares the catalog with the pool.
  synchronized void update() {
    StateView view = snapshots.get();
    long now = clock.nanos();
    List<ClusterMember> listed = pool.members();
    Set<String> present = present(listed);
    Set<String> expired = keys(listed.stream().filter(it -> it.status() == Status.EXPIRED));
    departed.keySet().removeAll(present);
    departed.values().removeIf(departure -> now - departure.nanos() > RETENTION.toNanos());
    Map<String, Long> absent = new HashMap<>();
    failed = new ArrayList<>();
    for (Node node : agents.in(view)) {
      String name = FoldedName.fold(node.name());
      if (present.contains(name)) {
        continue;
      }
      long since = absentSinceNanos.getOrDefault(name, now);
      absent.put(name, since);
      Duration missing = Duration.ofNanos(now - since);
      boolean late =
          missing.compareTo(MAX_WAIT) >= 0
              && !expired.contains(name)
              && !departed.containsKey(name);
      if (announced.contains(name)) {
        departed.put(name, new Departure(MemberRegistration.reaped(view, node), now));
      } else if (late && missing.compareTo(timeout(view, node)) >= 0) {
        ClusterMember last = MemberRegistration.reaped(view, node);
        departed.put(
            name, new Departure(last.server().isEmpty() ? last.with(Status.EXPIRED) : last, now));
      } else if (late) {
        failed.add(
            new ClusterMember(
                node.name(),
                node.id(),
                node.address(),
                null,
                null,
                Status.FAILED,
                Optional.empty()));
      }
    }
    absentSinceNanos = absent;
    announced.clear();
  }

  private Duration timeout(StateView view, Node node) {
    Duration own = MemberRegistration.reconnectTimeout(view, node.name());
    return own.isZero() ? pool.reconnectTimeout() : own;
  }

  @Override
  public synchronized List<ClusterMember> members() {
    List<ClusterMember> members = new ArrayList<>(pool.members());
    if (!failed.isEmpty() || !departed.isEmpty()) {
      Set<String> present = present(members);
      Stream.concat(failed.stream(), departed.values().stream().map(Departure::member))
          .filter(member -> !present.contains(FoldedName.fold(member.name())))
          .forEach(members::add);
    }
    return members;
  }

  @Override
  public Duration reconnectTimeout() {
    return pool.reconnectTimeout();
  }

  @Override
  public void onChange(Runnable listener) {
    pool.onChange(listener);
    listeners.add(listener);
  }

  @Override
  public void onServerChange(Runnable listener) {
    pool.onServerChange(listener);
    listeners.add(listener);
  }

  /// The node of an expired member may still be in the catalog, where `force-leave` must find it.
  private static Set<String> present(List<ClusterMember> members) {
    return keys(members.stream().filter(member -> member.status() != Status.EXPIRED));
  }

  private static Set<String> keys(Stream<ClusterMember> members) {
    return members.map(member -> FoldedName.fold(member.name())).collect(Collectors.toSet());
  }

  @Override
  public synchronized void close() {
    closed = true;
    next.cancel();
  }
}
