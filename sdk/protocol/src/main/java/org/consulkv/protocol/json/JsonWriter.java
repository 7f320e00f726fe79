package org.consulkv.protocol.json;

import java.util.Base64;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes the values that [JsonReader] returns, with the formatting and escapes of Go's
/// `encoding/json`. It also takes maps, bytes as Base64, and a `Long` as an unsigned number.
public final class JsonWriter {
  private static final int PIECE_CHARS = 1 << 16;

  /// A table, because the comparisons are hard to predict for text such as Base64.
  private static final boolean[] ESCAPED = new boolean[0x80];

  static {
    for (char c = 0; c < ESCAPED.length; c++) {
      ESCAPED[c] = c < ' ' || "\"\\<>&".indexOf(c) >= 0;
    }
  }

  private final StringBuilder text = new StringBuilder();
  private final String indent;
  private final boolean compact;
  private int depth;
  private @Nullable Consumer<String> printer;

  private JsonWriter(String indent, boolean compact) {
    this.indent = indent;
    this.compact = compact;
  }

  /// Formats a value without spaces and line breaks.
  public static String compact(@Nullable Object value) {
    return new JsonWriter("", true).value(value).toString();
  }

  /// Formats a value with one line for each field or element.
  ///
  /// @param indent the indentation for each level
  public static String indented(@Nullable Object value, String indent) {
    return new JsonWriter(indent, false).value(value).toString();
  }

  /// Like [#indented], for a value that may be larger than the memory: an [Iterator] in it stands
  /// for an array.
  ///
  /// @param printer receives some lines at a time, without the last line break
  public static void print(@Nullable Object value, String indent, Consumer<String> printer) {
    var writer = new JsonWriter(indent, false);
    writer.printer = printer;
    printer.accept(writer.value(value).toString());
  }

  @SuppressWarnings("IfChainToSwitch") // linking it would delay the start of a command
  private StringBuilder value(@Nullable Object value) {
    if (value instanceof JsonObject object) {
      object(object);
    } else if (value instanceof List<?> list) {
      array(list.iterator());
    } else if (value instanceof Iterator<?> elements) {
      array(elements);
    } else if (value instanceof JsonNumber number) {
      text.append(number.text());
    } else if (value instanceof String string) {
      quote(string);
    } else if (value instanceof Map<?, ?> fields) {
      var object = new JsonObject();
      fields.forEach((name, field) -> object.put(String.valueOf(name), field));
      object(object);
    } else if (value instanceof byte[] bytes) {
      quote(Base64.getEncoder().encodeToString(bytes));
    } else if (value instanceof Long number) {
      text.append(Long.toUnsignedString(number));
    } else {
      text.append(value);
    }
    return text;
  }

  private void quote(String string) {
    text.append('"');
    int plainFrom = 0;
    for (int i = 0; i < string.length(); i++) {
      char c = string.charAt(i);
      if (c < ESCAPED.length ? ESCAPED[c] : c == '\u2028' || c == '\u2029') {
        int named = "\"\\\n\r\t".indexOf(c);
        text.append(string, plainFrom, i).append('\\');
        text.append(named < 0 ? "u" + HexFormat.of().toHexDigits(c) : "\"\\nrt".charAt(named));
        plainFrom = i + 1;
      }
    }
    text.append(string, plainFrom, string.length()).append('"');
  }

  private void object(JsonObject object) {
    List<String> names = object.names();
    if (names.isEmpty()) {
      text.append("{}");
      return;
    }
    text.append('{');
    depth++;
    for (int i = 0; i < names.size(); i++) {
      separate(i);
      quote(names.get(i));
      text.append(compact ? ":" : ": ");
      value(object.get(names.get(i)));
    }
    depth--;
    line();
    text.append('}');
  }

  private void array(Iterator<?> elements) {
    if (!elements.hasNext()) {
      text.append("[]");
      return;
    }
    text.append('[');
    depth++;
    for (int i = 0; elements.hasNext(); i++) {
      separate(i);
      value(elements.next());
    }
    depth--;
    line();
    text.append(']');
  }

  private StringBuilder lineBreak() {
    if (printer == null || text.length() < PIECE_CHARS) {
      return text.append('\n');
    }
    printer.accept(text.toString());
    text.setLength(0);
    return text;
  }

  private void separate(int position) {
    if (position > 0) {
      text.append(',');
    }
    line();
  }

  private void line() {
    if (!compact) {
      lineBreak().append(indent.repeat(depth));
    }
  }
}
