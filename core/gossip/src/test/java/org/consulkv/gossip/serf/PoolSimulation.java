package org.consulkv.gossip.serf;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimConfig;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.TimerQueue;
import org.consulkv.gossip.wire.PacketCodec;
import org.consulkv.gossip.wire.SwimCodec;
import org.consulkv.ports.RandomSource;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.time.SeededRandomSource;

/// A pool of [Serf] members on one thread in virtual time. Every packet is encoded and decoded, and
/// may be lost or damaged.
final class PoolSimulation {
  final List<Host> hosts = new ArrayList<>();
  private final TimerQueue timers = new TimerQueue();
  private final RandomSource randomSource;
  private final SerfConfig config;
  private final Set<String> cutOff = new HashSet<>();
  private int lossPercent;
  private int damagePercent;
  private long nowNanos;

  PoolSimulation(Gen gen, SerfConfig config) {
    randomSource = new SeededRandomSource(gen.number());
    this.config = config;
  }

  final class Host {
    final String name;
    final Address address;
    final Serf serf;
    final RecordedMetrics metrics = new RecordedMetrics();
    final List<PoolEvent> events = new ArrayList<>();
    final List<String> answers = new ArrayList<>();
    final List<String> snapshot = new ArrayList<>();
    boolean running = true;
    boolean left;
    final Node node;

    /// A second address, as with a socket that is bound to all of them.
    Address alsoListensOn;

    /// Observes the messages of Serf that this member sends.
    Consumer<SerfMessage> onSend = _ -> {};

    private long wakeAt = Long.MAX_VALUE;

    private Host(String name, int number, Map<String, String> tags) {
      this.name = name;
      byte[] ip = {10, 0, (byte) (number >> 8), (byte) number};
      address = new Address(Bytes.owning(ip), 8301);
      alsoListensOn = address;
      node = new Node(name, address, TagCodec.encode(tags), ProtocolVersions.OURS);
      serf =
          new Serf(
              config,
              node,
              Keyring.NONE,
              new Swim.Dependencies(
                  Delegate.NONE,
                  SwimCodec::size,
                  _ -> true,
                  member -> TagCodec.decode(member.meta()).getOrDefault("id", ""),
                  Swim.Dependencies.MIN_MEMBERS,
                  metrics),
              randomSource);
    }

    void step(SerfInput input) {
      if (!running) {
        return;
      }
      serf.on(input, nowNanos).forEach(effect -> act(this, effect));
      long next = serf.wakeAtNanos();
      if (next < wakeAt) {
        wakeAt = next;
        timers.schedule(next, () -> wake(next));
      }
    }

    private void wake(long planned) {
      if (planned == wakeAt) {
        wakeAt = Long.MAX_VALUE;
        step(new SerfInput.TimePassed());
      }
    }

    MemberStatus sees(Host other) {
      return serf.find(other.name).map(Member::status).orElse(MemberStatus.NONE);
    }

    long count(Class<? extends PoolEvent> kind) {
      return events.stream().filter(kind::isInstance).count();
    }
  }

  PoolSimulation members(int count) {
    for (int i = 1; i <= count; i++) {
      start("n" + i);
    }
    return this;
  }

  /// Adds a member, which joins through one that is running.
  Host start(String name) {
    return start(name, Map.of("name", name));
  }

  Host start(String name, Map<String, String> tags) {
    Host host = new Host(name, hosts.size() + 1, tags);
    host.step(new SerfInput.Started());
    if (!hosts.isEmpty()) {
      Host seed = hosts.stream().filter(h -> h.running).findFirst().orElseThrow();
      exchange(host, seed, () -> host.step(new SerfInput.JoinedPool()));
    }
    hosts.add(host);
    return host;
  }

  PoolSimulation loss(int percent) {
    lossPercent = percent;
    return this;
  }

  PoolSimulation damage(int percent) {
    damagePercent = percent;
    return this;
  }

  void cutOff(Host... some) {
    for (Host host : some) {
      cutOff.add(host.name);
    }
  }

  void heal() {
    cutOff.clear();
  }

  void run(Duration time) {
    long until = nowNanos + time.toNanos();
    while (timers.nextNanos() <= until) {
      nowNanos = timers.nextNanos();
      timers.runDue(nowNanos);
    }
    nowNanos = until;
  }

