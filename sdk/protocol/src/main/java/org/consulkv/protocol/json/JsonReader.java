package org.consulkv.protocol.json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Parses JSON (RFC 8259) to String, [JsonNumber], Boolean, [JsonObject], list or null.
///
/// Threading: confined to one thread.
public final class JsonReader {
  private static final int DEEPEST = 1000;

  private static final int BUFFER_BYTES = 1 << 16;

  /// The rest of the text; null if all of it is in `text`.
  private @Nullable InputStream rest;

  private byte[] text;
  private int limit;
  private int next;
  private int depth;
  private int line = 1;
  private boolean locating;
  private boolean relaxed;
  private boolean strict;
  private IntPredicate keepsEntry = _ -> true;
  private boolean keeping = true;

  private JsonReader(byte[] text, int limit, @Nullable InputStream rest) {
    this.text = text;
    this.limit = limit;
    this.rest = rest;
  }

  /// @throws JsonError if the text is not exactly one JSON value
  public static @Nullable Object read(byte[] text) {
    return new JsonReader(text, text.length, null).readAll();
  }

  /// Like [#read]; its objects refuse to read a field as another type.
  public static @Nullable Object readStrict(byte[] text) {
    JsonReader reader = new JsonReader(text, text.length, null);
    reader.strict = true;
    return reader.readAll();
  }

  private @Nullable Object readAll() {
    Object value = value();
    requireEnd();
    return value;
  }

  /// A value with the line on which it starts, and the range of its bytes. Its fields or elements
  /// are located, too.
  public record Located(int line, int start, @Nullable Object value, int end) {}

  /// Reads a file that a person wrote: keeps the lines, and refuses duplicate names.
  ///
  /// @throws JsonError if the text is not exactly one JSON value
  public static Located readLocated(byte[] text) {
    return new JsonReader(text, text.length, null).locateAll();
  }

  /// Like [#readLocated], and accepts comments and trailing commas, as the settings of .NET do.
  ///
  /// @param keepsEntry gets the line of each field and element. Once it returns false, the result
  ///   stops growing.
  public static Located readSettings(byte[] text, IntPredicate keepsEntry) {
    JsonReader reader = new JsonReader(text, text.length, null);
    reader.relaxed = true;
    reader.keepsEntry = keepsEntry;
    return reader.locateAll();
  }

  private Located locateAll() {
    locating = true;
    Located value = located();
    requireEnd();
    return value;
  }

  /// Reads the elements of an array one by one, so that it may be larger than the memory. This and
  /// the methods of the result throw [JsonError] and [UncheckedIOException].
  public static Elements elements(InputStream text) {
    return new JsonReader(new byte[BUFFER_BYTES], 0, text).new Elements();
  }

  /// The elements of an array. Any other value has none.
  public final class Elements implements Iterator<@Nullable Object> {
    private final boolean array = skipSpace() == '[';
    private boolean ended;

    private Elements() {
      if (array) {
        enter();
        endIfClosed();
      } else {
        value();
        ended = true;
        requireEnd();
      }
    }

    public boolean isArray() {
      return array;
    }

    @Override
    public boolean hasNext() {
      return !ended;
    }

    @Override
    public @Nullable Object next() {
      if (ended) {
        throw new NoSuchElementException();
      }
      if (next > text.length / 2) {
        limit -= next;
        System.arraycopy(text, next, text, 0, limit);
        next = 0;
      }
      Object element = value();
      if (skipSpace() == ',') {
        next++;
      } else {
        endIfClosed();
        if (!ended) {
          throw unexpected("after array element");
        }
      }
      return element;
    }

    private void endIfClosed() {
      if (skipSpace() == ']') {
        leave();
        ended = true;
        requireEnd();
      }
    }
  }

  private void requireEnd() {
    if (skipSpace() >= 0) {
      throw unexpected("after top-level value");
    }
  }

  private Located located() {
    skipSpace();
    if (depth > 0) { // the outermost value is no entry
      keeping &= keepsEntry.test(line);
    }
    return new Located(line, next, value(), next);
  }

  private @Nullable Object value() {
    return switch (skipSpace()) {
      case '{' -> object();
      case '[' -> array();
      case '"' -> string();
      case 't' -> literal("true", true);
      case 'f' -> literal("false", false);
      case 'n' -> literal("null", null);
      case '-', '0', '1', '2', '3', '4', '5', '6', '7', '8', '9' -> number();
      default -> throw unexpected("looking for beginning of value");
    };
  }

  private JsonObject object() {
    enter();
    JsonObject object = new JsonObject(strict);
    if (skipSpace() == '}') {
      leave();
      return object;
    }
    while (true) {
      if (skipSpace() != '"') {
        throw unexpected("looking for beginning of object key string");
      }
      String name = string();
      if (locating && object.has(name)) {
        throw new JsonError("duplicate name " + JsonWriter.compact(name), line);
      }
      if (skipSpace() != ':') {
        throw unexpected("after object key");
      }
      next++;
      Object value = locating ? located() : value();
      if (keeping) {
        object.put(name, value);
      }
      int end = skipSpace();
      if (end == '}') {
        leave();
        return object;
      }
      if (end != ',') {
        throw unexpected("after object key:value pair");
      }
      next++;
      if (relaxed && skipSpace() == '}') {
        leave();
        return object;
      }
    }
  }

  private List<@Nullable Object> array() {
    enter();
    List<@Nullable Object> list = new ArrayList<>();
    if (skipSpace() == ']') {
      leave();
      return list;
    }
    while (true) {
      Object element = locating ? located() : value();
      if (keeping) {
        list.add(element);
      }
      int end = skipSpace();
      if (end == ']') {
        leave();
        return list;
      }
      if (end != ',') {
        throw unexpected("after array element");
      }
      next++;
      if (relaxed && skipSpace() == ']') {
        leave();
        return list;
      }
    }
  }

