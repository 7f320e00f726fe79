package org.consulkv.ports;

import java.util.ArrayDeque;

/// Estimates the cost of a regular expression before it is compiled, and refuses expensive ones.
///
/// The limits are those of Go's syntax and one for the size of the compiled program. Without them,
/// a client could exhaust memory, time or the stack with a few characters. Malformed expressions
/// may pass; the compiler reports them.
///
/// @see "https://pkg.go.dev/regexp/syntax"
public final class RegexLimits {
  /// Maximum cost of an expression; corresponds to about 2 MB of memory.
  public static final int MAX_COST = 1 << 15;

  /// Maximum product of nested repetitions.
  private static final int MAX_REPEAT = 1000;

  /// Go's limit is 1,000 for groups and repetitions together; usually each level has both.
  private static final int MAX_DEPTH = 500;

  /// An alternative costs more than a character, because the matcher recurses for it.
  private static final int CHOICE = 8;

  /// The matcher also recurses for anchors, and for both ends of a capturing group.
  private static final int ANCHOR = 2 * CHOICE;

  private static final int GROUP = 3 * CHOICE;

  /// A Unicode class such as `\pL` is a large table.
  private static final int UNICODE_CLASS = 32;

  /// RE2/J loops forever when it folds the case of these characters, because of Java's case tables.
  private static final int UNFOLDABLE_FIRST = 0x1C80;

  private static final int UNFOLDABLE_LAST = 0x1C88;

  /// RE2/J folds each character of a range, unless the range includes all characters from here to
  /// [#FOLDABLE_LAST].
  private static final int FOLDABLE_FIRST = 'A';

  private static final int FOLDABLE_LAST = 0x1044F;

  /// The expression exceeds a limit. The message is that of Go's compiler.
  public static final class Exceeded extends IllegalArgumentException {
    private Exceeded(String reason) {
      super("error parsing regexp: " + reason);
    }
  }

  /// The part of the expression inside one pair of parentheses.
  private static final class Group {
    /// The cost of what was read so far, and of the last item in it.
    private long cost;

    private long last;

    /// The highest product of repetitions in what was read so far, and in the last item.
    private int repeats = 1;

    private int lastRepeats = 1;

    private boolean captures = true;

    void add(long itemCost, int itemRepeats) {
      cost += itemCost;
      last = itemCost;
      lastRepeats = itemRepeats;
      repeats = Math.max(repeats, itemRepeats);
    }
  }

  private final String text;
  private final boolean foldsCase;
  private final ArrayDeque<Group> outer = new ArrayDeque<>();
  private Group group = new Group();

  /// The cost of tables, which repetitions share.
  private long tables;

  private int at;

  private RegexLimits(String text) {
    this.text = text;
    this.foldsCase = foldsCase(text);
  }

  /// Returns the cost of an expression, at most [#MAX_COST]. It is proportional to the memory of
  /// the compiled expression.
  ///
  /// @throws Exceeded if the expression must not be compiled
  public static int check(String expression) {
    return new RegexLimits(expression).cost();
  }