  void runUntil(BooleanSupplier condition, Duration limit) {
    long start = nowNanos;
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(nowNanos - start)).isLessThanOrEqualTo(limit);
      run(Duration.ofMillis(100));
    }
  }

  boolean allSee(Host host, MemberStatus status) {
    return hosts.stream()
        .filter(other -> other != host && other.running)
        .allMatch(other -> other.sees(host) == status);
  }

  boolean allSeeAllAlive() {
    return hosts.stream().filter(h -> h.running).allMatch(h -> allSee(h, MemberStatus.ALIVE));
  }

  private void act(Host from, SerfEffect effect) {
    switch (effect) {
      case SerfEffect.SendPacket(var to, var checksum, var messages) -> {
        timers.schedule(nowNanos, () -> messages.forEach(message -> observe(from, message)));
        Bytes packet = PacketCodec.encode(messages, checksum, true);
        hosts.stream()
            .filter(host -> host.address.equals(to) || host.alsoListensOn.equals(to))
            .filter(host -> connected(from, host))
            .filter(_ -> randomSource.below(100) >= lossPercent)
            .forEach(host -> later(() -> receive(host, from.address, packet)));
      }
      case SerfEffect.ExchangeState(var with) ->
          hosts.stream()
              .filter(host -> host.address.equals(with) && connected(from, host))
              .forEach(host -> exchange(from, host, () -> {}));
      case SerfEffect.EventOccurred(var event) -> from.events.add(event);
      case SerfEffect.Acked(_, var who) -> from.answers.add(who);
      case SerfEffect.Answered(_, var who, var payload) ->
          from.answers.add(who + "=" + payload.toUtf8());
      case SerfEffect.QueryEnded _ -> from.answers.add("end");
      case SerfEffect.MatchFilters filters -> from.step(filters.evaluate());
      case SerfEffect.LeftPool _ -> from.left = true;
      case SerfEffect.AppendToSnapshot(var line) -> from.snapshot.add(line);
      default -> {}
    }
  }

  private static void observe(Host from, SwimMessage message) {
    if (message instanceof SwimMessage.User(var payload)) {
      try {
        from.onSend.accept(SerfCodec.decode(payload));
      } catch (MalformedException e) {
        throw new AssertionError("sent a malformed message", e);
      }
    }
  }

  private void receive(Host host, Address from, Bytes packet) {
    Bytes arrived = randomSource.below(100) < damagePercent ? damaged(packet) : packet;
    List<SwimMessage> messages;
    try {
      messages = PacketCodec.decode(arrived);
    } catch (MalformedException _) {
      return;
    }
    host.step(new SerfInput.Received(from, messages));
  }

  private Bytes damaged(Bytes packet) {
    byte[] bytes = packet.toArray();
    bytes[(int) randomSource.below(bytes.length)] ^= (byte) (1 + randomSource.below(255));
    return Bytes.owning(bytes);
  }

  private void exchange(Host a, Host b, Runnable then) {
    later(() -> {
      if (a.running && b.running && connected(a, b)) {
        var ofA = new SerfInput.StateReceived(a.serf.state(), a.serf.delegateState(), false);
        var ofB = new SerfInput.StateReceived(b.serf.state(), b.serf.delegateState(), false);
        a.step(ofB);
        b.step(ofA);
        then.run();
      }
    });
  }

  private boolean connected(Host a, Host b) {
    return b.running && cutOff.contains(a.name) == cutOff.contains(b.name);
  }

  private void later(Runnable action) {
    timers.schedule(nowNanos + 200_000 + randomSource.below(2_000_000), action);
  }

  static SerfConfig withTimeouts(UnaryOperator<Duration> change) {
    SerfConfig lan = SerfConfig.LAN;
    return config(
        change.apply(lan.reconnectTimeout()),
        lan.ownReconnectTimeout(),
        change.apply(lan.tombstoneTimeout()));
  }

  /// For tests that need one broadcast to reach all members. With the default of four transmissions
  /// in a pool of up to nine, some broadcasts miss a member.
  static SerfConfig withReliableBroadcasts() {
    SwimConfig lan = SwimConfig.LAN;
    return SerfConfig.of(
        new SwimConfig(
            lan.probeInterval(),
            lan.probeTimeout(),
            lan.indirectChecks(),
            lan.suspicionMult(),
            lan.suspicionMaxMult(),
            lan.gossipInterval(),
            lan.gossipNodes(),
            lan.gossipToTheDead(),
            3 * lan.retransmitMult(),
            lan.pushPullInterval(),
            lan.deadNameReclaim(),
            lan.packetLimitBytes(),
            lan.awarenessMax()));
  }

  /// Members have their own reconnect timeouts.
  static SerfConfig withOwnReconnectTimeouts(Function<Member, Optional<Duration>> own) {
    SerfConfig lan = SerfConfig.LAN;
    return config(lan.reconnectTimeout(), own, lan.tombstoneTimeout());
  }

  private static SerfConfig config(
      Duration reconnect, Function<Member, Optional<Duration>> own, Duration tombstone) {
    SerfConfig lan = SerfConfig.LAN;
    return new SerfConfig(
        lan.swim(),
        lan.reapInterval(),
        lan.reconnectInterval(),
        reconnect,
        own,
        tombstone,
        lan.intentTimeout(),
        lan.broadcastTimeout(),
        lan.leavePropagateDelay(),
        lan.buffer(),
        lan.eventLimitBytes(),
        lan.queryLimitBytes(),
        lan.responseLimitBytes(),
        lan.queryTimeoutMult());
  }
}
