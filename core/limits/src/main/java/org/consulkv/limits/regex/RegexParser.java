package org.consulkv.limits.regex;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Optional;
import java.util.TreeSet;

/// Parses a regular expression, counts its cost, and prints it in a form that has only one reading:
/// every character other than an ASCII letter or digit as a number, and every repetition directly
/// after its operand. If this parser misreads an expression, the limits therefore still hold.
///
/// Threading: confined to one thread.
final class RegexParser {
  /// Maximum product of nested repetitions.
  private static final int MAX_REPEAT = 1000;

  /// Go's limit is 1,000 for groups and repetitions together; usually each level has both.
  private static final int MAX_DEPTH = 500;

  /// RE2/J needs quadratic time to merge alternatives of these.
  private static final int MAX_UNICODE_CLASSES = 64;

  /// Limits the members of all classes together, for the same reason.
  private static final int MAX_CLASS_MEMBERS = 2048;

  /// Only one of several alternatives may have more items. RE2/J recurses for each item of a common
  /// prefix.
  private static final int MAX_ALTERNATIVE = 512;

  /// RE2/J compiles each repetition one level deeper, and each group around it two.
  private static final int MAX_LEVELS = 1100;

  /// RE2/J copies a literal for each character that it appends, and recurses for each item with
  /// which two alternatives both start. An empty group after this many items ends both.
  private static final int MAX_RUN = 128;

  /// RE2/J copies the rest of the expression at each escape, class, range, group and count.
  private static final long MAX_COPIED_CHARACTERS = 1L << 28;

  /// An alternative costs more than a character, because the matcher recurses for it.
  private static final int CHOICE = 8;

  /// The matcher also recurses for anchors, and for both ends of a capturing group.
  private static final int ANCHOR = 2 * CHOICE;

  private static final int GROUP = 3 * CHOICE;

  /// A named class such as `\pL` is a large table.
  private static final int NAMED_CLASS = 32;

  /// RE2/J loops forever when it folds the case of these characters, because of Java's case tables.
  private static final Range UNFOLDABLE = new Range(0x1C80, 0x1C88);

  /// RE2/J folds each character of a range, unless the range includes all of these.
  private static final Range FOLDABLE = new Range('A', 0x1044F);

  /// Each flag has the bit of its position.
  private static final String FLAGS = "imsU";

  private static final int FOLD_CASE = 1;

  private record Range(int low, int high) {}

  /// A character, class, anchor or group.
  ///
  /// @param repeats the highest product of repetitions in it
  private record Item(long cost, int repeats) {}

  /// The part of the expression inside one pair of parentheses.
  private static final class Group {
    private final long costBefore;
    private final int flagsBefore;
    private int repeats = 1;

    /// The number of items in the current alternative.
    private int length;

    /// The number of items in the longest earlier alternative.
    private int longest;

    Group(long costBefore, int flagsBefore) {
      this.costBefore = costBefore;
      this.flagsBefore = flagsBefore;
    }

    void extend(int items) {
      length += items;
      if (Math.min(length, longest) > MAX_ALTERNATIVE) {
        throw tooLarge();
      }
    }

    void endAlternative() {
      longest = Math.max(longest, length);
      length = 0;
    }
  }

  private final RegexScanner in;
  private final StringBuilder out = new StringBuilder();
  private final ArrayDeque<Group> groups = new ArrayDeque<>();
  private int flags;
  private int printedFlags;
  private int unicodeClasses;
  private int classMembers;
  private int items;
  private long cost;

  /// The cost of tables, which repetitions share.
  private long tables;

  /// The operand of a repetition that comes next.
  private Optional<Item> last = Optional.empty();

  /// The position of the repetition of `last`, or -1.
  private int repeatedAt = -1;

  RegexParser(String text) {
    in = new RegexScanner(text);
    groups.push(new Group(0, 0));
  }

  Regex parse() {
    while (in.hasMore()) {
      next();
    }
    if (groups.size() > 1) {
      throw in.invalid("missing closing )", 0);
    }
    long copies = out.chars().filter(c -> "\\[-(,".indexOf(c) >= 0).count();
    if (copies * out.length() > MAX_COPIED_CHARACTERS) {
      throw tooLarge();
    }
    return new Regex(out.toString(), (int) (cost + tables));
  }

