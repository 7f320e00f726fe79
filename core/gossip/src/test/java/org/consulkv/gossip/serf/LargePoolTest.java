package org.consulkv.gossip.serf;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.SwimCodec;
import org.consulkv.testkit.time.SeededRandomSource;
import org.junit.jupiter.api.Test;

/// The work of one member in a pool of thousands. Those that are not suspect ack its pings, and
/// send nothing else.
class LargePoolTest {
  private static final int MEMBERS = 2000;
  private static final Address OTHER = Address.of("10.9.9.9", 8301);

  @Test
  void broadcastsOnlyAFewOfTheMembersThatItLearnsByJoining() {
    Subject subject = new Subject(1);

    subject.merge(MEMBERS);

    assertThat(subject.serf.members()).hasSize(MEMBERS + 1);
    assertThat(subject.serf.stats().intentQueue()).isBetween(2, 100);
  }

  @Test
  void exchangesStateSoonAfterMuchNewsAndThenLessAndLessOften() {
    Subject subject = new Subject(1);
    subject.merge(MEMBERS / 2);
    subject.run(ofMinutes(20));
    subject.exchangeNanos.clear();

    subject.merge(MEMBERS);
    subject.run(ofSeconds(8));
    assertThat(subject.exchangeNanos).hasSize(1);
    subject.run(ofMinutes(10));
    subject.exchangeNanos.clear();
    subject.merge(MEMBERS + 10);
    subject.run(ofMinutes(10));

    assertThat(subject.exchangeNanos).hasSizeBetween(2, 5);
  }

  @Test
  void membersThatStartTogetherSpreadTheirExchangesOverTheInterval() {
    List<Long> seconds = new ArrayList<>();
    for (int seed = 0; seed < 20; seed++) {
      Subject subject = new Subject(seed);
      subject.merge(50);
      subject.run(ofMinutes(10));
      seconds.add(subject.exchangeNanos.get(8) / 1_000_000_000);
    }

    assertThat(Collections.max(seconds) - Collections.min(seconds)).isGreaterThan(35);
  }

  @Test
  void membersThatStartTogetherReconnectAtDifferentTimes() {
    List<Long> seconds = new ArrayList<>();
    for (int seed = 0; seed < 20; seed++) {
      Subject subject = new Subject(seed);
      subject.merge(1);
      subject.receive(new SwimMessage.Dead(1, "m1", "other"));
      subject.run(ofSeconds(30));
      seconds.add(subject.exchangeNanos.getFirst() / 1_000_000_000);
    }

    assertThat(seconds.stream().distinct()).hasSizeGreaterThan(8);
  }

  @Test
  void doesNotDecodeTheTagsOfKnownMembersInAnExchange() {
    Subject subject = new Subject(1);
    subject.merge(MEMBERS);
    assertThat(subject.decodings).isLessThanOrEqualTo(3 * MEMBERS + 1);
    subject.decodings = 0;

    subject.merge(MEMBERS);

    assertThat(subject.decodings).isZero();
  }

  @Test
  void looksOnlyAtMembersThatAreGoneToFindThoseToRemove() {
    Subject subject = new Subject(1);
    subject.merge(MEMBERS);
    subject.receive(new SwimMessage.Dead(1, "m1", "other"));

    subject.run(SerfConfig.LAN.reapInterval());

    assertThat(subject.timeoutLookups).isEqualTo(1);
  }

  @Test
  void pingsEachOfManySuspectsAboutOnceBeforeItDeclaresThemDead() {
    Subject subject = new Subject(1);
    subject.merge(MEMBERS);
    int suspects = MEMBERS / 3;
    for (int i = 1; i <= suspects; i++) {
      subject.receive(new SwimMessage.Suspect(1, "m" + i, "other"));
    }

    subject.run(ofSeconds(90));

    assertThat(subject.serf.members())
        .filteredOn(member -> member.status() == MemberStatus.FAILED)
        .hasSize(suspects);
    assertThat(subject.sent.stream().filter(SwimMessage.Ping.class::isInstance).count())
        .isBetween((long) suspects, 2L * suspects);
  }

