package org.consulkv.server.format.filter;

import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.limits.regex.Regex;
import org.consulkv.ports.Clock;
import org.consulkv.ports.SystemClock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.filter.Expression.And;
import org.consulkv.server.format.filter.Expression.Match;
import org.consulkv.server.format.filter.Expression.Not;
import org.consulkv.server.format.filter.Expression.Or;

/// A compiled filter for one type of value. Filters with the same text and selectors are equal, so
/// that blocking queries with equal filters are coalesced.
///
/// Threading: immutable, so thread-safe.
public final class Filter<T> implements Predicate<T>, Comparable<Filter<T>> {
  /// Filters are limited by the time that they occupy a thread, which virtual time cannot show.
  private static final Clock WORK_CLOCK = new SystemClock();

  private final String text;
  private final Selectors<T> selectors;
  private final Predicate<T> predicate;

  /// The first part of each selector.
  private final Set<String> fields;

  private Filter(String text, Selectors<T> selectors, Predicate<T> predicate, Set<String> fields) {
    this.fields = fields;
    this.text = text;
    this.selectors = selectors;
    this.predicate = predicate;
  }

  /// @param text the value of `?filter=`; an empty filter accepts all values
  /// @throws ApiException if the filter is malformed, or selects an unknown field
  public static <T> Filter<T> parse(String text, Selectors<T> selectors) {
    return parse(text, selectors, "Failed to create boolean expression evaluator: ");
  }

  /// Parses a filter for an endpoint whose errors begin differently.
  public static <T> Filter<T> parse(String text, Selectors<T> selectors, String errorPrefix) {
    if (text.isEmpty()) {
      return new Filter<>("", selectors, value -> true, Set.of());
    }
    try {
      Expression expression = FilterParser.parse(text, selectors.hasOrder());
      requireAffordable(expression);
      return new Filter<>(
          text,
          selectors,
          compile(expression, selectors),
          matches(expression)
              .flatMap(match -> match.selector().stream().limit(1))
              .collect(Collectors.toSet()));
    } catch (FilterException e) {
      throw new ApiException(ErrorKind.REFUSED, errorPrefix + e.getMessage(), e);
    }
  }

  /// Checks the syntax of a filter that another program evaluates.
  ///
  /// @throws ApiException if it is malformed
  public static void requireSyntax(String text, String errorPrefix) {
    try {
      var _ = FilterParser.parse(text, false);
    } catch (FilterException e) {
      throw new ApiException(ErrorKind.REFUSED, errorPrefix + e.getMessage(), e);
    }
  }

  private static <T> Predicate<T> compile(Expression expression, Selectors<T> selectors) {
    return switch (expression) {
      case And(var operands) -> {
        List<Predicate<T>> all = compileAll(operands, selectors);
        yield value -> all.stream().allMatch(one -> one.test(value));
      }
      case Or(var operands) -> {
        List<Predicate<T>> all = compileAll(operands, selectors);
        yield value -> all.stream().anyMatch(one -> one.test(value));
      }
      case Not(var negated) -> compile(negated, selectors).negate();
      case Match match -> TimeLimit.step(selectors.matching(match, 0));
    };
  }

  private static <T> List<Predicate<T>> compileAll(
      List<Expression> operands, Selectors<T> selectors) {
    return operands.stream().map(operand -> compile(operand, selectors)).toList();
  }

  private static Stream<Match> matches(Expression expression) {
    return switch (expression) {
      case And(var operands) -> operands.stream().flatMap(Filter::matches);
      case Or(var operands) -> operands.stream().flatMap(Filter::matches);
      case Not(var negated) -> matches(negated);
      case Match match -> Stream.of(match);
    };
  }

  private static void requireAffordable(Expression expression) {
    long cost = 0;
    for (Match match : matches(expression).filter(it -> it.operator().takesRegex()).toList()) {
      cost += Field.TextField.regex(match.value()).cost();
      if (cost > Regex.MAX_COST) {
        throw tooLarge("its regular expressions are too large together");
      }
    }
  }

  /// The error for a filter that needs too much memory, stack or time.
  public static ApiException tooLarge(String reason) {
    return new ApiException(ErrorKind.BAD_REQUEST, "The filter is too large: " + reason);
  }

  /// Whether a comparison selects this field of the value, or a part of it.
  public boolean selects(String field) {
    return fields.contains(field);
  }

  /// Whether the filter accepts all values.
  public boolean isEmpty() {
    return text.isEmpty();
  }

  @Override
  public boolean test(T value) {
    return withTimeLimit().test(value);
  }

  /// Returns this filter for one evaluation over many values. It throws an [ApiException] when its
  /// comparisons have taken too long together.
  public Predicate<T> withTimeLimit() {
    return withTimeLimit(WORK_CLOCK);
  }

  /// As [#withTimeLimit()], with the clock of a read. Its time also decides whether the read leaves
  /// its event loop, and so the order of the agent's events.
  public Predicate<T> withTimeLimit(Clock clock) {
    if (isEmpty()) {
      return predicate;
    }
    var limit = new TimeLimit(clock::nanos);
    return value -> limit.test(predicate, value);
  }

  /// Returns the accepted values in their order.
  ///
  /// @throws ApiException if the evaluation takes too long
  public List<T> of(List<T> values) {
    return isEmpty() ? values : of(values, WORK_CLOCK::nanos);
  }

  List<T> of(List<T> values, LongSupplier nanoTime) {
    var limit = new TimeLimit(nanoTime);
    return values.stream().filter(value -> limit.test(predicate, value)).toList();
  }

  /// Orders the blocking queries whose filters have equal hash codes.
  @Override
  public int compareTo(Filter<T> other) {
    return text.compareTo(other.text);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Filter<?> filter
        && text.equals(filter.text)
        && selectors.equals(filter.selectors);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