  private static boolean foldsCase(String text) {
    for (int open = text.indexOf("(?"); open >= 0; open = text.indexOf("(?", open + 2)) {
      for (int i = open + 2; i < text.length() && isFlag(text.charAt(i)); i++) {
        if (text.charAt(i) == 'i') {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isFlag(char c) {
    return "imsU-".indexOf(c) >= 0;
  }

  private int cost() {
    while (at < text.length()) {
      next();
      requireAffordable(group.cost);
    }
    long total = group.cost;
    for (Group unclosed : outer) {
      total += unclosed.cost;
    }
    requireAffordable(total);
    return (int) (total + tables);
  }

  private void requireAffordable(long cost) {
    if (cost + tables > MAX_COST) {
      throw new Exceeded("expression too large");
    }
  }

  private void next() {
    char c = text.charAt(at);
    switch (c) {
      case '(' -> open();
      case ')' -> close();
      case '[' -> characterClass();
      case '{' -> counted();
      case '*', '+', '?' -> repeat(1);
      case '|', '^', '$' -> {
        at++;
        group.add(c == '|' ? CHOICE : ANCHOR, 1);
      }
      default -> {
        if (text.startsWith("\\Q", at)) {
          quoted();
        } else if (c == '\\'
            && at + 1 < text.length()
            && "bBAz".indexOf(text.charAt(at + 1)) >= 0) {
          at += 2;
          group.add(ANCHOR, 1);
        } else {
          character();
          group.add(1, 1);
        }
      }
    }
  }

  /// Reads literal text between `\Q` and `\E`.
  private void quoted() {
    at += 2;
    while (at < text.length() && !text.startsWith("\\E", at)) {
      literal();
      group.add(1, 1);
    }
    at = Math.min(text.length(), at + 2);
  }

  private void open() {
    at++;
    boolean captures = !text.startsWith("?:", at);
    if (text.startsWith("?", at)) {
      at++; // flags or a name follow, which count as characters
    }
    outer.push(group);
    if (outer.size() > MAX_DEPTH) {
      throw new Exceeded("expression nests too deeply");
    }
    group = new Group();
    group.captures = captures;
  }

  private void close() {
    at++;
    if (!outer.isEmpty()) {
      Group closed = group;
      group = outer.pop();
      group.add(closed.cost + (closed.captures ? GROUP : CHOICE), closed.repeats);
    }
  }

  /// Reads `{n}`, `{n,}` or `{n,m}`; any other brace is text.
  private void counted() {
    int start = at++;
    int count = number();
    if (count >= 0 && text.startsWith(",", at)) {
      at++;
      int most = text.startsWith("}", at) ? count : number();
      count = most < 0 ? most : Math.max(count, most);
    }
    if (count < 0 || !text.startsWith("}", at)) {
      at = start + 1;
      group.add(1, 1);
      return;
    }
    if ((long) count * group.lastRepeats > MAX_REPEAT) {
      throw new Exceeded("invalid repeat count: `" + text.substring(start, at + 1) + "`");
    }
    repeat(Math.max(1, count));
  }

  /// Reads a number of at most [#MAX_REPEAT], or one more for every higher one. Returns -1 if there
  /// is none.
  private int number() {
    int value = -1;
    for (; at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9'; at++) {
      value = Math.min(MAX_REPEAT + 1, Math.max(0, value) * 10 + text.charAt(at) - '0');
    }
    return value;
  }

  /// Repeats the last item; `at` is at the last character of the operator.
  private void repeat(int count) {
    at++;
    long before = group.cost - group.last;
    long repeated = count * (group.last + CHOICE);
    int repeats = count * group.lastRepeats;
    group.cost = before;
    group.add(repeated, repeats);
  }

  private void characterClass() {
    at++;
    if (text.startsWith("^", at)) {
      at++;
    }
    boolean first = true;
    while (at < text.length() && (first || text.charAt(at) != ']')) {
      first = false;
      if (text.startsWith("[:", at)) {
        tables += UNICODE_CLASS;
        at += 2;
        continue;
      }
      int low = character();
      if (at + 1 < text.length() && text.charAt(at) == '-' && text.charAt(at + 1) != ']') {
        at++;
        range(low, character());
      }
      tables++;
    }
    at++;
    group.add(1, 1);
  }

  private void range(int low, int high) {
    if (!foldsCase || (low <= FOLDABLE_FIRST && high >= FOLDABLE_LAST)) {
      return;
    }
    if (low <= UNFOLDABLE_LAST && high >= UNFOLDABLE_FIRST) {
      throw unfoldable();
    }
    tables += Math.max(0, high - low) >> 6;
  }

  /// Reads a character or an escape sequence. Returns the character, or -1 for a class of them.
  private int character() {
    int c = literal();
    if (c == '\\' && at < text.length()) {
      c = text.codePointAt(at);
      at += Character.charCount(c);
      if (c == 'p' || c == 'P') {
        tables += UNICODE_CLASS;
        return -1;
      }
      if (c == 'x' && text.startsWith("{", at)) {
        c = hexadecimal();
      }
    }
    return foldable(c);
  }

  private int literal() {
    int c = text.codePointAt(at);
    at += Character.charCount(c);
    return foldable(c);
  }

  private int foldable(int c) {
    if (foldsCase && c >= UNFOLDABLE_FIRST && c <= UNFOLDABLE_LAST) {
      throw unfoldable();
    }
    return c;
  }

  private int hexadecimal() {
    int value = 0;
    for (at++; at < text.length() && text.charAt(at) != '}'; at++) {
      value = Math.min(Character.MAX_CODE_POINT, value * 16 + Character.digit(text.charAt(at), 16));
    }
    at++;
    return value;
  }

  private static Exceeded unfoldable() {
    return new Exceeded("U+1C80 to U+1C88 are not supported in case-insensitive expressions");
  }
}
