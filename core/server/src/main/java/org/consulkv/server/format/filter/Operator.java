package org.consulkv.server.format.filter;

import java.util.Optional;
import java.util.function.IntPredicate;

/// A comparison operator.
enum Operator {
  EQUAL("Equal"),
  NOT_EQUAL("Not Equal"),
  IN("In"),
  NOT_IN("Not In"),
  IS_EMPTY("Is Empty"),
  IS_NOT_EMPTY("Is Not Empty"),
  MATCHES("Matches"),
  NOT_MATCHES("Not Matches"),
  LESS("Less"),
  AT_MOST("Less Or Equal"),
  GREATER("Greater"),
  AT_LEAST("Greater Or Equal");

  private final String text;

  Operator(String text) {
    this.text = text;
  }

  /// Its name in errors.
  String text() {
    return text;
  }

  /// Whether its value is a regular expression.
  boolean takesRegex() {
    return this == MATCHES || this == NOT_MATCHES;
  }

  /// The result of the comparison if the selected value is missing, such as an entry of a map.
  boolean holdsIfMissing() {
    return switch (this) {
      case NOT_EQUAL, NOT_IN, IS_EMPTY, NOT_MATCHES -> true;
      case EQUAL, IN, IS_NOT_EMPTY, MATCHES, LESS, AT_MOST, GREATER, AT_LEAST -> false;
    };
  }

  /// The test for the result of a `compareTo`; empty if the operator does not compare numbers.
  Optional<IntPredicate> order() {
    return switch (this) {
      case EQUAL -> Optional.of(order -> order == 0);
      case NOT_EQUAL -> Optional.of(order -> order != 0);
      case LESS -> Optional.of(order -> order < 0);
      case AT_MOST -> Optional.of(order -> order <= 0);
      case GREATER -> Optional.of(order -> order > 0);
      case AT_LEAST -> Optional.of(order -> order >= 0);
      case IN, NOT_IN, IS_EMPTY, IS_NOT_EMPTY, MATCHES, NOT_MATCHES -> Optional.empty();
    };
  }
}
