package org.consulkv.gossip.serf;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.gossip.serf.SerfMessage.JoinIntent;
import org.consulkv.gossip.serf.SerfMessage.LeaveIntent;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.SwimMetrics;

/// The members with their status. The membership protocol reports which members are alive; their
/// intents determine whether a member that is gone has left or failed. Both arrive in any order. Of
/// two intents of a member, the one with the higher time counts.
///
/// Threading: confined to the gossip loop.
final class Members {
  /// Limits the stored intents of members that are not known yet.
  private static final int MAX_EARLY_INTENTS = 4096;

  /// A member that is alive again within this time after it failed counts as flapping.
  private static final Duration FLAP_TIMEOUT = Duration.ofMinutes(1);

  private final SerfContext context;
  private final LamportClock clock;
  private final int maxMembers;
  private final Consumer<String> onReaped;
  private final Map<String, Entry> byName = new LinkedHashMap<>();
  private final Map<String, EarlyIntent> earlyIntents = new HashMap<>();

  /// The members that failed or left, in the order in which they did.
  private final SequencedSet<Entry> gone = new LinkedHashSet<>();

  /// The names and values of this member's own tags. Others have mostly the same, and share them.
  private final Map<String, String> sharedStrings = new HashMap<>();

  /// @param maxMembers beyond this number, the member that has been gone longest is removed
  /// @param onReaped called with the name of each member that is removed
  Members(SerfContext context, LamportClock clock, int maxMembers, Consumer<String> onReaped) {
    this.maxMembers = maxMembers;
    this.context = context;
    this.clock = clock;
    this.onReaped = onReaped;
  }

  private final class Entry {
    private Member member;

    /// The time of the member's last intent.
    private long statusTime;

    /// When it got its present status, if that is not `ALIVE`.
    private long sinceNanos;

    /// Whether the member announced that it joins again, but the membership protocol has not
    /// reported it yet. Until then it must not be listed as left: `statusTime` is already that of
    /// the join.
    private boolean rejoining;

    private Entry(Member member, long statusTime) {
      this.member = member;
      this.statusTime = statusTime;
      context.emit(new SerfEffect.MemberChanged(member));
    }

    private void set(Member newMember) {
      member = newMember;
      if (isGone(this)) {
        gone.add(this);
      } else {
        gone.remove(this);
      }
      context.emit(new SerfEffect.MemberChanged(member));
    }
  }

  /// An intent of a member that is not known yet.
  private record EarlyIntent(long time, boolean leave, long receivedNanos) {}

  void joined(Node node) {
    Member member = member(node, MemberStatus.ALIVE);
    Entry entry = byName.get(node.name());
    if (entry == null) {
      EarlyIntent intent = earlyIntents.remove(node.name());
      entry = new Entry(member, intent == null ? 0 : intent.time());
      if (intent != null && intent.leave()) {
        entry.sinceNanos = context.nowNanos();
        entry.set(member.with(MemberStatus.LEAVING));
      }
      byName.put(node.name(), entry);
      makeRoom();
    } else {
      if (entry.member.status() == MemberStatus.FAILED
          && context.nowNanos() - entry.sinceNanos < FLAP_TIMEOUT.toNanos()) {
        count(SwimMetrics.CounterName.FLAP);
      }
      entry.rejoining = false;
      entry.set(member);
    }
    count(SwimMetrics.CounterName.JOIN);
    context.appendToSnapshot("alive: " + node.name() + " " + node.address());
    context.publish(new PoolEvent.Joined(entry.member));
  }

  private void makeRoom() {
    if (byName.size() > maxMembers && !gone.isEmpty()) {
      reap(gone.getFirst());
    }
  }

  void updated(Node node) {
    Entry entry = byName.get(node.name());
    if (entry != null) {
      entry.set(member(node, entry.member.status()));
      count(SwimMetrics.CounterName.UPDATE);
      context.publish(new PoolEvent.Updated(entry.member));
    }
  }

