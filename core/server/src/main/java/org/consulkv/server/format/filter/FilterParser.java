package org.consulkv.server.format.filter;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consulkv.server.format.filter.Expression.And;
import org.consulkv.server.format.filter.Expression.Match;
import org.consulkv.server.format.filter.Expression.Not;
import org.consulkv.server.format.filter.Expression.Or;
import org.jspecify.annotations.Nullable;

/// Parses a filter by trying alternatives in order. A method returns null and does not move the
/// position if its rule does not match.
///
/// ```
/// or     = and { "or" and }          and = not { "and" not }      not = "not" not | "(" or ")" | match
/// match  = selector ("==" | "!=" | ["not"] "contains" | ["not"] "matches") value
///        | selector "is" ["not"] "empty"
///        | value ["not"] "in" selector
/// ```
///
/// Errors name the tokens that were expected at the rightmost position that was reached, as those
/// of Consul do. A parser generator would word them differently.
///
/// @see "Consul's documentation, HTTP API, Features, Filtering"
final class FilterParser {
  private static final int MAX_LENGTH = 256 * 1024;
  private static final int MAX_DEPTH = 200;
  private static final int MAX_COMPARISONS = 10_000;

  private final FilterInput in;
  private final FilterTokenizer tokens;
  private final boolean ordered;
  private int depth;
  private int comparisons;

  private FilterParser(String text, boolean ordered) {
    this.ordered = ordered;
    in = new FilterInput(text);
    tokens = new FilterTokenizer(in);
  }

  /// @param ordered whether `<`, `<=`, `>` and `>=` are operators
  static Expression parse(String text, boolean ordered) {
    if (text.length() > MAX_LENGTH) {
      throw Filter.tooLarge("it has more than " + MAX_LENGTH + " characters");
    }
    var parser = new FilterParser(text, ordered);
    Expression whole = parser.whole();
    if (whole == null) {
      throw parser.in.noMatch();
    }
    return whole;
  }

  private @Nullable Expression whole() {
    in.skipSpace();
    Expression expression = or();
    if (expression == null) {
      return null;
    }
    in.skipSpace();
    return in.atEnd() ? expression : null;
  }

  private @Nullable Expression or() {
    return chain("or", this::and, Or::new);
  }

  private @Nullable Expression and() {
    return chain("and", this::not, And::new);
  }

  /// One operand, or several that are joined by the keyword.
  private @Nullable Expression chain(
      String word,
      Supplier<@Nullable Expression> operand,
      Function<List<Expression>, Expression> join) {
    Expression first = operand.get();
    if (first == null || !joined(word)) {
      return first;
    }
    List<Expression> operands = new ArrayList<>();
    operands.add(first);
    do {
      Expression next = operand.get();
      if (next == null) {
        return null;
      }
      operands.add(next);
    } while (joined(word));
    return join.apply(operands);
  }

  /// Consumes a keyword between two expressions, with the white space around it.
  private boolean joined(String word) {
    int start = in.position();
    if (in.space() && in.take(word) && in.space()) {
      return true;
    }
    in.backTo(start);
    return false;
  }

  private @Nullable Expression not() {
    if (++depth > MAX_DEPTH) {
      throw Filter.tooLarge("it has more than " + MAX_DEPTH + " nested groups");
    }
    try {
      int start = in.position();
      if (in.take("not") && in.space()) {
        Expression negated = not();
        if (negated != null) {
          return new Not(negated);
        }
      }
      in.backTo(start);
      Expression grouped = grouping();
      return grouped == null ? match() : grouped;
    } finally {
      depth--;
    }
  }

  private @Nullable Expression grouping() {
    int start = in.position();
    if (!in.take("(")) {
      return null;
    }
    in.skipSpace();
    Expression inner = or();
    if (inner == null) {
      in.backTo(start);
      return null;
    }
    in.skipSpace();
    if (!in.take(")")) {
      throw in.error("grouping", "Unmatched parentheses");
    }
    return inner;
  }

  private @Nullable Expression match() {
    if (++comparisons > MAX_COMPARISONS) {
      throw Filter.tooLarge("it has more than " + MAX_COMPARISONS + " comparisons");
    }
    int start = in.position();
    List<String> selector = tokens.selector();
    if (selector != null) {
      int after = in.position();
      Expression compared = compared(selector);
      if (compared == null) {
        in.backTo(after);
        compared = emptiness(selector);
      }
      if (compared != null) {
        return compared;
      }
    }
    in.backTo(start);
    Expression inSelector = inSelector();
    if (inSelector == null) {
      in.backTo(start);
    }
    return inSelector;
  }

  private @Nullable Expression compared(List<String> selector) {
    int start = in.position();
    Operator operator = sign();
    if (operator == null) {
      in.backTo(start);
      operator = word();
    }
    if (operator == null) {
      return null;
    }
    String value = tokens.value();
    return value == null ? null : new Match(selector, operator, value);
  }

  private @Nullable Operator sign() {
    in.skipSpace();
    Operator operator =
        in.take("==") ? Operator.EQUAL : in.take("!=") ? Operator.NOT_EQUAL : order();
    if (operator != null) {
      in.skipSpace();
    }
    return operator;
  }

  private @Nullable Operator order() {
    if (ordered && in.take("<")) {
      return in.take("=") ? Operator.AT_MOST : Operator.LESS;
    }
    if (ordered && in.take(">")) {
      return in.take("=") ? Operator.AT_LEAST : Operator.GREATER;
    }
    return null;
  }

  private @Nullable Operator word() {
    if (!in.space()) {
      return null;
    }
    boolean negated = negated();
    Operator operator = null;
    if (in.take("contains")) {
      operator = negated ? Operator.NOT_IN : Operator.IN;
    } else if (in.take("matches")) {
      operator = negated ? Operator.NOT_MATCHES : Operator.MATCHES;
    }
    return operator != null && in.space() ? operator : null;
  }

  private @Nullable Expression emptiness(List<String> selector) {
    if (in.space() && in.take("is") && in.space()) {
      Operator operator = negated() ? Operator.IS_NOT_EMPTY : Operator.IS_EMPTY;
      if (in.take("empty")) {
        return new Match(selector, operator, "");
      }
    }
    return null;
  }

  private @Nullable Expression inSelector() {
    String value = tokens.value();
    if (value == null || !in.space()) {
      return null;
    }
    Operator operator = negated() ? Operator.NOT_IN : Operator.IN;
    if (!in.take("in") || !in.space()) {
      return null;
    }
    List<String> selector = tokens.selector();
    if (selector == null) {
      throw in.error("match", "Invalid selector");
    }
    return new Match(selector, operator, value);
  }

  /// Consumes the keyword `not` with the white space after it.
  private boolean negated() {
    int start = in.position();
    if (in.take("not") && in.space()) {
      return true;
    }
    in.backTo(start);
    return false;
  }
}
