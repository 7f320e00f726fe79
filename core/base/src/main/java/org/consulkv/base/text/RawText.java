package org.consulkv.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consulkv.net.Ascii;

/// Keeps any bytes in a string, for arguments and environment variables, which need not be UTF-8.
/// As in Python (PEP 383), a byte outside a valid sequence becomes a lone surrogate from U+DC80 to
/// U+DCFF. Valid UTF-8 never decodes to one, so [#encode] reverses [#decode] exactly.
public final class RawText {
  private static final int ESCAPE = 0xdc00;

  private RawText() {}

  public static String decode(byte[] bytes) {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE | (in.get() & 0xff)));
    }
    return out.flip().toString();
  }

  public static byte[] encode(String text) {
    if (Ascii.isAscii(text)) {
      return text.getBytes(UTF_8);
    }
    var bytes = new ByteArrayOutputStream();
    int start = 0;
    for (int at = 0; at < text.length(); at = text.offsetByCodePoints(at, 1)) {
      if (isEscape(text.codePointAt(at))) {
        bytes.writeBytes(text.substring(start, at).getBytes(UTF_8));
        bytes.write(text.charAt(at));
        start = at + 1;
      }
    }
    bytes.writeBytes(text.substring(start).getBytes(UTF_8));
    return bytes.toByteArray();
  }

  /// Whether the text holds no escaped byte, so that any API of Java can take it.
  public static boolean isUtf8(String text) {
    return Ascii.isAscii(text) || text.codePoints().noneMatch(RawText::isEscape);
  }

  /// Decodes strings that each end with a zero byte, as in `/proc/self/cmdline`.
  public static List<String> decodeAll(byte[] bytes) {
    List<String> texts = new ArrayList<>(Arrays.asList(decode(bytes).split("\0", -1)));
    texts.removeLast();
    return texts;
  }

  private static boolean isEscape(int codePoint) {
    return (codePoint & ~0x7f) == (ESCAPE | 0x80);
  }
}
