package org.consulkv.base.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// One block of a PEM file (RFC 7468).
///
/// @param label such as `CERTIFICATE`
/// @param content the text between the first and the last line
record PemBlock(String label, String content) {
  private static final String BEGIN = "-----BEGIN ";
  private static final String DASHES = "-----";

  /// Returns the complete blocks, and ignores the bytes around them. Blocks are ASCII, to which
  /// UTF-16 and UTF-32 add only zeros, so the encoding of the file does not matter.
  static List<PemBlock> in(byte[] file) {
    List<PemBlock> blocks = new ArrayList<>();
    String[] parts = new String(file, ISO_8859_1).replace("\0", "").split(BEGIN, -1);
    for (int i = 1; i < parts.length; i++) {
      String label = parts[i].substring(0, Math.max(0, parts[i].indexOf(DASHES)));
      int start = label.length() + DASHES.length();
      int end = parts[i].indexOf("-----END " + label + DASHES, start);
      if (end >= 0) {
        blocks.add(new PemBlock(label, parts[i].substring(start, end)));
      }
    }
    return blocks;
  }

  boolean isEncrypted() {
    return label.startsWith("ENCRYPTED") || content.contains("Proc-Type: 4,ENCRYPTED");
  }

  /// @throws IllegalArgumentException if the content is not Base64
  byte[] bytes() {
    return Base64.getMimeDecoder().decode(content);
  }
}