  /// @param announced whether the member itself announced that it left
  void gone(Node node, boolean announced) {
    Entry entry = byName.get(node.name());
    if (entry == null || isGone(entry)) {
      return;
    }
    entry.sinceNanos = context.nowNanos();
    context.appendToSnapshot("not-alive: " + node.name());
    if (announced || entry.member.status() == MemberStatus.LEAVING) {
      entry.set(entry.member.with(MemberStatus.LEFT));
      count(SwimMetrics.CounterName.LEFT);
      context.publish(new PoolEvent.Left(entry.member));
    } else {
      entry.set(entry.member.with(MemberStatus.FAILED));
      count(SwimMetrics.CounterName.FAILED);
      context.publish(new PoolEvent.Failed(entry.member));
    }
  }

  /// Applies a join that its member has announced. It wins over a leave of the same time, which is
  /// a concurrent `force-leave`: the member may never receive that, and then cannot refute it.
  ///
  /// @return whether the intent is new, and must be broadcast
  boolean receive(JoinIntent intent) {
    return join(intent, isLeavingSince(intent.node(), intent.time()));
  }

  /// Applies the time of an intent from a state exchange. It wins no tie, because it may be that of
  /// a leave that is still under way.
  void merge(JoinIntent intent) {
    join(intent, false);
  }

  private boolean isLeavingSince(String name, long time) {
    Entry entry = byName.get(name);
    if (entry != null) {
      return entry.member.status() == MemberStatus.LEAVING && entry.statusTime == time;
    }
    EarlyIntent early = earlyIntents.get(name);
    return early != null && early.leave() && early.time() == time;
  }

  private boolean join(JoinIntent intent, boolean winsTie) {
    if (!clock.witness(intent.time())) {
      return false;
    }
    Entry entry = byName.get(intent.node());
    if (entry == null) {
      if (winsTie) {
        earlyIntents.remove(intent.node());
      }
      return storeEarly(intent.node(), intent.time(), false);
    }
    if (intent.time() <= entry.statusTime && !winsTie) {
      return false;
    }
    entry.statusTime = intent.time();
    entry.rejoining = isGone(entry);
    if (entry.member.status() == MemberStatus.LEAVING) { // It restarted instead.
      stays(entry);
    }
    return true;
  }

  private void stays(Entry entry) {
    entry.set(entry.member.with(MemberStatus.ALIVE));
    context.publish(new PoolEvent.Updated(entry.member));
  }

  /// @param leaving whether this member is leaving, so that an intent of its own is genuine
  /// @return whether the intent is new, and must be broadcast
  boolean receive(LeaveIntent intent, boolean leaving) {
    if (!clock.witness(intent.time())) {
      return false;
    }
    Entry entry = byName.get(intent.node());
    if (entry == null) {
      return storeEarly(intent.node(), intent.time(), true);
    }
    if (intent.node().equals(context.self) && !leaving) {
      // Also if its time is that of this member's join intent: others may have received it first.
      if (intent.time() >= entry.statusTime) {
        refuteLeave();
      }
      return false;
    }
    if (intent.time() <= entry.statusTime) {
      return false;
    }
    entry.statusTime = intent.time();
    entry.rejoining = false;
    switch (entry.member.status()) {
      case ALIVE -> {
        entry.sinceNanos = context.nowNanos();
        entry.set(entry.member.with(MemberStatus.LEAVING));
        if (intent.prune()) {
          pruneLater(entry);
        }
      }
      case FAILED -> {
        entry.set(entry.member.with(MemberStatus.LEFT));
        context.appendToSnapshot("not-alive: " + intent.node());
        count(SwimMetrics.CounterName.LEFT);
        context.publish(new PoolEvent.Left(entry.member));
        prune(entry, intent.prune());
      }
      case LEAVING, LEFT -> prune(entry, intent.prune());
      case NONE -> {}
    }
    return true;
  }

  /// Overrides a leave intent from before this member restarted, or one that an operator sent for a
  /// member that is alive.
  private void refuteLeave() {
    long time = clock.time();
    JoinIntent join = new JoinIntent(time, context.self);
    receive(join);
    SerfContext.broadcast(context.intents, join, null);
  }

  private void pruneLater(Entry entry) {
    var delay = context.config.broadcastTimeout().plus(context.config.leavePropagateDelay());
    context.timers.schedule(context.nowNanos() + delay.toNanos(), () -> prune(entry, true));
  }

  private void prune(Entry entry, boolean wanted) {
    if (wanted && byName.get(entry.member.name()) == entry && isGone(entry)) {
      reap(entry);
    }
  }

