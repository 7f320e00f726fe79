package org.consulkv.gossip.swim;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.SwimEffect.RoundTrip;
import org.consulkv.gossip.swim.SwimEffect.SendPacket;
import org.consulkv.gossip.swim.SwimEffect.StreamPing;
import org.consulkv.gossip.swim.SwimMessage.Ack;
import org.consulkv.gossip.swim.SwimMessage.Alive;
import org.consulkv.gossip.swim.SwimMessage.IndirectPing;
import org.consulkv.gossip.swim.SwimMessage.Nack;
import org.consulkv.gossip.swim.SwimMessage.Ping;
import org.consulkv.gossip.swim.SwimMessage.Suspect;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// Detects failed members by probing one member per interval, as in SWIM with the extensions of
/// Lifeguard. Also answers and relays the pings of others.
///
/// A missing ack does not prove a failure: a packet may be lost, the path may be broken, or this
/// member may be slow itself. So a probe escalates, and an ack over any path ends it:
///
/// - At the start, it pings the target over UDP.
/// - After half the probe timeout, it pings again.
/// - After the probe timeout, it pings a third time, asks other members to relay a ping, and pings
///   over TCP in case UDP is blocked.
/// - After the probe interval, it fails, and reports the target to [MembershipUpdates] as suspect.
///
/// Both times are multiplied by one plus the local health score, which estimates how slow this
/// member is. An acked probe lowers the score. A relay that gets no ack sends a nack, so a failed
/// probe raises the score by one for each relay that sent neither, or by one if there was no relay.
/// A member with a bad connection thus gives others more time, while a dead target, for which all
/// relays send nacks, does not slow down detection.
///
/// Invariants:
///
/// - Each entry of `pending` has its own sequence number and an expiry timer. The first ack or that
///   timer removes it, so it has one outcome, and late or duplicate acks are ignored.
/// - A failed probe only suspects its target, which can still refute that. Relayed pings and those
///   of [#confirm] never lead to a suspicion.
/// - The suspicion names the incarnation that the target had when the probe began. If the target
///   has announced a later one since, it was running, and the suspicion is ignored as outdated.
/// - A round-trip time is reported only if a single ping was sent, because all pings of a probe
///   have the same number.
///
/// A crashed member is detected because [MemberList] selects the targets round robin, and no path
/// returns an ack. A pause of this process does not count against a target, because the timers use
/// the time of [SwimContext], which stops during a stall.
///
/// Threading: confined to the gossip loop.
final class FailureDetector {
  /// Limits the pings that wait for an ack; further requests of other members are dropped.
  private static final int MAX_PENDING = 4096;

  /// The number of pings that [#confirm] sends within two probe timeouts.
  private static final int CONFIRMING_PINGS = 8;

  private final SwimContext context;
  private final MembershipUpdates updates;
  private final Map<Integer, PendingPing> pending = new HashMap<>();
  private int sequence;

  FailureDetector(SwimContext context, MembershipUpdates updates) {
    this.context = context;
    this.updates = updates;
    updates.setSuspectPinger(this::pingSuspect);
  }

  /// A ping that was not acked yet.
  private static final class PendingPing {
    private final MemberEntry target;
    private final long sentNanos;

    /// The target's incarnation at the first ping. A later one proves that it has run since.
    private final long incarnation;

    /// Called with the ack; null for a regular probe.
    private final @Nullable Consumer<Ack> onAck;

    private TimerQueue.@Nullable Entry retryTimer;
    private TimerQueue.@Nullable Entry expiryTimer;

    /// Whether the round trip can be measured: with two pings it is unknown which one was acked.
    private boolean sentOnce = true;

    private int relays;
    private int missingNacks;

    private PendingPing(MemberEntry target, long sentNanos, @Nullable Consumer<Ack> onAck) {
      this.target = target;
      this.sentNanos = sentNanos;
      incarnation = target.incarnation();
      this.onAck = onAck;
    }

    private void cancelTimers() {
      if (retryTimer != null) {
        retryTimer.cancel();
      }
      if (expiryTimer != null) {
        expiryTimer.cancel();
      }
    }
  }

  /// Probes the next member.
  void probeNext() {
    context
        .memberList
        .nextToProbe(entry -> !context.isSelf(entry) && !entry.isGone(), context::isExpired)
        .ifPresent(this::probe);
  }

