package org.consulkv.gossip.net;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.sun.management.ThreadMXBean;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.serf.SerfInput;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Delegate;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.Swim;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.StreamCodec;
import org.consulkv.gossip.wire.StreamMessage.State;
import org.consulkv.gossip.wire.SwimCodec;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

/// A member through which many others join.
class ManyJoinsTest {
  private final VirtualTime time = new VirtualTime();
  private final GossipLoop loop = start(time);

  @Test
  void allocatesForAJoinFarLessThanACopyOfTheMembers() {
    join(1, 8000);
    join(8001, 1);
    time.advance(Duration.ofSeconds(1));
    join(8002, 1);
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    for (int i = 8003; i < 8103; i++) {
      join(i, 1);
    }

    assertThat((threads.getCurrentThreadAllocatedBytes() - before) / 100).isLessThan(8000 * 3);
    assertThat(loop.members().all()).hasSize(8103).isEqualTo(loop.serf().members());
  }

  @Test
  void reusesAnAnswerForATimeThatGrowsWithThePool() throws MalformedException {
    join(1, 999);
    assertThat(members(join(1000, 1))).isEqualTo(1000);

    time.advance(Duration.ofMillis(99));
    assertThat(members(join(1001, 1))).isEqualTo(1000);
    time.advance(Duration.ofMillis(1));
    assertThat(members(join(1002, 1))).isEqualTo(1002);
  }

  @Test
  void showsAJoiningMemberTheOneThatHasJustTakenItsName() throws MalformedException {
    join(1, 999);
    join(1000, 1);
    Node holder = node(1000);
    var twin = new Node(holder.name(), node(1001).address(), holder.meta(), holder.versions());
    var joining = new State(true, List.of(new NodeRecord(twin, 1, NodeState.ALIVE)), Bytes.EMPTY);

    Bytes answer = loop.answer(twin.address(), joining).orElseThrow();

    assertThat(((State) StreamCodec.decode(answer, List.of(), true, StreamCodec.LIMIT)).nodes())
        .extracting(NodeRecord::node)
        .contains(holder);
  }

  @Test
  void alwaysAnswersWithTheCurrentStateInASmallPool() throws MalformedException {
    join(1, 100);

    assertThat(members(join(101, 1))).isEqualTo(101);
    assertThat(members(join(102, 1))).isEqualTo(102);
  }

  @Test
  void publishesThatAMemberWasRemoved() {
    join(1, 2);
    loop.step(
        new SerfInput.Received(node(2).address(), List.of(new SwimMessage.Dead(1, "m1", "m2"))));
    assertThat(loop.members().all()).hasSize(3).isEqualTo(loop.serf().members());

    loop.step(new SerfInput.ForceLeave("m1", true));

    assertThat(loop.members().all()).hasSize(2).isEqualTo(loop.serf().members());
    assertThat(loop.members().find("m1")).isEmpty();
  }

  @Test
  void membersThatRestartTogetherRejoinThroughDifferentOthers() {
    List<Address> known = IntStream.range(0, 100).mapToObj(i -> node(i).address()).toList();
    List<Address> first = new ArrayList<>();
    for (int seed = 0; seed < 20; seed++) {
      first.add(PoolJoin.shuffled(known, new SeededRandomSource(seed)).getFirst());
    }

    assertThat(first.stream().distinct()).hasSizeGreaterThan(10);
  }

  @CanIgnoreReturnValue
  private Bytes join(int first, int count) {
    List<NodeRecord> records =
        IntStream.range(first, first + count)
            .mapToObj(i -> new NodeRecord(node(i), 1, NodeState.ALIVE))
            .toList();
    return loop.answer(node(first).address(), new State(true, records, Bytes.EMPTY)).orElseThrow();
  }

  private static int members(Bytes answer) throws MalformedException {
    return ((State) StreamCodec.decode(answer, List.of(), true, StreamCodec.LIMIT)).nodes().size();
  }

  private static GossipLoop start(VirtualTime time) {
    PoolConfig config = TestMember.config("m0", new InetSocketAddress(0), null, false);
    Serf serf =
        new Serf(
            config.serf(),
            node(0),
            Keyring.NONE,
            new Swim.Dependencies(
                Delegate.NONE,
                SwimCodec::size,
                _ -> true,
                _ -> "",
                Swim.Dependencies.MIN_MEMBERS,
                SwimMetrics.NONE),
            new SeededRandomSource(1));
    var codec = new MessageCodec(Keyring.NONE, config.encryption(), false, SwimMetrics.NONE);
    GossipLoop loop =
        new GossipLoop(new EmbeddedChannel().eventLoop(), serf, config, time, codec, _ -> {}, null);
    loop.step(new SerfInput.Started());
    return loop;
  }

  private static Node node(int number) {
    return new Node(
        "m" + number,
        Address.of("10.0." + number / 256 + "." + number % 256, 8301),
        TagCodec.encode(Map.of("dc", "dc1")),
        ProtocolVersions.OURS);
  }
}
