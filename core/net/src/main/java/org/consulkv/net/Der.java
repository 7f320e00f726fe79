package org.consulkv.net;

import java.io.ByteArrayOutputStream;

/// Encodes the two ASN.1 types that wrap a private key in PKCS #8.
///
/// @see "ITU-T X.690"
final class Der {

  private Der() {}

  /// Encodes a value with any tag.
  ///
  /// @param parts the content, which is concatenated
  static byte[] value(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int length = content.size();
    if (length < 0x80) {
      out.write(length);
    } else {
      int lengthBytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
      out.write(0x80 | lengthBytes);
      for (int i = lengthBytes - 1; i >= 0; i--) {
        out.write(length >> (8 * i));
      }
    }
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }

  static byte[] sequence(byte[]... parts) {
    return value(0x30, parts);
  }

  static byte[] octets(byte[]... parts) {
    return value(0x04, parts);
  }
}
