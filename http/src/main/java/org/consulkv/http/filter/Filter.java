package org.consulkv.http.filter;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.consulkv.http.filter.Expression.And;
import org.consulkv.http.filter.Expression.Match;
import org.consulkv.http.filter.Expression.Not;
import org.consulkv.http.filter.Expression.Or;
import org.consulkv.runtime.RegexLimits;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;

/// A compiled filter for one type of value. Filters with the same text and selectors are equal, so
/// that blocking queries with equal filters are coalesced.
///
/// Threading: immutable, so thread-safe.
public final class Filter<T> implements Predicate<T> {
  /// Time limit of one evaluation, which may run on an event loop.
  private static final long MAX_NANOS = Duration.ofSeconds(1).toNanos();

  /// Maximum time that is counted for one value, so that a pause of the process is not mistaken for
  /// a slow filter.
  private static final long MAX_NANOS_PER_VALUE = MAX_NANOS / 10;

  private final String text;
  private final Selectors<T> selectors;
  private final Predicate<T> predicate;

  private Filter(String text, Selectors<T> selectors, Predicate<T> predicate) {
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
      return new Filter<>("", selectors, value -> true);
    }
    try {
      Expression expression = FilterParser.parse(text, selectors.hasOrder());
      requireAffordable(regexCost(expression));
      return new Filter<>(
          text, selectors, compile(expression, selectors, UnaryOperator.identity()));
    } catch (FilterException e) {
      throw new ApiException(ErrorKind.REFUSED, errorPrefix + e.getMessage(), e);
    }
  }

  /// @param each wraps each comparison
  private static <T> Predicate<T> compile(
      Expression expression, Selectors<T> selectors, UnaryOperator<Predicate<T>> each) {
    return switch (expression) {
      case And(var operands) -> {
        List<Predicate<T>> all = compileAll(operands, selectors, each);
        yield value -> all.stream().allMatch(one -> one.test(value));
      }
      case Or(var operands) -> {
        List<Predicate<T>> all = compileAll(operands, selectors, each);
        yield value -> all.stream().anyMatch(one -> one.test(value));
      }
      case Not(var negated) -> compile(negated, selectors, each).negate();
      case Match match -> each.apply(selectors.matching(match, 0));
    };
  }

  private static <T> List<Predicate<T>> compileAll(
      List<Expression> operands, Selectors<T> selectors, UnaryOperator<Predicate<T>> each) {
    return operands.stream().map(operand -> compile(operand, selectors, each)).toList();
  }

  /// The total cost of the regular expressions.
  private static long regexCost(Expression expression) {
    return switch (expression) {
      case And(var operands) -> operands.stream().mapToLong(Filter::regexCost).sum();
      case Or(var operands) -> operands.stream().mapToLong(Filter::regexCost).sum();
      case Not(var negated) -> regexCost(negated);
      case Match match -> match.operator().takesRegex() ? Field.TextField.cost(match.value()) : 0;
    };
  }

  private static void requireAffordable(long regexCost) {
    if (regexCost > RegexLimits.MAX_COST) {
      throw tooLarge("its regular expressions are too large together");
    }
  }

  /// The error for a filter that needs too much memory, stack or time.
  static ApiException tooLarge(String reason) {
    return new ApiException(ErrorKind.BAD_REQUEST, "The filter is too large: " + reason);
  }

  /// Whether the filter accepts all values.
  public boolean isEmpty() {
    return text.isEmpty();
  }

  @Override
  public boolean test(T value) {
    return predicate.test(value);
  }

  /// Returns this filter for one evaluation over large values. It throws an [ApiException] when its
  /// comparisons have taken too long together.
  public Predicate<T> withTimeLimit() {
    if (isEmpty()) {
      return predicate;
    }
    var spentNanos = new AtomicLong();
    return compile(
        FilterParser.parse(text, selectors.hasOrder()),
        selectors,
        comparison ->
            value -> {
              long startNanos = System.nanoTime();
              boolean holds = comparison.test(value);
              if (spentNanos.addAndGet(System.nanoTime() - startNanos) > MAX_NANOS) {
                throw tooLarge("testing the values takes longer than a second");
              }
              return holds;
            });
  }

  /// Returns the accepted values in their order.
  ///
  /// @throws ApiException if the evaluation takes too long
  public List<T> of(List<T> values) {
    return isEmpty() ? values : of(values, System::nanoTime);
  }

  List<T> of(List<T> values, LongSupplier nanoTime) {
    List<T> passing = new ArrayList<>();
    long spent = 0;
    long before = nanoTime.getAsLong();
    for (T value : values) {
      if (test(value)) {
        passing.add(value);
      }
      long now = nanoTime.getAsLong();
      spent += Math.min(now - before, MAX_NANOS_PER_VALUE);
      before = now;
      if (spent > MAX_NANOS) {
        throw tooLarge("testing " + values.size() + " values takes longer than a second");
      }
    }
    return List.copyOf(passing);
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