  @Test
  void membersShareTheStringsOfEqualTags() {
    Subject subject = new Subject(1);

    subject.merge(2);

    assertThat(subject.serf.find("m1").orElseThrow().tags().get("dc"))
        .isSameAs(subject.serf.find("m2").orElseThrow().tags().get("dc"));
  }

  @Test
  void sendsALongEventDespiteABacklogOfUpdatesAndIntents() {
    Subject subject = new Subject(1);
    for (int i = 1; i <= MEMBERS; i++) {
      subject.receive(new SwimMessage.Alive(1, node(i)));
      subject.receive(
          new SwimMessage.User(SerfCodec.encode(new SerfMessage.JoinIntent(1, "m" + i))));
    }

    subject.step(new SerfInput.FireEvent("deploy", Bytes.owning(new byte[400]), false));
    subject.run(ofSeconds(1));

    assertThat(subject.sent)
        .anyMatch(it -> it instanceof SwimMessage.User(var payload) && payload.length() > 400);
  }

  @Test
  void admitsANewMemberToAFullListWithoutWaitingForTheEndOfARoundOfProbes() {
    Subject subject = new Subject(1);
    subject.merge(Swim.Dependencies.MIN_MEMBERS - 1);
    subject.receive(new SwimMessage.Dead(1, "m1", "other"));
    subject.run(ofSeconds(40));
    assertThat(subject.serf.isFull()).isTrue();

    subject.receive(new SwimMessage.Alive(1, node(20_000)));

    assertThat(subject.serf.find("m20000")).isPresent();
  }

  private static Node node(int number) {
    return new Node(
        "m" + number,
        Address.of("10.0." + number / 256 + "." + number % 256, 8301),
        TagCodec.encode(Map.of("dc", "dc1")),
        ProtocolVersions.OURS);
  }

  private static final class Subject {
    final Serf serf;
    final List<Long> exchangeNanos = new ArrayList<>();
    final List<SwimMessage> sent = new ArrayList<>();
    int decodings;
    int timeoutLookups;
    private long nowNanos;

    Subject(long seed) {
      serf =
          new Serf(
              PoolSimulation.withOwnReconnectTimeouts(_ -> {
                timeoutLookups++;
                return Optional.empty();
              }),
              node(0),
              Keyring.NONE,
              new Swim.Dependencies(
                  Delegate.NONE,
                  SwimCodec::size,
                  _ -> ++decodings > 0,
                  node -> {
                    decodings++;
                    return node.name();
                  },
                  Swim.Dependencies.MIN_MEMBERS,
                  SwimMetrics.NONE),
              new SeededRandomSource(seed));
      step(new SerfInput.Started());
    }

    void merge(int members) {
      List<NodeRecord> records =
          IntStream.rangeClosed(1, members)
              .mapToObj(i -> new NodeRecord(node(i), 1, NodeState.ALIVE))
              .toList();
      step(new SerfInput.StateReceived(records, Bytes.EMPTY, false));
    }

    void receive(SwimMessage message) {
      step(new SerfInput.Received(OTHER, List.of(message)));
    }

    void run(Duration time) {
      long endNanos = nowNanos + time.toNanos();
      while (serf.wakeAtNanos() <= endNanos) {
        nowNanos = serf.wakeAtNanos();
        step(new SerfInput.TimePassed());
      }
      nowNanos = endNanos;
    }

    void step(SerfInput input) {
      for (SerfEffect effect : serf.on(input, nowNanos)) {
        if (effect instanceof SerfEffect.ExchangeState) {
          exchangeNanos.add(nowNanos);
        } else if (effect instanceof SerfEffect.SendPacket(_, _, var messages)) {
          sent.addAll(messages);
          if (messages.getFirst() instanceof SwimMessage.Ping ping) {
            receive(new SwimMessage.Ack(ping.sequence(), Bytes.EMPTY));
          }
        }
      }
    }
  }
}