  private void enter() {
    next++;
    depth++;
    if (depth > DEEPEST) {
      throw new JsonError("exceeded max depth", line);
    }
  }

  private void leave() {
    next++;
    depth--;
  }

  private @Nullable Object literal(String word, @Nullable Object value) {
    for (int i = 1; i < word.length(); i++) {
      next++;
      if (peek() != word.charAt(i)) {
        throw unexpected("in literal " + word + " (expecting '" + word.charAt(i) + "')");
      }
    }
    next++;
    return value;
  }

  private JsonNumber number() {
    int start = next;
    if (peek() == '-') {
      next++;
    }
    if (peek() == '0') {
      next++;
    } else {
      digits("in numeric literal");
    }
    if (peek() == '.') {
      next++;
      digits("after decimal point in numeric literal");
    }
    if (peek() == 'e' || peek() == 'E') {
      next++;
      if (peek() == '+' || peek() == '-') {
        next++;
      }
      digits("in exponent of numeric literal");
    }
    return new JsonNumber(new String(text, start, next - start, StandardCharsets.US_ASCII));
  }

  private void digits(String where) {
    if (!isDigit(peek())) {
      throw unexpected(where);
    }
    while (isDigit(peek())) {
      next++;
    }
  }

  private static boolean isDigit(int c) {
    return c >= '0' && c <= '9';
  }

  private String string() {
    next++;
    int start = next;
    while (true) {
      skipPlainText();
      int c = peek();
      if (c == '"') {
        String plain = new String(text, start, next - start, StandardCharsets.UTF_8);
        next++;
        return plain;
      }
      if (c == '\\') {
        return escaped(
            new StringBuilder(new String(text, start, next - start, StandardCharsets.UTF_8)));
      }
      if (c < ' ') {
        throw unexpected("in string literal");
      }
      next++;
    }
  }

  /// Advances within the buffer to the next quote, backslash or control character.
  private void skipPlainText() {
    byte[] bytes = text;
    int end = limit;
    int at = next;
    while (at < end && (bytes[at] & 0xff) >= ' ' && bytes[at] != '"' && bytes[at] != '\\') {
      at++;
    }
    next = at;
  }

  private String escaped(StringBuilder string) {
    int start = next;
    while (true) {
      int c = peek();
      if (c == '"' || c == '\\') {
        string.append(new String(text, start, next - start, StandardCharsets.UTF_8));
        next++;
        if (c == '"') {
          return string.toString();
        }
        string.append(escape());
        start = next;
      } else if (c < ' ') {
        throw unexpected("in string literal");
      } else {
        next++;
      }
    }
  }

  private char escape() {
    int c = peek();
    if (c == 'u') {
      next++;
      return hex();
    }
    int at = "\"\\/bfnrt".indexOf(c);
    if (c < 0 || at < 0) {
      throw unexpected("in string escape code");
    }
    next++;
    return "\"\\/\b\f\n\r\t".charAt(at);
  }

  private char hex() {
    int value = 0;
    for (int i = 0; i < 4; i++) {
      int digit = peek() < 0 ? -1 : Character.digit(peek(), 16);
      if (digit < 0) {
        throw unexpected("in \\u hexadecimal character escape");
      }
      value = value * 16 + digit;
      next++;
    }
    return (char) value;
  }

  /// Returns the next byte, or -1 at the end.
  private int peek() {
    return next < limit || fill() ? text[next] & 0xff : -1;
  }

  /// Appends to the text; returns false at its end.
  private boolean fill() {
    if (rest == null) {
      return false;
    }
    if (limit == text.length) {
      text = Arrays.copyOf(text, 2 * limit);
    }
    int count;
    try {
      count = rest.read(text, limit, text.length - limit);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (count < 0) {
      rest = null;
      return false;
    }
    limit += count;
    return true;
  }

  private int skipSpace() {
    int c = peek();
    while (c == ' ' || c == '\n' || c == '\r' || c == '\t') {
      line += c == '\n' ? 1 : 0;
      next++;
      c = peek();
    }
    return c == '/' && relaxed ? skipComments() : c;
  }

  /// Skips comments and the white space around them.
  private int skipComments() {
    for (int c = peek(); ; c = peek()) {
      if (c == '/') {
        skipComment();
      } else if (c == ' ' || c == '\n' || c == '\r' || c == '\t') {
        line += c == '\n' ? 1 : 0;
        next++;
      } else {
        return c;
      }
    }
  }

  private void skipComment() {
    next++;
    if (peek() == '/') {
      while (peek() >= 0 && peek() != '\n' && peek() != '\r') {
        next++;
      }
      return;
    }
    if (peek() != '*') {
      throw unexpected("after /, which starts a comment");
    }
    next++;
    int previous = 0;
    for (int c = peek(); previous != '*' || c != '/'; c = peek()) {
      if (c < 0) {
        throw unexpected("in comment");
      }
      line += c == '\n' ? 1 : 0;
      previous = c;
      next++;
    }
    next++;
  }

  private JsonError unexpected(String where) {
    int c = peek();
    if (c < 0) {
      return new JsonError("unexpected end of JSON input", line);
    }
    String shown =
        switch (c) {
          case '\'' -> "\\'";
          case '\n' -> "\\n";
          case '\t' -> "\\t";
          case '\r' -> "\\r";
          default -> String.valueOf((char) c);
        };
    return new JsonError("invalid character '" + shown + "' " + where, line);
  }
}
