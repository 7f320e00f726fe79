package org.consulkv.gossip.swim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.consulkv.gossip.swim.SwimEffect.ExchangeState;
import org.consulkv.gossip.swim.SwimEffect.UserReceived;
import org.consulkv.gossip.swim.SwimInput.Leave;
import org.consulkv.gossip.swim.SwimInput.MetaChanged;
import org.consulkv.gossip.swim.SwimInput.Received;
import org.consulkv.gossip.swim.SwimInput.Started;
import org.consulkv.gossip.swim.SwimInput.StateReceived;
import org.consulkv.gossip.swim.SwimInput.StreamAcked;
import org.consulkv.gossip.swim.SwimInput.TimePassed;
import org.consulkv.gossip.swim.SwimMessage.Ack;
import org.consulkv.gossip.swim.SwimMessage.Alive;
import org.consulkv.gossip.swim.SwimMessage.Dead;
import org.consulkv.gossip.swim.SwimMessage.IndirectPing;
import org.consulkv.gossip.swim.SwimMessage.Nack;
import org.consulkv.gossip.swim.SwimMessage.Ping;
import org.consulkv.gossip.swim.SwimMessage.Suspect;
import org.consulkv.gossip.swim.SwimMessage.User;
import org.consulkv.ports.RandomSource;

/// Membership and failure detection of one member, as a step function: input and time in, effects
/// out. It reads no clock and does no IO.
///
/// Threading: confined to the gossip loop.
public final class Swim {
  /// The dependencies of a [Swim] besides its configuration.
  ///
  /// @param encodedSize returns the length of an encoded message in bytes
  /// @param admission decides which members may belong to the pool
  /// @param ids returns the id that only one living member may have; empty if a member has none
  /// @param maxMembers further members are ignored
  public record Dependencies(
      Delegate delegate,
      ToIntFunction<SwimMessage> encodedSize,
      Predicate<Node> admission,
      Function<Node, String> ids,
      int maxMembers,
      SwimMetrics metrics) {
    /// The limit of members on a small heap.
    public static final int MIN_MEMBERS = 8192;
  }

  private final SwimContext context;
  private final ExchangeSchedule exchanges;
  private final MembershipUpdates updates;
  private final FailureDetector prober;
  private final ConflictChecks conflicts;
  private Node self;

  /// The time of the last gossip round. Rounds are a multiple of the interval apart.
  private long roundNanos;

  private boolean isGossiping;

  /// @param self how this member describes itself to others
  public Swim(SwimConfig config, Node self, Dependencies dependencies, RandomSource randomSource) {
    this.self = self;
    context = new SwimContext(config, self, dependencies, randomSource);
    updates = new MembershipUpdates(context);
    prober = new FailureDetector(context, updates);
    conflicts = new ConflictChecks(context, prober);
    exchanges = new ExchangeSchedule(context, this::exchangeState);
  }

  /// Executes one step.
  ///
  /// @param nowNanos monotonic time in nanoseconds; never less than in the previous call
  public List<SwimEffect> on(SwimInput input, long nowNanos) {
    context.advanceTo(nowNanos);
    switch (input) {
      case Started _ -> start();
      case TimePassed _ -> context.timers.runDue(context.nowNanos());
      case Received(var from, var messages) -> receive(from, messages);
      case StreamAcked(var sequence) -> prober.receiveStreamAck(sequence);
      case StateReceived(var nodes) -> {
        if (updates.merge(nodes, conflicts)) {
          exchanges.catchUp();
        }
      }
      case MetaChanged(var meta) -> {
        self = self.withMeta(meta);
        updates.updateSelf(self);
      }
      case SwimInput.AnnounceSelf _ -> updates.announceSelf();
      case SwimInput.AnnounceFailed(var name) -> updates.announceFailed(name);
      case SwimInput.ForgetOthers _ -> updates.forgetOthers();
      case Leave _ -> updates.leave();
    }
    resumeGossip();
    return context.takeEffects();
  }

  /// Schedules a gossip round if broadcasts are queued and none is scheduled, so that an idle
  /// member does not wake up for empty rounds. Call it after the [Delegate] may have queued a
  /// broadcast outside a step.
  public void resumeGossip(long nowNanos) {
    context.advanceTo(nowNanos);
    resumeGossip();
  }

