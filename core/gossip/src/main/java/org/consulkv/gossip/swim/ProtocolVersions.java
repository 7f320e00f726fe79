package org.consulkv.gossip.swim;

import org.consulkv.base.binary.Bytes;

/// The versions that a member supports: least, greatest and current version of the membership
/// protocol, then of the layer above. In messages these are six bytes in this order.
public record ProtocolVersions(
    int protocolMin,
    int protocolMax,
    int protocol,
    int delegateMin,
    int delegateMax,
    int delegate) {
  /// The versions of Serf 0.8 and later.
  public static final ProtocolVersions OURS = new ProtocolVersions(1, 5, 2, 2, 5, 5);

  /// Members with this version of the membership protocol understand packets with a checksum.
  private static final int CHECKSUM_VERSION = 5;

  /// @param bytes six; missing ones, as very old members send them, count as 0
  public static ProtocolVersions of(Bytes bytes) {
    int[] v = new int[6];
    for (int i = 0; i < Math.min(6, bytes.length()); i++) {
      v[i] = bytes.at(i);
    }
    return new ProtocolVersions(v[0], v[1], v[2], v[3], v[4], v[5]);
  }

  public Bytes toBytes() {
    return Bytes.owning(
        new byte[] {
          (byte) protocolMin,
          (byte) protocolMax,
          (byte) protocol,
          (byte) delegateMin,
          (byte) delegateMax,
          (byte) delegate
        });
  }

  /// Whether each side's current versions are within the range that the other side supports.
  boolean understands(ProtocolVersions other) {
    return within(other.protocol, protocolMin, protocolMax)
        && within(other.delegate, delegateMin, delegateMax)
        && within(protocol, other.protocolMin, other.protocolMax)
        && within(delegate, other.delegateMin, other.delegateMax);
  }

  boolean takesChecksums() {
    return protocolMax >= CHECKSUM_VERSION;
  }

  private static boolean within(int value, int min, int max) {
    return min <= value && value <= max;
  }
}
