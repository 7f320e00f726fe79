package org.consulkv.gossip.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;
import org.consulkv.gossip.swim.ProtocolVersions;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StreamAssemblerTest {
  private static final int LIMIT = 20 << 20;
  private static final Bytes KEY = Bytes.owning(new byte[16]);
  private static final Bytes NONCE = Bytes.owning(new byte[GossipCipher.NONCE_LENGTH]);

  @SeededTest(runs = 500)
  void findsTheEndOfAMessageThatArrivesInPieces(Gen gen) throws Exception {
    Bytes message = message(gen);
    StreamAssembler assembler = new StreamAssembler(LIMIT);
    int at = 0;
    while (at < message.length()) {
      int next = Math.min(message.length(), at + 1 + gen.below(gen.onceIn(2) ? 3 : 200));
      boolean complete = assembler.add(message.slice(at, next));
      assertThat(complete).isEqualTo(next == message.length());
      at = next;
    }
    assertThat(assembler.message()).isEqualTo(message);
  }

  private static Bytes message(Gen gen) {
    StreamMessage message =
        gen.<StreamMessage>any(
            () -> state(gen.below(20), gen.bytes(300)),
            () -> new StreamMessage.Probe(new SwimMessage.Ping(7, "ours", null, "x")),
            () -> new StreamMessage.ProbeAnswer(new SwimMessage.Ack(7, gen.bytes(300))),
            () -> new StreamMessage.UserMessage(gen.bytes(70_000)),
            () -> new StreamMessage.Refused("no"));
    Bytes encoded = StreamCodec.encode(message, gen.onceIn(2));
    return gen.onceIn(3) ? StreamCodec.encrypt(KEY, NONCE, encoded) : encoded;
  }

  private static StreamMessage.State state(int members, Bytes delegateState) {
    List<NodeRecord> nodes =
        IntStream.range(0, members)
            .mapToObj(i ->
                new NodeRecord(
                    new Node(
                        "node" + i,
                        new Address(Bytes.owning(new byte[] {10, 0, 0, 1}), 8301),
                        Bytes.utf8("meta" + i),
                        ProtocolVersions.OURS),
                    i,
                    NodeState.ALIVE))
            .toList();
    return new StreamMessage.State(false, nodes, delegateState);
  }

  /// Scanning from the beginning after each byte would take hours.
  @Test
  @Timeout(value = 30, unit = TimeUnit.SECONDS)
  void scansInLinearTime() throws Exception {
    Bytes message = StreamCodec.encode(state(20_000, Bytes.EMPTY), false);
    StreamAssembler assembler = new StreamAssembler(LIMIT);
    for (int i = 0; i < message.length() - 1; i++) {
      assertThat(assembler.add(message.slice(i, i + 1))).isFalse();
    }
    assertThat(assembler.add(message.slice(message.length() - 1, message.length()))).isTrue();
  }

  @Test
  void refusesAMessageThatIsTooLong() throws Exception {
    Bytes message =
        StreamCodec.encode(new StreamMessage.UserMessage(Bytes.owning(new byte[2000])), false);

    assertThatThrownBy(() -> new StreamAssembler(1000).add(message.slice(0, 100)))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining("longer than 1000 bytes");
  }

  @SeededTest(runs = 2000)
  void acceptsOrRejectsDamagedMessages(Gen gen) {
    byte[] bytes = message(gen).toArray();
    for (int changes = 1 + gen.below(4); changes > 0; changes--) {
      bytes[gen.below(bytes.length)] = (byte) gen.below(256);
    }
    try {
      new StreamAssembler(LIMIT).add(Bytes.owning(bytes));
    } catch (MalformedException e) {
      assertThat(e).hasMessageMatching(".+");
    }
  }
}
