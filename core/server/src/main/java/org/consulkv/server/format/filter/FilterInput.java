package org.consulkv.server.format.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.consulkv.base.text.Quoting;

/// The text of a filter with the position of the parser. Records what was expected at the rightmost
/// position that was reached, for the error message.
///
/// Threading: confined to one parser.
final class FilterInput {
  private static final String END = "EOF";

  private final String text;
  private int position;
  private int furthest;
  private final TreeSet<String> expected = new TreeSet<>();

  FilterInput(String text) {
    this.text = text;
  }

  int position() {
    return position;
  }

  /// Returns to an earlier position to try another alternative.
  void backTo(int earlier) {
    position = earlier;
  }

  String from(int start) {
    return text.substring(start, position);
  }

  boolean atEnd() {
    if (position == text.length()) {
      return true;
    }
    expected(END);
    return false;
  }

  /// Consumes the literal if it is next.
  boolean take(String literal) {
    if (text.startsWith(literal, position)) {
      position += literal.length();
      return true;
    }
    expected(Quoting.go(literal));
    return false;
  }

  /// Consumes one character if it belongs to the class.
  boolean take(CharClass of) {
    if (position < text.length() && of.has(text.charAt(position))) {
      position++;
      return true;
    }
    expected(of.text());
    return false;
  }

  void takeAll(CharClass of) {
    while (take(of)) {
      // continue with the next character
    }
  }

  void skipSpace() {
    takeAll(CharClass.SPACE);
  }

  /// Consumes white space; false if there is none.
  boolean space() {
    if (!take(CharClass.SPACE)) {
      return false;
    }
    skipSpace();
    return true;
  }

  /// Consumes the next character; -1 at the end.
  int next() {
    return position < text.length() ? text.charAt(position++) : -1;
  }

  private void expected(String what) {
    if (position > furthest) {
      furthest = position;
      expected.clear();
    }
    if (position == furthest) {
      expected.add(what);
    }
  }

  /// The error if no alternative matches.
  FilterException noMatch() {
    List<String> names = new ArrayList<>(expected);
    if (names.remove(END)) {
      names.add(END);
    }
    String last = names.isEmpty() ? END : names.removeLast();
    String list = names.isEmpty() ? last : String.join(", ", names) + " or " + last;
    return new FilterException(place(furthest) + "no match found, expected: " + list);
  }

  /// An error at the current position.
  FilterException error(String rule, String message) {
    return new FilterException(place(position) + "rule \"" + rule + "\": " + message);
  }

  private String place(int at) {
    String before = text.substring(0, at);
    int line = 1 + (int) before.chars().filter(c -> c == '\n').count();
    String inLine = before.substring(before.lastIndexOf('\n') + 1);
    int column = inLine.codePointCount(0, inLine.length()) + 1;
    int bytes = before.getBytes(UTF_8).length;
    return line + ":" + column + " (" + bytes + "): ";
  }
}
