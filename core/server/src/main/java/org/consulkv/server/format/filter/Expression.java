package org.consulkv.server.format.filter;

import java.util.List;

/// A parsed filter. Its selectors are not resolved yet.
sealed interface Expression {

  /// True if all operands are. A list instead of a pair, so that long chains need no recursion.
  record And(List<Expression> operands) implements Expression {
    public And {
      operands = List.copyOf(operands);
    }
  }

  /// True if at least one operand is.
  record Or(List<Expression> operands) implements Expression {
    public Or {
      operands = List.copyOf(operands);
    }
  }

  record Not(Expression negated) implements Expression {}

  /// @param selector the path to the compared value: names of fields and keys of maps
  /// @param value the value to compare with; empty for operators without one
  record Match(List<String> selector, Operator operator, String value) implements Expression {
    public Match {
      selector = List.copyOf(selector);
    }

    /// The selector as it appears in errors.
    String selectorText() {
      return String.join(".", selector);
    }
  }
}
