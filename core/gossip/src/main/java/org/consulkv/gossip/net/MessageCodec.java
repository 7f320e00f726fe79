package org.consulkv.gossip.net;

import java.security.SecureRandom;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.gossip.net.PoolConfig.EncryptionMode;
import org.consulkv.gossip.serf.Keyring;
import org.consulkv.gossip.swim.SwimMessage;
import org.consulkv.gossip.swim.SwimMetrics;
import org.consulkv.gossip.wire.GossipCipher;
import org.consulkv.gossip.wire.PacketCodec;
import org.consulkv.gossip.wire.StreamCodec;
import org.consulkv.gossip.wire.StreamMessage;

/// Encodes and decodes messages, encrypted if there are keys.
///
/// Threading: confined to the gossip loop.
public final class MessageCodec {
  private final SecureRandom random = new SecureRandom();
  private final EncryptionMode encryption;
  private final boolean compress;
  private final SwimMetrics metrics;
  private Keyring keyring;

  MessageCodec(Keyring keyring, EncryptionMode encryption, boolean compress, SwimMetrics metrics) {
    this.encryption = encryption;
    this.keyring = keyring;
    this.compress = compress;
    this.metrics = metrics;
  }

  void setKeyring(Keyring newKeyring) {
    keyring = newKeyring;
  }

  Bytes encodePacket(List<SwimMessage> messages, boolean checksum) {
    Bytes plain = PacketCodec.encode(messages, checksum, compress);
    Bytes packet =
        sendsPlaintext()
            ? plain
            : GossipCipher.encrypt(keyring.primary(), nonce(), plain, Bytes.EMPTY);
    metrics.count(SwimMetrics.CounterName.UDP_SENT, packet.length());
    return packet;
  }

  List<SwimMessage> decodePacket(Bytes packet) throws MalformedException {
    metrics.count(SwimMetrics.CounterName.UDP_RECEIVED, packet.length());
    return PacketCodec.decode(keyring.isEmpty() ? packet : decrypted(packet));
  }

  private Bytes decrypted(Bytes packet) throws MalformedException {
    try {
      return GossipCipher.decrypt(keyring.keys(), packet, Bytes.EMPTY);
    } catch (MalformedException e) {
      if (encryption.verifyIncoming()) {
        throw e;
      }
      return packet;
    }
  }

  private boolean sendsPlaintext() {
    return keyring.isEmpty() || !encryption.verifyOutgoing();
  }

  Bytes encodeStream(StreamMessage message) {
    Bytes plain = StreamCodec.encode(message, compress);
    Bytes sent = sendsPlaintext() ? plain : StreamCodec.encrypt(keyring.primary(), nonce(), plain);
    metrics.count(SwimMetrics.CounterName.TCP_SENT, sent.length());
    if (message instanceof StreamMessage.State) {
      metrics.size(SwimMetrics.GaugeName.LOCAL_STATE, sent.length());
    }
    return sent;
  }

  /// Checks the first bytes of a stream.
  ///
  /// @throws MalformedException if the stream is encrypted and must not be, or the other way round
  void requireEncryption(Bytes firstBytes) throws MalformedException {
    StreamCodec.requireEncryption(firstBytes, keyring.keys(), encryption.verifyIncoming());
  }

  /// @param limit the maximum length after decompression
  public StreamMessage decodeStream(Bytes bytes, int limit) throws MalformedException {
    StreamMessage message =
        StreamCodec.decode(bytes, keyring.keys(), encryption.verifyIncoming(), limit);
    if (message instanceof StreamMessage.State) {
      metrics.size(SwimMetrics.GaugeName.REMOTE_STATE, bytes.length());
    }
    return message;
  }

  private Bytes nonce() {
    byte[] nonce = new byte[GossipCipher.NONCE_LENGTH];
    random.nextBytes(nonce);
    return Bytes.owning(nonce);
  }
}