  private void next() {
    int start = in.position();
    int c = in.next();
    switch (c) {
      case '(' -> open(start);
      case ')' -> close();
      case '[' -> item(characterClass(start), 1);
      case '{' -> counted(start);
      case '*', '+', '?' -> repeat(Character.toString(c), 1, start);
      case '^', '$' -> item(Character.toString(c), ANCHOR);
      case '.' -> item(".", 1);
      case '|' -> {
        groups.element().endAlternative();
        operator("|", CHOICE);
      }
      case '\\' -> {
        in.rewind(start);
        escape();
      }
      default -> literal(c);
    }
  }

  private void escape() {
    if (in.skip("\\Q")) {
      while (in.hasMore() && !in.skip("\\E")) {
        literal(in.next());
      }
      return;
    }
    Optional<String> anchor = in.escaped("bBAz");
    if (anchor.isPresent()) {
      item(anchor.get(), ANCHOR);
    } else {
      escapedClass().ifPresentOrElse(named -> item(named, 1), () -> literal(in.character()));
    }
  }

  private Optional<String> escapedClass() {
    Optional<String> unicode = in.unicodeClass();
    if (unicode.isEmpty()) {
      return in.escaped("dDsSwW");
    } else if (++unicodeClasses > MAX_UNICODE_CLASSES) {
      throw tooLarge();
    }
    tables += NAMED_CLASS;
    return unicode;
  }

  private void literal(int c) {
    chargeFolding(new Range(c, c));
    item(print(c), 1);
  }

  private static String print(int c) {
    return RegexScanner.isAlphanumeric(c)
        ? Character.toString(c)
        : "\\x{" + Integer.toHexString(c) + "}";
  }

  private void item(String printed, int itemCost) {
    if (++items % MAX_RUN == 0) {
      out.append("(?:)");
    }
    operator(printed, itemCost);
    groups.element().extend(1);
    ended(new Item(itemCost, 1));
  }

  private void operator(String printed, int operatorCost) {
    printFlags();
    out.append(printed);
    charge(operatorCost);
    last = Optional.empty();
  }

  private void ended(Item item) {
    last = Optional.of(item);
    repeatedAt = -1;
    groups.element().repeats = Math.max(groups.element().repeats, item.repeats());
  }

  private void charge(long added) {
    cost += added;
    if (cost + tables > Regex.MAX_COST) {
      throw tooLarge();
    }
  }

  private static Regex.Invalid tooLarge() {
    return new Regex.Invalid("expression too large");
  }

  /// Flags are printed late, so that they never stand between a repetition and its operand.
  private void printFlags() {
    for (int bit = 0; bit < FLAGS.length(); bit++) {
      if (((flags ^ printedFlags) & (1 << bit)) != 0) {
        out.append((flags & (1 << bit)) == 0 ? "(?-" : "(?").append(FLAGS.charAt(bit)).append(')');
        tables += CHOICE / 2;
      }
    }
    printedFlags = flags;
  }

  private void open(int start) {
    if (in.skip("?P<") || in.skip("?<")) {
      // Groups are only used by their numbers.
      if (in.name().isEmpty() || !in.skip(">")) {
        throw in.invalid("invalid named capture", start);
      }
      push("(", GROUP);
    } else if (in.skip("?")) {
      changeFlags(start);
    } else {
      push("(", GROUP);
    }
  }

  private void changeFlags(int start) {
    int set = readFlags();
    boolean clears = in.skip("-");
    int cleared = readFlags();
    int end = in.next();
    if ((clears && cleared == 0) || (end != ':' && end != ')')) {
      throw in.invalid("invalid or unsupported Perl syntax", start);
    } else if (end == ':') {
      push("(?:", CHOICE);
    }
    flags = (flags | set) & ~cleared;
  }

  private int readFlags() {
    return in.take(c -> FLAGS.indexOf(c) >= 0)
        .chars()
        .reduce(0, (bits, flag) -> bits | (1 << FLAGS.indexOf(flag)));
  }

