package org.consulkv.gossip.swim;

import java.util.List;
import java.util.function.Consumer;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.swim.SwimEffect.Joined;
import org.consulkv.gossip.swim.SwimEffect.MemberGone;
import org.consulkv.gossip.swim.SwimEffect.Updated;
import org.consulkv.gossip.swim.SwimMessage.Alive;
import org.consulkv.gossip.swim.SwimMessage.Dead;
import org.consulkv.gossip.swim.SwimMessage.Suspect;
import org.consulkv.ports.Invariant;

/// Applies membership updates: messages that a member is alive, suspect or dead. Gossip delays,
/// duplicates and reorders them, and a suspicion may be wrong. So each update carries an
/// _incarnation_, a counter that only the member itself raises. An update with a lower one than the
/// known is ignored. Within an incarnation, dead overrides suspect, and suspect overrides alive.
///
/// The transitions of another member:
///
/// - Unknown to alive: an `Alive`, if the member is admitted and the list has room.
/// - Alive to suspect: a `Suspect`, from a failed probe or from gossip. It starts a [Suspicion],
///   whose timeout shrinks as other members confirm it. A higher incarnation starts a new one.
/// - Alive or suspect to dead: a `Dead`, or the suspicion times out. If the member sent the `Dead`
///   itself, it has left instead. Further `Suspect` and `Dead` messages are then ignored.
/// - Suspect, dead or left to alive: an `Alive` with a higher incarnation.
///
/// An `Alive` from another address is the exception, because a restarted member counts from 1
/// again. It is accepted with any incarnation if the member has left or has been dead for long
/// enough. Otherwise [ConflictChecks] decides, as it does for two names with the same id.
///
/// Invariants:
///
/// - A member's incarnation never decreases while it stays in the list at the same address.
/// - A member has a suspicion and a deadline exactly while it is suspect.
/// - This member is alive in its own list until it leaves. It refutes an accusation by broadcasting
///   an `Alive` with a higher incarnation, which overrides that accusation everywhere.
/// - A received update is broadcast again only if it changed the list or confirmed a suspicion, so
///   gossip about an event ends.
///
/// A running member that can be reached thus survives a false suspicion. The refutation may be lost
/// on its way here, so a suspect is pinged during its last probe interval, and an ack extends its
/// deadline. For the same reason, [#merge] treats a member that is dead in another list as only
/// suspect. Otherwise the end of a partition would declare running members dead.
///
/// Threading: confined to the gossip loop.
///
/// @see "SWIM, section 4.2"
final class MembershipUpdates {
  /// The number of direct pings that a suspect gets before it is declared dead.
  private static final int FINAL_PINGS = 10;

  /// After so many final pings within a probe interval, each suspect gets only its first. When a
  /// part of a large pool fails, every member has thousands of suspects.
  private static final int MAX_FINAL_PINGS_PER_INTERVAL = 100;

  /// How many updates from one state exchange are broadcast. Gossip carries about 100 new members
  /// per second, so a member that broadcast all of a large pool would be busy for many minutes.
  private static final int MAX_BROADCASTS_PER_MERGE = 64;

  private final SwimContext context;
  private Consumer<MemberEntry> suspectPinger = _ -> {};
  private long incarnation;
  private boolean leaving;
  private boolean merging;

  /// How many records of the state that is being merged were new.
  private int mergedNews;

  private long nextCleanupNanos = Long.MIN_VALUE;
  private long pingIntervalEndNanos = Long.MIN_VALUE;
  private int pingsInInterval;

  MembershipUpdates(SwimContext context) {
    this.context = context;
  }

  /// @param newSuspectPinger pings a suspect directly; an ack must be reported to [#suspectAcked]
  void setSuspectPinger(Consumer<MemberEntry> newSuspectPinger) {
    suspectPinger = newSuspectPinger;
  }

  /// Adds this member to its own list and announces it.
  void start(Node self) {
    incarnation = 1;
    MemberEntry entry = new MemberEntry(self, incarnation, NodeState.ALIVE, context.nowNanos());
    context.memberList.add(entry);
    context.broadcast(new Alive(incarnation, self));
    context.emit(new Joined(self));
  }