  private void probe(MemberEntry target) {
    int number = ++sequence;
    PendingPing probe = new PendingPing(target, context.nowNanos(), null);
    pending.put(number, probe);
    ping(number, probe);
    if (context.localHealth.score() > 0) {
      context.count(SwimMetrics.CounterName.DEGRADED_PROBE);
    }
    long timeout = context.localHealth.scale(context.config.probeTimeout()).toNanos();
    long interval = context.localHealth.scale(context.config.probeInterval()).toNanos();
    long now = context.nowNanos();
    probe.retryTimer =
        context.timers.schedule(now + timeout / 2, () -> pingAgain(number, probe, now + timeout));
    probe.expiryTimer = context.timers.schedule(now + interval, () -> fail(number, probe));
  }

  /// Sends the ping. A suspect receives the suspicion in the same packet, so that it can refute in
  /// time.
  ///
  /// @see "Lifeguard, section IV.C, buddy system"
  private void ping(int number, PendingPing probe) {
    MemberEntry target = probe.target;
    Address to = target.node().address();
    Ping ping = new Ping(number, target.name(), ownAddress(), context.self);
    if (target.state() == NodeState.SUSPECT) {
      Suspect suspect = new Suspect(target.incarnation(), target.name(), context.self);
      context.emit(new SendPacket(to, false, List.of(suspect, ping)));
    } else {
      context.send(to, false, ping);
    }
  }

  /// Sends a second direct ping, so that one lost packet does not cause indirect pings.
  private void pingAgain(int number, PendingPing probe, long timeoutNanos) {
    probe.sentOnce = false;
    ping(number, probe);
    probe.retryTimer = context.timers.schedule(timeoutNanos, () -> pingIndirectly(number, probe));
  }

  /// Pings a suspect that is about to be declared dead.
  private void pingSuspect(MemberEntry suspect) {
    int number = ++sequence;
    PendingPing ping =
        new PendingPing(suspect, context.nowNanos(), _ -> updates.suspectAcked(suspect));
    pending.put(number, ping);
    ping(number, ping);
    ping.expiryTimer =
        context.timers.schedule(
            context.nowNanos() + context.config.probeInterval().toNanos(),
            () -> pending.remove(number));
  }

  /// Finds out whether a member answers at an address, without changing its state.
  ///
  /// @param expected sent with each ping, so that a member does not answer at a former address that
  ///   still reaches it; null to send only the ping
  void confirm(Node node, @Nullable Alive expected, Consumer<Boolean> result) {
    int number = ++sequence;
    MemberEntry target = new MemberEntry(node, 0, NodeState.ALIVE, context.nowNanos());
    PendingPing waiting = new PendingPing(target, context.nowNanos(), _ -> result.accept(true));
    pending.put(number, waiting);
    Ping ping = new Ping(number, node.name(), ownAddress(), context.self);
    long timeoutNanos = 2 * context.config.probeTimeout().toNanos();
    List<SwimMessage> messages = expected == null ? List.of(ping) : List.of(expected, ping);
    repeat(
        new SendPacket(node.address(), false, messages), waiting, timeoutNanos / CONFIRMING_PINGS);
    waiting.expiryTimer =
        context.timers.schedule(
            context.nowNanos() + timeoutNanos,
            () -> {
              pending.remove(number);
              waiting.cancelTimers();
              result.accept(false);
            });
  }

  private void repeat(SendPacket packet, PendingPing ping, long pauseNanos) {
    context.emit(packet);
    ping.retryTimer =
        context.timers.schedule(
            context.nowNanos() + Math.max(1, pauseNanos), () -> repeat(packet, ping, pauseNanos));
  }

  /// Asks other members to ping the target, and pings it over TCP in case UDP is blocked.
  private void pingIndirectly(int number, PendingPing probe) {
    MemberEntry target = probe.target;
    ping(number, probe);
    List<MemberEntry> others =
        context.memberList.random(
            context.config.indirectChecks(),
            entry -> context.isOtherAlive(entry) && entry != target);
    Address to = target.node().address();
    for (MemberEntry other : others) {
      context.send(
          other.node().address(),
          false,
          new IndirectPing(number, target.name(), to, true, ownAddress(), context.self));
    }
    probe.relays = others.size();
    probe.missingNacks = others.size();
    var interval = context.localHealth.scale(context.config.probeInterval());
    var limit = interval.minusNanos(context.nowNanos() - probe.sentNanos);
    Ping ping = new Ping(number, target.name(), ownAddress(), context.self);
    context.emit(new StreamPing(to, ping, limit));
  }