  private void push(String printed, int groupCost) {
    if (groups.size() > MAX_DEPTH) {
      throw new Regex.Invalid("expression nests too deeply");
    }
    groups.push(new Group(cost, flags));
    operator(printed, groupCost);
  }

  private void close() {
    if (groups.size() == 1) {
      throw in.invalid("unexpected )", 0);
    }
    Group closed = groups.pop();
    closed.endAlternative();
    groups.element().extend(Math.max(1, closed.longest));
    out.append(')');
    flags = closed.flagsBefore;
    printedFlags = flags;
    ended(new Item(cost - closed.costBefore, closed.repeats));
  }

  /// Reads the rest of `{n}`, `{n,}` or `{n,m}`; any other brace is text.
  private void counted(int start) {
    int least = number();
    boolean endless = in.isAt(",}");
    int most = in.skip(",") && !endless ? number() : least;
    if (least < 0 || most < 0 || !in.skip("}")) {
      in.rewind(start + 1);
      literal('{');
    } else if (most < least) {
      throw in.invalid("invalid repeat count", start);
    } else {
      repeat("{" + least + "," + (endless ? "" : most) + "}", Math.max(1, most), start);
    }
  }

  /// Returns -1 if no number comes next, or one with a leading zero.
  private int number() {
    String digits = in.take(c -> c >= '0' && c <= '9');
    if (digits.isEmpty() || (digits.length() > 1 && digits.startsWith("0"))) {
      return -1;
    }
    return digits.length() > 4 ? MAX_REPEAT + 1 : Integer.parseInt(digits);
  }

  private void repeat(String printed, int count, int start) {
    out.append(printed).append(in.skip("?") ? "?" : "");
    Item operand =
        last.orElseThrow(() -> in.invalid("missing argument to repetition operator", start));
    if (repeatedAt >= 0) {
      throw in.invalid("invalid nested repetition operator", repeatedAt);
    } else if (count * operand.repeats() > MAX_REPEAT) {
      throw in.invalid("invalid repeat count", start);
    } else if (count + 2 * groups.size() > MAX_LEVELS) {
      throw tooLarge();
    }
    var repeated = new Item(count * (operand.cost() + CHOICE), count * operand.repeats());
    charge(repeated.cost() - operand.cost());
    ended(repeated);
    repeatedAt = start;
  }

  /// Prints the ranges in order, because the library's sort is quadratic for some orders.
  private String characterClass(int start) {
    var printed = new StringBuilder(in.skip("^") ? "[^" : "[");
    var names = new TreeSet<String>();
    var ranges = new TreeSet<>(Comparator.comparingInt(Range::low).thenComparingInt(Range::high));
    do {
      in.posixClass()
          .or(this::escapedClass)
          .ifPresentOrElse(names::add, () -> ranges.add(range(start)));
      tables++;
      if (++classMembers > MAX_CLASS_MEMBERS) {
        throw tooLarge();
      }
    } while (!in.skip("]"));
    names.forEach(printed::append);
    ranges.forEach(
        each -> printed.append(print(each.low())).append('-').append(print(each.high())));
    return printed.append(']').toString();
  }

  private Range range(int classStart) {
    int start = in.position();
    int low = in.character();
    int high = !in.isAt("-]") && in.skip("-") ? in.character() : low;
    if (high < 0) {
      throw in.invalid("missing closing ]", classStart);
    } else if (high < low) {
      throw in.invalid(RegexScanner.INVALID_RANGE, start);
    }
    var range = new Range(low, high);
    chargeFolding(range);
    return range;
  }

  private void chargeFolding(Range range) {
    if ((flags & FOLD_CASE) == 0
        || (range.low() <= FOLDABLE.low() && range.high() >= FOLDABLE.high())) {
      return;
    }
    if (range.low() <= UNFOLDABLE.high() && range.high() >= UNFOLDABLE.low()) {
      throw new Regex.Invalid("U+1C80 to U+1C88 are not supported in case-insensitive expressions");
    }
    tables += (range.high() - range.low()) >> 6;
  }
}
