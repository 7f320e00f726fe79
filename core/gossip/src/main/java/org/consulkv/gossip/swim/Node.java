package org.consulkv.gossip.swim;

import org.consulkv.base.binary.Bytes;

/// A member's description of itself.
///
/// @param name unique in the pool
/// @param meta data of the layer above (Serf: the tags), at most 512 bytes
public record Node(String name, Address address, Bytes meta, ProtocolVersions versions) {
  /// Members with longer names are ignored.
  public static final int MAX_NAME_LENGTH = 512;

  /// Members with more bytes of meta data are ignored.
  public static final int MAX_META_BYTES = 512;

  /// Whether the description is within the limits. A line break in the name would damage the file
  /// of known members.
  boolean isWellFormed() {
    int ipLength = address.ip().length();
    return !name.isEmpty()
        && name.length() <= MAX_NAME_LENGTH
        && name.indexOf('\n') < 0
        && name.indexOf('\r') < 0
        && meta.length() <= MAX_META_BYTES
        && (ipLength == 4 || ipLength == 16);
  }

  Node withMeta(Bytes newMeta) {
    return new Node(name, address, newMeta, versions);
  }
}
