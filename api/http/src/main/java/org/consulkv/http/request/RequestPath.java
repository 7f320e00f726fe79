package org.consulkv.http.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Splitter;
import org.consulkv.net.Ascii;

/// The decoded path of a request. Each character stands for one byte (ISO 8859-1).
///
/// @param text begins with a slash
public record RequestPath(String text) {
  /// Thrown if a request target has no valid path.
  public static final class Malformed extends Exception {
    Malformed(String target, Exception cause) {
      super("malformed request target: " + target, cause);
    }

    Malformed(String target) {
      super("malformed request target: " + target);
    }
  }

  /// The path of a request target in origin or absolute form.
  public static RequestPath of(String target) throws Malformed {
    int end = target.indexOf('?');
    String path = end < 0 ? target : target.substring(0, end);
    if (!path.startsWith("/")) {
      path = withoutAuthority(path);
    }
    try {
      return new RequestPath(PercentEncoding.decode(path, false));
    } catch (PercentEncoding.Malformed e) {
      throw new Malformed(target, e);
    }
  }

  private static String withoutAuthority(String path) throws Malformed {
    int scheme = path.indexOf("://");
    if (scheme <= 0) {
      throw new Malformed(path);
    }
    int start = path.indexOf('/', scheme + 3);
    return start < 0 ? "/" : path.substring(start);
  }

  /// The bytes after the first `from`.
  public Bytes bytesFrom(int from) {
    return Bytes.owning(PercentEncoding.bytes(text.substring(from)));
  }

  /// The bytes after the first `from`, decoded as UTF-8.
  public String textFrom(int from) {
    return utf8(text.substring(from));
  }

  static String utf8(String bytes) {
    return Ascii.isAscii(bytes) ? bytes : new String(PercentEncoding.bytes(bytes), UTF_8);
  }

  /// Whether it contains unprintable characters: control and format characters, spaces other than
  /// ASCII's, private use and unassigned characters.
  public boolean hasUnprintable() {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c > 0x7f) {
        return utf8(text).codePoints().anyMatch(RequestPath::unprintable);
      }
      if (c < 0x20 || c == 0x7f) {
        return true;
      }
    }
    return false;
  }

  private static boolean unprintable(int codePoint) {
    return switch (Character.getType(codePoint)) {
      case Character.CONTROL,
          Character.FORMAT,
          Character.SURROGATE,
          Character.PRIVATE_USE,
          Character.UNASSIGNED,
          Character.LINE_SEPARATOR,
          Character.PARAGRAPH_SEPARATOR ->
          true;
      case Character.SPACE_SEPARATOR -> codePoint != ' ';
      default -> false;
    };
  }

  /// Whether [#cleaned] would not change the path.
  public boolean isClean() {
    for (int i = text.indexOf('/'); i >= 0; i = text.indexOf('/', i + 1)) {
      if (text.startsWith("/", i + 1) || dotSegment(i + 1)) {
        return false;
      }
    }
    return true;
  }

  private boolean dotSegment(int start) {
    int n = text.length();
    int dots = 0;
    while (start + dots < n && text.charAt(start + dots) == '.') {
      dots++;
    }
    int end = start + dots;
    return (dots == 1 || dots == 2) && (end == n || text.charAt(end) == '/');
  }

  /// The path without empty segments, `.` and `..`. A final slash is kept.
  public RequestPath cleaned() {
    var kept = new StringBuilder();
    for (String segment : Splitter.split(text, '/')) {
      if (segment.equals("..")) {
        kept.setLength(Math.max(0, kept.lastIndexOf("/")));
      } else if (!segment.isEmpty() && !segment.equals(".")) {
        kept.append('/').append(segment);
      }
    }
    return new RequestPath(kept + (kept.isEmpty() || text.endsWith("/") ? "/" : ""));
  }

  /// The path, percent-encoded for a URL.
  public String encoded() {
    return PercentEncoding.encodePath(text);
  }
}
