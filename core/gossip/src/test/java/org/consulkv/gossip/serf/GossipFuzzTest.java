package org.consulkv.gossip.serf;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.wire.GossipCipher;
import org.consulkv.gossip.wire.PacketCodec;
import org.consulkv.gossip.wire.StreamAssembler;
import org.consulkv.gossip.wire.StreamCodec;
import org.consulkv.gossip.wire.StreamMessage;
import org.consulkv.testkit.fuzz.FuzzTarget;

/// Gossip packets and streams, with the messages of Serf inside them.
public class GossipFuzzTest extends FuzzTarget {
  private static final List<Bytes> KEYS = List.of(Bytes.utf8("0123456789abcdef"));
  private static final int STREAM_BYTES = 1 << 20;

  @Override
  protected void decode(byte[] input) throws Exception {
    Bytes bytes = Bytes.owning(input);
    attempt(MalformedException.class, () -> PacketCodec.decode(bytes), GossipFuzzTest::packet);
    attempt(MalformedException.class, () -> GossipCipher.decrypt(KEYS, bytes, Bytes.EMPTY));
    attempt(MalformedException.class, () -> assemble(bytes));
    attempt(
        MalformedException.class,
        () -> stream(bytes),
        message -> {
          Bytes encoded = StreamCodec.encode(message, true);
          assertThat(assemble(encoded)).isTrue();
          assertThat(stream(encoded)).isEqualTo(message);
        });
    attempt(
        MalformedException.class,
        () -> SerfCodec.decode(bytes),
        message -> {
          // The encoder groups the events of a state by their time.
          SerfMessage copy = SerfCodec.decode(SerfCodec.encode(message));
          assertThat(SerfCodec.decode(SerfCodec.encode(copy)))
              .isEqualTo(message instanceof SerfMessage.State ? copy : message);
        });
    Map<String, String> tags = TagCodec.decode(bytes);
    attempt(
        IllegalArgumentException.class,
        () -> TagCodec.encode(tags),
        encoded -> assertThat(TagCodec.decode(encoded)).isEqualTo(tags));
  }

  private static void packet(List<SwimMessage> messages) throws MalformedException {
    for (SwimMessage message : messages) {
      List<SwimMessage> single = List.of(message);
      assertThat(PacketCodec.decode(PacketCodec.encode(single, true, messages.size() == 1)))
          .isEqualTo(single);
    }
  }

  private static StreamMessage stream(Bytes bytes) throws MalformedException {
    return StreamCodec.decode(bytes, KEYS, false, STREAM_BYTES);
  }

  private static boolean assemble(Bytes bytes) throws MalformedException {
    var assembler = new StreamAssembler(STREAM_BYTES);
    int half = bytes.length() / 2;
    return assembler.add(bytes.slice(0, half)) || assembler.add(bytes.slice(half, bytes.length()));
  }

  @Override
  protected List<byte[]> seeds() {
    var ping = new SwimMessage.Ping(1, "a".repeat(100), null, "");
    Bytes compressed = StreamCodec.encode(new StreamMessage.Probe(ping), true);
    return List.of(
        PacketCodec.encode(List.of(ping, new SwimMessage.Nack(2)), false, false).shared(),
        PacketCodec.encode(List.of(ping, ping), true, true).shared(),
        compressed.shared(),
        StreamCodec.encrypt(KEYS.getFirst(), Bytes.utf8("twelve bytes"), compressed).shared());
  }
}
