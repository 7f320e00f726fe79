package org.consulkv.gossip.swim;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.time.Durations;
import org.consulkv.gossip.swim.SwimEffect.SendPacket;
import org.consulkv.ports.RandomSource;
import org.jspecify.annotations.Nullable;

/// The state that the parts of a [Swim] share: the member list, the queued broadcasts and effects,
/// and the time of the current step.
///
/// Threading: confined to the gossip loop.
final class SwimContext {
  /// Bytes of a compound packet besides its messages: type, count and checksum.
  private static final int PACKET_OVERHEAD = 2 + 5;

  /// Bytes that each message of a compound packet needs for its length.
  private static final int MESSAGE_OVERHEAD = 2;

  /// Bytes that a message of the layer above needs for its type.
  private static final int USER_OVERHEAD = 1;

  /// Once in this many packets, the messages of the layer above come first, so that a backlog of
  /// membership updates does not hold up events and queries.
  private static final int USER_TURN = 4;

  final SwimConfig config;
  final String self;
  final ProtocolVersions versions;
  final Swim.Dependencies dependencies;
  final RandomSource randomSource;
  final TimerQueue timers = new TimerQueue();
  final MemberList memberList;
  final LocalHealth localHealth;
  final BroadcastQueue<SwimMessage> updates = new BroadcastQueue<>();
  private List<SwimEffect> effects = new ArrayList<>();
  private long nowNanos;
  private long stalledNanos;
  private long filledPackets;

  SwimContext(
      SwimConfig config, Node self, Swim.Dependencies dependencies, RandomSource randomSource) {
    this.config = config;
    this.self = self.name();
    versions = self.versions();
    this.dependencies = dependencies;
    this.randomSource = randomSource;
    memberList = new MemberList(dependencies.ids(), randomSource);
    localHealth = new LocalHealth(config.awarenessMax() - 1);
  }

  /// The time of the protocol: the driver's time without this member's stalls.
  long nowNanos() {
    return nowNanos;
  }

  /// Starts a step. The time of the protocol stops while a timer is more than a gossip interval
  /// overdue. A member that was paused or is overloaded has neither sent its pings nor read the
  /// answers, so that time must not count against the others.
  void advanceTo(long driverNanos) {
    nowNanos = driverNanos - stalledNanos;
    long dueNanos = timers.nextNanos();
    if (dueNanos < nowNanos) {
      long stallNanos = Math.max(0, nowNanos - dueNanos - config.gossipInterval().toNanos());
      stalledNanos += stallNanos;
      nowNanos -= stallNanos;
    }
  }

  /// The driver's time at which the next timer is due; `Long.MAX_VALUE` if there is none.
  long wakeAtNanos() {
    long dueNanos = timers.nextNanos();
    return dueNanos == Long.MAX_VALUE ? dueNanos : dueNanos + stalledNanos;
  }

  void emit(SwimEffect effect) {
    effects.add(effect);
  }

  List<SwimEffect> takeEffects() {
    List<SwimEffect> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }

  void count(SwimMetrics.CounterName what) {
    dependencies.metrics().count(what, 1);
  }

  boolean isSelf(MemberEntry entry) {
    return entry.name().equals(self);
  }

  /// Whether the member is alive and not this one.
  boolean isOtherAlive(MemberEntry entry) {
    return entry.state() == NodeState.ALIVE && !isSelf(entry);
  }

  /// Whether the member has been gone for so long that it can no longer refute that.
  boolean isExpired(MemberEntry entry) {
    return entry.isGone()
        && !isSelf(entry)
        && entry.isInStateFor(config.gossipToTheDead().toNanos(), nowNanos);
  }

  boolean hasBroadcasts() {
    return updates.size() > 0 || dependencies.delegate().hasBroadcasts();
  }

  void broadcast(SwimMessage.Update update) {
    broadcast(update, null);
  }

  /// @param onFinished called when the update was transmitted often enough, or was replaced
  void broadcast(SwimMessage.Update update, @Nullable Runnable onFinished) {
    updates.add(update.about(), update, dependencies.encodedSize().applyAsInt(update), onFinished);
  }

  /// Sends the message, and as many queued broadcasts as fit into the packet.
  void send(Address to, boolean checksum, SwimMessage message) {
    if (!hasBroadcasts()) {
      emit(new SendPacket(to, checksum, List.of(message)));
      return;
    }
    int size = dependencies.encodedSize().applyAsInt(message) + MESSAGE_OVERHEAD;
    List<SwimMessage> queued = takeBroadcasts(config.packetLimitBytes() - PACKET_OVERHEAD - size);
    List<SwimMessage> all = new ArrayList<>(1 + queued.size());
    all.add(message);
    all.addAll(queued);
    emit(new SendPacket(to, checksum, all));
  }

  /// Sends queued broadcasts, if there are any.
  void gossipTo(MemberEntry entry) {
    List<SwimMessage> messages = takeBroadcasts(config.packetLimitBytes() - PACKET_OVERHEAD);
    if (!messages.isEmpty()) {
      boolean checksum = entry.node().versions().takesChecksums();
      emit(new SendPacket(entry.node().address(), checksum, messages));
    }
  }

  private List<SwimMessage> takeBroadcasts(int room) {
    List<SwimMessage> messages = new ArrayList<>();
    if (++filledPackets % USER_TURN == 0) {
      takeUpdates(takeUserMessages(room, messages), messages);
    } else {
      takeUserMessages(takeUpdates(room, messages), messages);
    }
    return messages;
  }

  /// @return the room that is left
  @CanIgnoreReturnValue
  private int takeUpdates(int room, List<SwimMessage> into) {
    into.addAll(updates.take(MESSAGE_OVERHEAD, room, config.transmitLimit(memberList.size())));
    return room - updates.takenBytes();
  }

  /// @return the room that is left
  @CanIgnoreReturnValue
  private int takeUserMessages(int room, List<SwimMessage> into) {
    int overhead = MESSAGE_OVERHEAD + USER_OVERHEAD;
    int left = room;
    for (Bytes payload : dependencies.delegate().broadcasts(overhead, room, memberList.size())) {
      into.add(new SwimMessage.User(payload));
      left -= overhead + payload.length();
    }
    return left;
  }

  /// How slow this member probably is itself. A member that misses acks, or is suspected by others,
  /// may have a slow connection; it then gives others more time before it suspects them.
  ///
  /// Threading: confined to the gossip loop.
  ///
  /// @see "Lifeguard, section IV.A, local health multiplier"
  static final class LocalHealth {
    private final int maxScore;
    private int score;

    private LocalHealth(int maxScore) {
      this.maxScore = maxScore;
    }

    /// @param delta positive after an event that indicates a slow connection, else negative
    void change(int delta) {
      score = Math.clamp((long) score + delta, 0, maxScore);
    }

    /// 0 is healthy.
    int score() {
      return score;
    }

    Duration scale(Duration duration) {
      return Durations.multiply(duration, score + 1L);
    }
  }
}