  /// Announces that this member describes itself differently, with new tags for example.
  void updateSelf(Node self) {
    MemberEntry entry = self();
    incarnation++;
    context.memberList.update(entry, self, incarnation);
    context.broadcast(new Alive(incarnation, self));
    context.emit(new Updated(self));
  }

  void announceSelf() {
    if (!leaving) {
      sendToAll(new Alive(incarnation, self().node()));
    }
  }

  void announceFailed(String name) {
    MemberEntry entry = context.memberList.find(name);
    if (entry != null && !entry.isGone() && !context.isSelf(entry)) {
      var update = new Dead(entry.incarnation(), name, context.self);
      receive(update);
      sendToAll(update);
    }
  }

  /// Sends the update directly to every alive or suspect member, at the cost of one packet each.
  /// The update is also broadcast, which makes up for lost packets.
  private void sendToAll(SwimMessage.Update update) {
    for (NodeRecord member : context.memberList.records()) {
      Node node = member.node();
      boolean mayRun = member.state() == NodeState.ALIVE || member.state() == NodeState.SUSPECT;
      if (mayRun && !node.name().equals(context.self)) {
        context.emit(
            new SwimEffect.SendPacket(
                node.address(), node.versions().takesChecksums(), List.of(update)));
      }
    }
  }

  /// Removes all other members. Nothing is broadcast: they have not failed.
  void forgetOthers() {
    for (NodeRecord member : context.memberList.records()) {
      MemberEntry entry = context.memberList.find(member.node().name());
      if (entry != null && !entry.isGone() && !context.isSelf(entry)) {
        entry.setState(NodeState.DEAD, entry.incarnation(), context.nowNanos());
        context.emit(new MemberGone(entry.node(), false));
      }
    }
    context.memberList.startRound(entry -> !context.isSelf(entry));
    context.updates.clear();
  }

  void leave() {
    leaving = true;
    receive(new Dead(self().incarnation(), context.self, context.self));
  }

  boolean isLeaving() {
    return leaving;
  }

  /// Applies an update, or passes it to `conflicts` if another member has its name or its id.
  void receive(Alive update, ConflictChecks conflicts) {
    Node node = update.node();
    MemberEntry entry = context.memberList.find(node.name());
    boolean moved = entry != null && !entry.node().address().equals(node.address());
    boolean aboutSelf = node.name().equals(context.self);
    // Most updates are known already, so this comes before anything that decodes the tags.
    if (entry != null && !aboutSelf && !moved && update.incarnation() <= entry.incarnation()) {
      return;
    }
    if (!isAcceptable(node) || (leaving && aboutSelf)) {
      return;
    }
    if (entry != null && aboutSelf) {
      if (moved) {
        conflicts.check(update, entry, _ -> {}, this::receiveAboutSelf);
      } else {
        receiveAboutSelf(update);
      }
      return;
    }
    MemberEntry sameId = context.memberList.findOtherWithId(node);
    if (sameId != null) {
      conflicts.check(update, sameId, claim -> rename(sameId, claim, conflicts), _ -> {});
    } else if (entry != null && moved && !mayChangeAddress(entry)) {
      conflicts.check(update, entry, claim -> accept(claim, entry), _ -> {});
    } else if (entry != null) {
      accept(update, entry);
    } else if (makeRoom()) {
      MemberEntry added = new MemberEntry(node, 0, NodeState.DEAD, context.nowNanos());
      context.memberList.add(added);
      accept(update, added);
    }
  }

  /// Returns whether another member can be added. Members that are gone are normally removed after
  /// a round of probes, which takes hours in a large pool.
  private boolean makeRoom() {
    if (isFull() && context.nowNanos() >= nextCleanupNanos) {
      nextCleanupNanos = context.nowNanos() + context.config.gossipToTheDead().toNanos();
      context.memberList.startRound(context::isExpired);
    }
    return !isFull();
  }

  boolean isFull() {
    return context.memberList.size() >= context.dependencies.maxMembers();
  }

  /// Broadcasts an update about another member that was new to this one.
  private void rebroadcast(SwimMessage.Update update) {
    if (!merging || ++mergedNews <= MAX_BROADCASTS_PER_MERGE) {
      context.broadcast(update);
    }
  }