  private void fail(int number, PendingPing probe) {
    Invariant.check(pending.remove(number) != null, "a probe fails after its ack");
    recordDuration(probe);
    // Members that were asked to ping the target but sent not even a nack indicate that this
    // member's own connection is slow.
    context.localHealth.change(probe.relays == 0 ? 1 : probe.missingNacks);
    if (probe.target.state() == NodeState.ALIVE || probe.target.state() == NodeState.SUSPECT) {
      updates.receive(new Suspect(probe.incarnation, probe.target.name(), context.self));
    }
  }

  private void recordDuration(PendingPing probe) {
    context
        .dependencies
        .metrics()
        .duration(SwimMetrics.TimerName.PROBE, context.nowNanos() - probe.sentNanos);
  }

  void receive(Address from, Ping ping) {
    boolean own =
        ping.sourceNode().equals(context.self) && Objects.equals(ping.source(), ownAddress());
    if (own || (!ping.node().isEmpty() && !ping.node().equals(context.self))) {
      return;
    }
    Address to = ping.source() == null ? from : ping.source();
    context.send(to, false, new Ack(ping.sequence(), context.dependencies.delegate().ackPayload()));
  }

  /// Pings a member on behalf of another one, and forwards the ack.
  void receive(Address from, IndirectPing request) {
    if (pending.size() >= MAX_PENDING || request.node().length() > Node.MAX_NAME_LENGTH) {
      return;
    }
    MemberEntry known = context.memberList.find(request.node());
    Address replyTo = request.source() == null ? from : request.source();
    int number = ++sequence;
    Node unknown = new Node(request.node(), request.target(), Bytes.EMPTY, context.versions);
    MemberEntry target =
        known != null ? known : new MemberEntry(unknown, 0, NodeState.ALIVE, context.nowNanos());
    PendingPing ping =
        new PendingPing(
            target,
            context.nowNanos(),
            _ -> context.send(replyTo, false, new Ack(request.sequence(), Bytes.EMPTY)));
    pending.put(number, ping);
    context.send(
        request.target(), false, new Ping(number, request.node(), ownAddress(), context.self));
    long timeout = context.config.probeTimeout().toNanos();
    // The nack is sent after 80 % of the timeout, so that it arrives in time (Lifeguard, section
    // IV.A).
    ping.retryTimer =
        context.timers.schedule(
            context.nowNanos() + timeout * 4 / 5,
            () -> {
              if (request.wantsNack()) {
                context.send(replyTo, false, new Nack(request.sequence()));
              }
            });
    ping.expiryTimer =
        context.timers.schedule(
            context.nowNanos() + context.config.probeInterval().toNanos(),
            () -> pending.remove(number));
  }

  void receive(Ack ack) {
    PendingPing ping = pending.remove(ack.sequence());
    if (ping == null) {
      return;
    }
    ping.cancelTimers();
    if (ping.onAck != null) {
      ping.onAck.accept(ack);
      return;
    }
    recordDuration(ping);
    context.localHealth.change(-1);
    if (ping.sentOnce) {
      var time = Duration.ofNanos(context.nowNanos() - ping.sentNanos);
      context.emit(new RoundTrip(ping.target.node(), time, ack.payload()));
    }
  }

  /// The ping with this number was acked over TCP.
  void receiveStreamAck(int number) {
    PendingPing ping = pending.get(number);
    if (ping != null && ping.onAck == null) {
      receive(new Ack(number, Bytes.EMPTY));
    }
  }

  void receive(Nack nack) {
    PendingPing ping = pending.get(nack.sequence());
    if (ping != null && ping.missingNacks > 0) {
      ping.missingNacks--;
    }
  }

  private @Nullable Address ownAddress() {
    MemberEntry own = context.memberList.find(context.self);
    return own == null ? null : own.node().address();
  }
}