  private void resumeGossip() {
    if (!isGossiping && context.hasBroadcasts()) {
      isGossiping = true;
      long intervalNanos = context.config.gossipInterval().toNanos();
      long passedNanos = Math.floorMod(context.nowNanos() - roundNanos, intervalNanos);
      schedule(Duration.ofNanos(intervalNanos - passedNanos), this::gossip);
    }
  }

  /// The time at which the next [TimePassed] is needed, in nanoseconds.
  public long wakeAtNanos() {
    return context.wakeAtNanos();
  }

  /// The states of all members, for a state exchange.
  public List<NodeRecord> state() {
    return context.memberList.records();
  }

  /// The state of one member.
  public Optional<NodeRecord> find(String name) {
    return Optional.ofNullable(context.memberList.find(name)).map(MemberEntry::record);
  }

  /// The member that has this node's id and another name, unless it is gone.
  public Optional<NodeRecord> findOtherWithId(Node node) {
    return Optional.ofNullable(context.memberList.findOtherWithId(node)).map(MemberEntry::record);
  }

  /// Whether the limit of members is reached.
  public boolean isFull() {
    return updates.isFull();
  }

  /// Whether any other member is alive.
  public boolean hasOthers() {
    return context.memberList.any(context::isOtherAlive);
  }

  /// The number of known members, including this one and those that failed or left recently.
  public int size() {
    return context.memberList.size();
  }

  /// The local health score: 0 is healthy.
  public int healthScore() {
    return context.localHealth.score();
  }

  /// The number of membership updates that are still to be broadcast.
  public int queuedUpdates() {
    return context.updates.size();
  }

  /// Returns up to `count` random members that are alive.
  public List<Node> randomOthers(int count) {
    return context.memberList.random(count, context::isOtherAlive).stream()
        .map(MemberEntry::node)
        .toList();
  }

  /// Applies the membership updates of a packet before it answers the pings in it, so that the ack
  /// can already carry this member's refutation. A ping is not answered if its packet places this
  /// member at another address: it is meant for the process that ran there.
  private void receive(Address from, List<SwimMessage> messages) {
    boolean misplaced = false;
    for (SwimMessage message : messages) {
      if (message instanceof SwimMessage.Update) {
        misplaced |=
            message instanceof Alive(_, var node)
                && node.name().equals(self.name())
                && !node.address().equals(self.address());
        receive(from, message);
      }
    }
    for (SwimMessage message : messages) {
      if (!(message instanceof SwimMessage.Update) && !(misplaced && message instanceof Ping)) {
        receive(from, message);
      }
    }
  }

  private void receive(Address from, SwimMessage message) {
    switch (message) {
      case Ping ping -> prober.receive(from, ping);
      case IndirectPing request -> prober.receive(from, request);
      case Ack ack -> prober.receive(ack);
      case Nack nack -> prober.receive(nack);
      case Alive alive -> updates.receive(alive, conflicts);
      case Suspect suspect -> updates.receive(suspect);
      case Dead dead -> updates.receive(dead);
      case User(var payload) -> context.emit(new UserReceived(from, payload));
    }
  }

  private void start() {
    updates.start(self);
    SwimConfig config = context.config;
    // Members that start together must not all act at the same time.
    schedule(randomPart(config.probeInterval()), this::probe);
    roundNanos = context.nowNanos() + randomPart(config.gossipInterval()).toNanos();
    exchanges.start();
  }

  private void probe() {
    schedule(context.localHealth.scale(context.config.probeInterval()), this::probe);
    if (!updates.isLeaving()) {
      prober.probeNext();
    }
  }

  private void gossip() {
    roundNanos = context.nowNanos();
    isGossiping = false;
    context.emit(new SwimEffect.GossipRound());
    if (context.hasBroadcasts()) {
      context
          .memberList
          .random(
              context.config.gossipNodes(),
              entry -> !context.isSelf(entry) && !context.isExpired(entry))
          .forEach(context::gossipTo);
    }
  }

  private void exchangeState() {
    if (!updates.isLeaving()) {
      context
          .memberList
          .random(1, context::isOtherAlive)
          .forEach(entry -> context.emit(new ExchangeState(entry.node())));
    }
  }

  private void schedule(Duration delay, Runnable action) {
    context.timers.schedule(context.nowNanos() + delay.toNanos(), action);
  }

  private Duration randomPart(Duration interval) {
    return Duration.ofNanos(context.randomSource.below(interval.toNanos()) + 1);
  }
}