  /// Marks the former name of a renamed member as dead, and applies the claim to the new name. That
  /// death is not broadcast, because every member checks the claim itself.
  private void rename(MemberEntry former, Alive claim, ConflictChecks conflicts) {
    if (!former.isGone()) {
      former.setState(NodeState.DEAD, former.incarnation(), context.nowNanos());
      context.emit(new MemberGone(former.node(), false));
    }
    receive(claim, conflicts);
  }

  private boolean isAcceptable(Node node) {
    return node.isWellFormed()
        && context.versions.understands(node.versions())
        && context.dependencies.admission().test(node);
  }

  /// A member may change its address without a check once it is known to be gone from the old one.
  private boolean mayChangeAddress(MemberEntry entry) {
    return entry.state() == NodeState.LEFT
        || (entry.state() == NodeState.DEAD
            && entry.isInStateFor(context.config.deadNameReclaim().toNanos(), context.nowNanos()));
  }

  /// Refutes outdated updates about this member from before it restarted.
  private void receiveAboutSelf(Alive update) {
    MemberEntry entry = self();
    boolean same =
        update.incarnation() == entry.incarnation() && update.node().equals(entry.node());
    if (update.incarnation() >= entry.incarnation() && !same && !leaving) {
      refute(update.incarnation());
    }
  }

  private void accept(Alive update, MemberEntry entry) {
    Node before = entry.node();
    boolean wasGone = entry.isGone();
    context.count(SwimMetrics.CounterName.ALIVE);
    context.memberList.update(entry, update.node(), update.incarnation());
    entry.setState(NodeState.ALIVE, update.incarnation(), context.nowNanos());
    rebroadcast(update);
    if (wasGone || !before.address().equals(update.node().address())) {
      context.emit(new Joined(update.node()));
    } else if (!before.equals(update.node())) {
      context.emit(new Updated(update.node()));
    }
  }

  void receive(Suspect update) {
    MemberEntry entry = context.memberList.find(update.about());
    if (entry == null || update.incarnation() < entry.incarnation()) {
      return;
    }
    Suspicion suspicion = entry.suspicion();
    if (suspicion != null && update.incarnation() > entry.incarnation()) {
      // The suspect has refuted the known suspicion, but the new one overtook the refutation.
      suspect(update, entry);
    } else if (suspicion != null) {
      if (suspicion.confirm(update.from())) {
        scheduleDead(entry, suspicion.endNanos());
        rebroadcast(update);
      }
    } else if (entry.state() == NodeState.ALIVE) {
      if (context.isSelf(entry)) {
        refute(update.incarnation());
      } else {
        suspect(update, entry);
      }
    }
  }

  private void suspect(Suspect update, MemberEntry entry) {
    Invariant.check(!context.isSelf(entry), "a member suspects itself");
    context.count(SwimMetrics.CounterName.SUSPECT);
    rebroadcast(update);
    entry.setState(NodeState.SUSPECT, update.incarnation(), context.nowNanos());
    int members = context.memberList.size();
    int expected = context.config.suspicionMult() - 2;
    if (members - 2 < expected) {
      expected = 0;
    }
    var min = context.config.suspicionMin(members);
    var max = Durations.multiply(min, context.config.suspicionMaxMult());
    var suspicion = new Suspicion(update.from(), context.nowNanos(), min, max, expected);
    entry.setSuspicion(suspicion);
    scheduleDead(entry, suspicion.endNanos());
  }

  /// Declares the suspect dead when its time is up, unless it refutes the suspicion. The refutation
  /// may have been lost on the way to this member, so during the last probe interval the suspect is
  /// pinged directly. This interval is kept even if a confirmation has just shortened the remaining
  /// time to nothing.
  private void scheduleDead(MemberEntry entry, long suspicionEndNanos) {
    long pingingNanos = context.config.probeInterval().toNanos();
    long startNanos = Math.max(context.nowNanos(), suspicionEndNanos - pingingNanos);
    long endNanos = startNanos + pingingNanos;
    entry.setDeadline(
        context.timers.schedule(startNanos, () -> pingOrDeclareDead(entry, endNanos, FINAL_PINGS)));
  }

