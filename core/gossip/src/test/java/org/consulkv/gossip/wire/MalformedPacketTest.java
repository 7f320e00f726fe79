package org.consulkv.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class MalformedPacketTest {
  @SeededTest(runs = 2000)
  void decodesOrRejectsDamagedPackets(Gen gen) {
    Bytes packet = PacketCodec.encode(messages(gen), gen.onceIn(2), gen.onceIn(2));

    try {
      PacketCodec.decode(changed(gen, packet));
    } catch (MalformedException e) {
      assertThat(e).hasMessageMatching(".+");
    }
  }

  @SeededTest(runs = 2000)
  void decodesOrRejectsDamagedStreams(Gen gen) {
    Bytes stream = StreamCodec.encode(state(gen), gen.onceIn(2));

    try {
      StreamCodec.decode(changed(gen, stream), List.of(), true, StreamCodec.LIMIT);
    } catch (MalformedException e) {
      assertThat(e).hasMessageMatching(".+");
    }
  }

  @SeededTest(runs = 500)
  void decodesWhatItEncoded(Gen gen) throws Exception {
    List<SwimMessage> messages = messages(gen);
    StreamMessage.State state = state(gen);

    assertThat(PacketCodec.decode(PacketCodec.encode(messages, gen.onceIn(2), gen.onceIn(2))))
        .isEqualTo(messages);
    assertThat(
            StreamCodec.decode(
                StreamCodec.encode(state, gen.onceIn(2)), List.of(), true, StreamCodec.LIMIT))
        .isEqualTo(state);
  }

  private static Bytes changed(Gen gen, Bytes bytes) {
    byte[] array = bytes.toArray();
    for (int changes = 1 + gen.below(4); changes > 0; changes--) {
      array[gen.below(array.length)] = (byte) gen.below(256);
    }
    Bytes changed = Bytes.owning(array);
    return gen.onceIn(4) ? changed.slice(0, gen.below(array.length + 1)) : changed;
  }

  private static List<SwimMessage> messages(Gen gen) {
    List<SwimMessage> messages = new ArrayList<>(List.of(message(gen)));
    messages.addAll(gen.list(5, () -> message(gen)));
    return messages;
  }

  private static SwimMessage message(Gen gen) {
    int sequence = (int) gen.number();
    long incarnation = gen.below(1000);
    Address source = gen.onceIn(2) ? address(gen) : null;
    return gen.<SwimMessage>any(
        () -> new SwimMessage.Ping(sequence, name(gen), source, name(gen)),
        () ->
            new SwimMessage.IndirectPing(
                sequence, name(gen), address(gen), gen.onceIn(2), source, name(gen)),
        () -> new SwimMessage.Ack(sequence, gen.bytes(200)),
        () -> new SwimMessage.Nack(sequence),
        () -> new SwimMessage.Suspect(incarnation, name(gen), name(gen)),
        () -> new SwimMessage.Dead(incarnation, name(gen), name(gen)),
        () -> new SwimMessage.Alive(incarnation, node(gen)),
        () -> new SwimMessage.User(gen.bytes(300)));
  }

  private static StreamMessage.State state(Gen gen) {
    List<NodeRecord> nodes =
        gen.list(
            gen.size(),
            () -> new NodeRecord(node(gen), gen.below(100), gen.oneOf(NodeState.values())));
    return new StreamMessage.State(gen.onceIn(2), nodes, gen.bytes(500));
  }

  private static Node node(Gen gen) {
    return new Node(name(gen), address(gen), gen.bytes(50), ProtocolVersions.OURS);
  }

  private static Address address(Gen gen) {
    String host = gen.oneOf("10.0.0.1", "192.168.255.255", "fe80::1", "2001:db8::ffff:0:1");
    return Address.of(host, gen.below(65536));
  }

  private static String name(Gen gen) {
    return gen.text("abcdefé-.", 40);
  }

  @Test
  void limitsTheExpandedLengthOfAllPartsOfAPacketTogether() {
    Bytes part =
        PacketCodec.encode(
            List.of(new SwimMessage.User(Bytes.owning(new byte[60_000]))), false, true);
    MsgWriter packet = new MsgWriter().type(MessageTypes.COMPOUND).number(100, 1);
    Collections.nCopies(100, part).forEach(one -> packet.number(one.length(), 2));
    Collections.nCopies(100, part).forEach(packet::append);

    assertThatThrownBy(() -> PacketCodec.decode(packet.toBytes()))
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void limitsTheValuesAndTheExpandedLengthOfAStream() {
    MsgWriter ping = new MsgWriter().type(MessageTypes.PING).map(1).text("x").array(300_000);
    for (int i = 0; i < 300_000; i++) {
      ping.map(0);
    }
    Bytes stream = PacketCodec.compressed(ping.toBytes());

    assertThatThrownBy(() -> StreamCodec.decode(stream, List.of(), true, StreamCodec.LIMIT))
        .hasMessage("more than 262144 values");
    assertThatThrownBy(() -> StreamCodec.decode(stream, List.of(), true, 1000))
        .hasMessageContaining("1000");
  }
}