  private boolean storeEarly(String name, long time, boolean leave) {
    EarlyIntent old = earlyIntents.get(name);
    if (name.length() > Node.MAX_NAME_LENGTH) {
      return false;
    }
    if (old == null ? earlyIntents.size() >= MAX_EARLY_INTENTS : old.time() >= time) {
      return false;
    }
    earlyIntents.put(name, new EarlyIntent(time, leave, context.nowNanos()));
    if (leave) {
      context.publish(new PoolEvent.UnknownLeft(name));
    }
    return true;
  }

  /// Removes members that have been gone for long, and early intents whose member never joined.
  ///
  /// A leave takes seconds. A member that is still there long after its intent has joined at the
  /// time of a `force-leave`. If both broadcasts were lost, no state exchange corrects that.
  void reap() {
    long now = context.nowNanos();
    long intentNanos = context.config.intentTimeout().toNanos();
    earlyIntents.values().removeIf(intent -> now - intent.receivedNanos() > intentNanos);
    for (Entry entry : byName.values()) {
      if (entry.member.status() == MemberStatus.LEAVING && now - entry.sinceNanos > intentNanos) {
        stays(entry);
      }
    }
    for (Entry entry : new ArrayList<>(gone)) {
      long timeoutNanos =
          (entry.member.status() == MemberStatus.LEFT
                  ? context.config.tombstoneTimeout()
                  : context.config.reconnectTimeout(entry.member))
              .toNanos();
      if (now - entry.sinceNanos > timeoutNanos) {
        reap(entry);
      }
    }
  }

  /// Removes all members that are gone.
  void reapAll() {
    new ArrayList<>(gone).forEach(this::reap);
  }

  private void reap(Entry entry) {
    byName.remove(entry.member.name());
    gone.remove(entry);
    onReaped.accept(entry.member.name());
    context.publish(new PoolEvent.Reaped(entry.member));
  }

  /// Returns a failed member to reconnect to, or none. The probability grows with the share of
  /// failed members, so that the whole pool tries each failed member about once per interval.
  Optional<Member> chooseReconnect() {
    List<Member> failed = new ArrayList<>();
    int alive = byName.size() - gone.size();
    for (Entry entry : gone) {
      if (entry.member.status() == MemberStatus.FAILED) {
        failed.add(entry.member);
      }
    }
    if (failed.isEmpty() || context.randomSource.below(Math.max(1, alive)) >= failed.size()) {
      return Optional.empty();
    }
    return Optional.of(failed.get((int) context.randomSource.below(failed.size())));
  }

  Optional<Member> find(String name) {
    return Optional.ofNullable(byName.get(name)).map(entry -> entry.member);
  }

  List<Member> all() {
    return byName.values().stream().map(entry -> entry.member).toList();
  }

  /// Whether the time is later than the member's last known intent.
  boolean isLater(String name, long time) {
    Entry entry = byName.get(name);
    return entry != null && time > entry.statusTime;
  }

  /// The time of each member's last known intent.
  Map<String, Long> statusTimes() {
    Map<String, Long> times = new LinkedHashMap<>();
    byName.forEach((name, entry) -> times.put(name, entry.statusTime));
    return times;
  }

  Set<String> left() {
    Set<String> left = new HashSet<>();
    for (Entry entry : gone) {
      if (entry.member.status() == MemberStatus.LEFT && !entry.rejoining) {
        left.add(entry.member.name());
      }
    }
    return left;
  }

  private void count(SwimMetrics.CounterName what) {
    context.metrics.count(what, 1);
  }

  private static boolean isGone(Entry entry) {
    return entry.member.status() == MemberStatus.LEFT
        || entry.member.status() == MemberStatus.FAILED;
  }

  private Member member(Node node, MemberStatus status) {
    Map<String, String> decoded = TagCodec.decode(node.meta());
    if (node.name().equals(context.self)) {
      sharedStrings.clear();
      decoded.forEach((name, value) -> {
        sharedStrings.put(name, name);
        sharedStrings.put(value, value);
      });
    }
    Map<String, String> tags = new HashMap<>();
    decoded.forEach((name, value) -> tags.put(shared(name), shared(value)));
    return new Member(node.name(), node.address(), tags, status, node.versions());
  }

  private String shared(String text) {
    return sharedStrings.getOrDefault(text, text);
  }
}
