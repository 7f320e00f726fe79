package org.consulkv.limits.regex;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A valid regular expression in the syntax of RE2. The library that compiles it never sees the
/// caller's text, only what the parser has printed and counted.
///
/// A guard that only inspected the text would hold no limit wherever it read the text differently.
/// A time limit alone would pass only after memory or stack are exhausted.
///
/// Threading: thread-safe. Parsing takes linear time, and may run anywhere. A search compiles the
/// expression and cannot be interrupted, so it must not run on an event loop or in apply.
///
/// @see "https://pkg.go.dev/regexp/syntax"
public final class Regex {
  /// Maximum cost of an expression; corresponds to about 2 MB of memory.
  public static final int MAX_COST = 1 << 15;

  /// Maximum product of the cost and the length of a text; a fraction of a second.
  private static final long MAX_STEPS = 20_000_000;

  private final String printed;
  private final int cost;

  /// Soft, because a waiting request is charged only for its text, which is far smaller.
  private volatile SoftReference<Pattern> compiled = new SoftReference<>(null);

  /// The expression is malformed or exceeds a limit. The message is worded like Go's.
  public static final class Invalid extends IllegalArgumentException {
    Invalid(String reason) {
      super("error parsing regexp: " + reason);
    }
  }

  Regex(String printed, int cost) {
    this.printed = printed;
    this.cost = cost;
  }

  /// @throws Invalid if the expression must not be compiled
  public static Regex parse(String expression) {
    return new RegexParser(expression).parse();
  }

  /// Returns a measure of the memory, and of the time for each character; at most [#MAX_COST].
  public int cost() {
    return cost;
  }

  /// Whether a search in this text ends soon. Ask first, unless the text has a small limit.
  public boolean isAffordableFor(String text) {
    return (long) cost * text.length() <= MAX_STEPS;
  }

  /// Whether any part of the text matches.
  ///
  /// @throws Invalid if the thread's stack is too small for the expression
  public boolean find(String text) {
    return search(text, Matcher::find);
  }

  /// Returns the first match, followed by its groups; nothing if no part of the text matches. A
  /// group that is not part of the match is empty.
  public List<String> groups(String text) {
    return search(text, Regex::groupsOf);
  }

  private static List<String> groupsOf(Matcher match) {
    return IntStream.range(0, match.find() ? match.groupCount() + 1 : 0)
        .mapToObj(group -> Objects.requireNonNullElse(match.group(group), ""))
        .toList();
  }

  /// The limits only estimate how deep the library recurses, and an [Error] would stop the agent.
  private <T> T search(String text, Function<Matcher, T> search) {
    try {
      return search.apply(matcher(text));
    } catch (StackOverflowError _) {
      throw new Invalid("expression nests too deeply");
    }
  }

  private Matcher matcher(String text) {
    assert !Thread.currentThread().getClass().getName().startsWith("io.netty.")
        : "a regular expression runs on an event loop";
    Pattern pattern = compiled.get();
    if (pattern == null) {
      pattern = Pattern.compile(printed);
      compiled = new SoftReference<>(pattern);
    }
    return pattern.matcher(text);
  }

  /// Returns the expression as the library gets it.
  @Override
  public String toString() {
    return printed;
  }
}