  private void pingOrDeclareDead(MemberEntry entry, long endNanos, int pingsLeft) {
    long leftNanos = endNanos - context.nowNanos();
    if (pingsLeft == 0 || leftNanos <= 0) {
      Suspicion suspicion = entry.suspicion();
      if (suspicion != null && suspicion.lacksConfirmations()) {
        context.count(SwimMetrics.CounterName.DEGRADED_TIMEOUT);
      }
      receive(new Dead(entry.incarnation(), entry.name(), context.self));
      return;
    }
    if (context.nowNanos() >= pingIntervalEndNanos) {
      pingIntervalEndNanos = context.nowNanos() + context.config.probeInterval().toNanos();
      pingsInInterval = 0;
    }
    if (pingsLeft == FINAL_PINGS || pingsInInterval < MAX_FINAL_PINGS_PER_INTERVAL) {
      pingsInInterval++;
      suspectPinger.accept(entry);
    }
    long nextNanos = context.nowNanos() + leftNanos / pingsLeft;
    entry.setDeadline(
        context.timers.schedule(
            nextNanos, () -> pingOrDeclareDead(entry, endNanos, pingsLeft - 1)));
  }

  /// A suspect acked a ping of this member. Only a refutation by the suspect ends the suspicion,
  /// but the ack gives it more time for that.
  void suspectAcked(MemberEntry entry) {
    if (entry.state() == NodeState.SUSPECT && context.memberList.find(entry.name()) == entry) {
      var more = context.config.suspicionMin(context.memberList.size());
      scheduleDead(entry, context.nowNanos() + more.toNanos());
    }
  }

  void receive(Dead update) {
    MemberEntry entry = context.memberList.find(update.about());
    if (entry == null || update.incarnation() < entry.incarnation() || entry.isGone()) {
      return;
    }
    if (context.isSelf(entry) && !leaving) {
      refute(update.incarnation());
      return;
    }
    context.count(SwimMetrics.CounterName.DEAD);
    boolean left = update.from().equals(update.about());
    if (context.isSelf(entry)) {
      context.broadcast(update, () -> context.emit(new SwimEffect.LeaveBroadcast()));
    } else {
      rebroadcast(update);
    }
    entry.setState(
        left ? NodeState.LEFT : NodeState.DEAD, update.incarnation(), context.nowNanos());
    context.emit(new MemberGone(entry.node(), left));
  }

  /// Applies the member list of another member. A member that is dead there becomes only suspect
  /// here, so that it can refute that. A record does not say who suspected the member, so the
  /// suspect's own name is used as the accuser. Any number of state exchanges then count as one
  /// accuser, and cannot shorten the timeout repeatedly.
  ///
  /// @return whether some new updates were not broadcast; further state exchanges must spread them
  boolean merge(List<NodeRecord> nodes, ConflictChecks conflicts) {
    mergedNews = 0;
    merging = true;
    try {
      receive(nodes, conflicts);
    } finally {
      merging = false;
    }
    return mergedNews > MAX_BROADCASTS_PER_MERGE;
  }

  private void receive(List<NodeRecord> nodes, ConflictChecks conflicts) {
    for (NodeRecord record : nodes) {
      String name = record.node().name();
      switch (record.state()) {
        case ALIVE -> receive(new Alive(record.incarnation(), record.node()), conflicts);
        case LEFT -> receive(new Dead(record.incarnation(), name, name));
        case SUSPECT, DEAD -> receive(new Suspect(record.incarnation(), name, name));
      }
    }
  }

  /// Announces that this member is alive, with a higher incarnation than the update that denies it.
  private void refute(long deniedIncarnation) {
    incarnation = Math.max(incarnation, deniedIncarnation) + 1;
    MemberEntry entry = self();
    entry.setState(NodeState.ALIVE, incarnation, context.nowNanos());
    context.localHealth.change(1);
    context.broadcast(new Alive(incarnation, entry.node()));
  }

  private MemberEntry self() {
    MemberEntry entry = context.memberList.find(context.self);
    if (entry == null) {
      throw new IllegalStateException("not started");
    }
    return entry;
  }
}
