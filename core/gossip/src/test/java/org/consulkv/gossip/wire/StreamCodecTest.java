package org.consulkv.gossip.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.junit.jupiter.api.Test;

class StreamCodecTest {
  private static final Bytes OURS = Bytes.utf8("0123456789abcdef");
  private static final Bytes THEIRS = Bytes.utf8("fedcba9876543210");
  private static final Bytes PLAIN = StreamCodec.encode(new StreamMessage.Refused("no"), false);
  private static final Bytes ENCRYPTED =
      StreamCodec.encrypt(THEIRS, Bytes.owning(new byte[GossipCipher.NONCE_LENGTH]), PLAIN);

  @Test
  void explainsAWrongOrMissingGossipKey() {
    assertRefused(ENCRYPTED, List.of(OURS), "No installed keys could decrypt the message");
    assertRefused(
        ENCRYPTED, List.of(), "Remote state is encrypted and encryption is not configured");
    assertRefused(
        PLAIN, List.of(OURS), "Encryption is configured but remote state is not encrypted");
  }

  private static void assertRefused(Bytes stream, List<Bytes> keys, String reason) {
    assertThatThrownBy(() -> StreamCodec.decode(stream, keys, true, StreamCodec.LIMIT))
        .isInstanceOf(MalformedException.class)
        .hasMessageStartingWith(reason);
  }
}
